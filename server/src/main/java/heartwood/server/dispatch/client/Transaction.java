package heartwood.server.dispatch.client;

import heartwood.resp.EncodedReply;
import heartwood.resp.Request;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.RedisText;
import heartwood.server.command.transaction.QueuedCommand;
import heartwood.server.command.transaction.TransactionRequest;
import heartwood.server.command.transaction.WatchedKey;
import heartwood.server.keyspace.history.KeyWatch;
import heartwood.server.replication.CommandBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commands that a client has queued since MULTI, and the keys that it watches. Confined to the
 * client's event loop.
 */
public final class Transaction {
  /** Comparable, so that keys with equal hashes do not slow the map down. */
  private record WatchedName(int database, ByteBuffer key) implements Comparable<WatchedName> {
    @Override
    public int compareTo(WatchedName other) {
      return database == other.database ? key.compareTo(other.key) : database - other.database;
    }
  }

  /** The heap that the objects of a queued command or a watched key take, without its bytes. */
  private static final int ITEM_BYTES = 200;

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
  private List<QueuedCommand> commands = new ArrayList<>();
  private Map<WatchedName, WatchedKey> watched = new LinkedHashMap<>();

  /** The size of the commands in a log entry. */
  private long commandBytes;

  /** The size of the watched keys in a log entry. */
  private long watchedBytes;

  /** The arguments of all commands. Each has an offset on the heap. */
  private long argumentCount;

  private final KeptMemory.Part memory = new KeptMemory.Part();
  private int slot = NO_SLOT;
  private boolean hasSeveralSlots;

  /** The whole transaction, once EXEC has made it; it may have to wait before it is sent. */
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

  /** Marks the open transaction, if any, as failed because a command was refused. */
  public void spoil() {
    isSpoiled = isOpen;
  }

  /**
   * Queues a command. Returns false if the node has no memory for it.
   *
   * @param commandSlot the slot of the command's keys, or a negative number if it has none
   */
  public boolean tryAdd(CommandSpec spec, Request command, int commandSlot, KeptMemory share) {
    long bytes = CommandBatch.commandBytes(command);
    long moreBytes = ITEM_BYTES + bytes + (long) Integer.BYTES * command.count();
    if (!memory.tryResize(heapBytes() + moreBytes, share)) {
      return false;
    }
    commands.add(new QueuedCommand(spec, command));
    commandBytes += bytes;
    argumentCount += command.count();
    hasSeveralSlots |= commandSlot >= 0 && slot >= 0 && commandSlot != slot;
    slot = commandSlot >= 0 ? commandSlot : slot;
    return true;
  }

  public List<QueuedCommand> commands() {
    return commands;
  }

  /** Whether the keys of the commands are in several slots. */
  public boolean hasSeveralSlots() {
    return hasSeveralSlots;
  }

  /** The size of the transaction in a log entry. */
  public long bytes() {
    return commandBytes + watchedBytes;
  }

  private long heapBytes() {
    return bytes()
        + (long) ITEM_BYTES * (commands.size() + watched.size())
        + Integer.BYTES * argumentCount;
  }

  /**
   * Watches the last arguments of a request. Returns false if the node has no memory for them.
   *
   * @param result an array with the mark of each key
   */
  public boolean tryWatch(int database, Request request, EncodedReply result, KeptMemory share) {
    long mostBytes =
        Arguments.encodedBytes(request)
            + (long) (ITEM_BYTES + WatchedKey.HEAD_BYTES) * request.count();
    if (!memory.tryResize(heapBytes() + mostBytes, share)) {
      return false;
    }
    List<EncodedReply> marks = result.elements();
    int first = request.count() - marks.size();
    for (int i = first; i < request.count(); i++) {
      watch(
          new WatchedKey(database, Arguments.bytesOf(request, i), marks.get(i - first).integer()));
    }
    memory.shrink(heapBytes());
    return true;
  }

  /** Watches a key. If it is watched already, both conditions must hold. */
  private void watch(WatchedKey key) {
    WatchedName name = new WatchedName(key.database(), ByteBuffer.wrap(key.key()));
    WatchedKey earlier = watched.putIfAbsent(name, key);
    if (earlier == null) {
      watchedBytes += key.key().length + WatchedKey.HEAD_BYTES;
    } else {
      long mark = KeyWatch.combine(earlier.mark(), key.mark());
      watched.put(name, new WatchedKey(key.database(), earlier.key(), mark));
    }
  }

  /** The running TIMELINE WATCH has all its keys. */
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
    return !watched.isEmpty();
  }

  public int watchedCount() {
    return watched.size();
  }

  public void unwatch() {
    hasFailedWatch = false;
    watched = new LinkedHashMap<>();
    watchedBytes = 0;
    memory.shrink(heapBytes());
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
      made = TransactionRequest.of(watched.values(), commands);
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
    commands = new ArrayList<>();
    commandBytes = 0;
    argumentCount = 0;
    unwatch();
    slot = NO_SLOT;
    hasSeveralSlots = false;
    request = null;
    result = null;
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
