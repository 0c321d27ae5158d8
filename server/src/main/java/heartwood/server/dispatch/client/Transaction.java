package heartwood.server.dispatch.client;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.transaction.CommandQueue;
import heartwood.engine.command.transaction.QueuedCommand;
import heartwood.engine.command.transaction.TransactionRequest;
import heartwood.engine.command.transaction.WatchedKey;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.resp.EncodedReply;
import heartwood.resp.Request;
import heartwood.server.replication.CommandBatch;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commands that a client has queued since MULTI, and the keys that it watches. Confined to the
 * client's event loop.
 */
public final class Transaction {

  private static final int NO_SLOT = -1;

  private boolean isOpen;

  /** Whether a command was refused, so that EXEC will abort the transaction. */
  private boolean isSpoiled;

  /**
   * Whether a TIMELINE WATCH has failed, so that EXEC will abort the transaction. Clients send both
   * in one pipeline, and the commands must not run without their condition.
   */
  private boolean hasFailedWatch;

  private boolean hasWatchedSince;

  /** Whether EXEC has arrived. It may be held, and dispatched again. */
  private boolean isExecBegun;

  // Both are replaced instead of cleared, which would keep their grown arrays.
  private CommandQueue commands = new CommandQueue();
  private WatchedKeys watched = new WatchedKeys();

  /** The size of the commands in a log entry. */
  private long commandBytes;

  private final KeptMemory.Part memory = new KeptMemory.Part();
  private int slot = NO_SLOT;
  private boolean hasSeveralSlots;

  /** The transaction as one internal command. It is kept in case EXEC is held. */
  private @Nullable Arguments request;

  /** The replies to the keyspace commands, kept until the other commands have run. */
  private @Nullable EncodedReply result;

  public boolean isOpen() {
    return isOpen;
  }

  public void begin() {
    isOpen = true;
  }

  public boolean isSpoiled() {
    return isSpoiled;
  }

  /**
   * Marks the open transaction, if any, as failed because a command was refused. It can never run,
   * so other clients get its memory at once.
   */
  public void spoil() {
    if (isOpen) {
      isSpoiled = true;
      clear();
    }
  }

  /**
   * Queues a command. Returns false if the node has no memory for it.
   *
   * @param commandSlot the slot of the command's keys, or a negative number if it has none
   */
  public boolean tryAdd(CommandSpec spec, Request command, int commandSlot, KeptMemory share) {
    if (isSpoiled) {
      return true;
    }
    if (!memory.tryResize(commands.heapBytesWith(command) + watched.heapBytes(), share)) {
      return false;
    }
    commands.add(spec, command);
    commandBytes += CommandBatch.commandBytes(command);
    hasSeveralSlots |= commandSlot >= 0 && slot >= 0 && commandSlot != slot;
    slot = commandSlot >= 0 ? commandSlot : slot;
    return true;
  }

  public CommandQueue commands() {
    return commands;
  }

  /** Whether the keys of the commands are in several slots. */
  public boolean hasSeveralSlots() {
    return hasSeveralSlots;
  }

  /** The size of the transaction in a log entry. */
  public long bytes() {
    return commandBytes + watched.bytes();
  }

  /**
   * Watches the keys at the end of a request. Returns false if the node has no memory for them.
   *
   * @param result an array with the current version (mark) of each key
   */
  public boolean tryWatch(int database, Request request, EncodedReply result, KeptMemory share) {
    long mostBytes =
        Arguments.encodedBytes(request) + (long) WatchedKey.HEAD_BYTES * request.count();
    if (!memory.tryResize(
        commands.heapBytes() + watched.heapBytesWith(request.count(), mostBytes), share)) {
      return false;
    }
    watched.reserve(request.count(), mostBytes);
    List<EncodedReply> marks = result.elements();
    int first = request.count() - marks.size();
    for (int i = first; i < request.count(); i++) {
      watched.add(
          new WatchedKey(database, Arguments.bytesOf(request, i), marks.get(i - first).integer()));
    }
    return true;
  }

  /** Records that the current TIMELINE WATCH has succeeded. */
  public void onWatchedSince() {
    hasWatchedSince = true;
  }

  /** A TIMELINE WATCH was answered. It has failed unless {@link #onWatchedSince} came first. */
  public void endWatchSince() {
    hasFailedWatch |= !hasWatchedSince;
    hasWatchedSince = false;
  }

  public boolean hasFailedWatch() {
    return hasFailedWatch;
  }

  public boolean hasWatched() {
    return watched.count() > 0;
  }

  public int watchedCount() {
    return watched.count();
  }

  public void unwatch() {
    hasFailedWatch = false;
    if (hasWatched()) {
      watched = new WatchedKeys();
    }
    memory.shrink(commands.heapBytes());
  }

  /** Returns false if EXEC was dispatched before. */
  public boolean tryBeginExec() {
    boolean isFirst = !isExecBegun;
    isExecBegun = true;
    return isFirst;
  }

  /** The request that runs the commands on the keyspace. */
  public Arguments request() {
    Arguments made = request;
    if (made == null) {
      made = TransactionRequest.of(watched.encoded(), commands);
      request = made;
    }
    return made;
  }

  public @Nullable EncodedReply result() {
    return result;
  }

  public void result(EncodedReply ofKeyspace) {
    result = ofKeyspace;
  }

  /** Forgets the commands and the watched keys. */
  public void end() {
    isOpen = false;
    isSpoiled = false;
    isExecBegun = false;
    clear();
    slot = NO_SLOT;
    hasSeveralSlots = false;
    request = null;
    result = null;
  }

  private void clear() {
    commands = new CommandQueue();
    commandBytes = 0;
    unwatch();
  }

  /**
   * Passes on the reply to EXEC, part by part.
   *
   * @param own takes a part that this node has made
   * @param nextOfResult takes the next element of the {@link #result}
   */
  public void join(Consumer<byte[]> own, Runnable nextOfResult) {
    own.accept(RedisText.ascii("*" + commands().size() + "\r\n"));
    for (QueuedCommand command : commands()) {
      byte[] reply = command.reply();
      if (reply != null) {
        own.accept(reply);
      } else {
        nextOfResult.run();
      }
    }
  }
}
