package heartwood.server.dispatch.client;

import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.HeldWork;
import heartwood.engine.command.PortKind;
import heartwood.raft.message.NodeId;
import heartwood.resp.EncodedReply;
import heartwood.resp.Request;
import heartwood.resp.RespVersion;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.replication.Client;
import heartwood.server.replication.NoResult;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A client as the dispatcher sees it: its {@link InFlightCommands}, its {@link ReplyQueue}, its
 * {@link BlockedState}, its {@link InternalQuery} and its {@link Transaction}. The connection
 * extends it. Confined to the client's event loop.
 */
public abstract class DispatchedClient implements Client {
  private final InFlightCommands inFlight = new InFlightCommands(this);
  private final ReplyQueue replies = new ReplyQueue(this);
  private final Pipeline pipeline = new Pipeline(inFlight);
  private final BlockedState blocked = new BlockedState();
  private final InternalQuery query = new InternalQuery();
  private final Transaction transaction = new Transaction();
  private final UserState userState = new UserState();
  private final HeldWork heldWork = new HeldWork(() -> loop().execute(this::wake));

  /** The flags of the script that the held command calls; null if they were not needed. */
  public @Nullable ScriptLookup scriptLookup;

  /** Whether the last admitted command streams all keys, as an export and MONITOR do. */
  public boolean receivesAllKeys;

  /** Whether the transaction of the latest EXEC changes the client's subscriptions. */
  public boolean mayUnsubscribeInExec;

  private volatile boolean hasGivenUp;

  /** Whether the leader has dropped a command, so that no later one may run. Raft loop only. */
  public boolean isDropped;

  /**
   * Whether the leader has run a command of the client after it stopped waiting. The reply shows
   * whether it is really gone: it resets the connection, unless the client has only closed its
   * sending side. Raft loop only.
   */
  public boolean isProbed;

  /**
   * The position in the leader's order of arrivals at which the client's last costly command ended.
   * Its waiting commands go after earlier arrivals. Raft loop only.
   */
  public long lastCostlyPlace = Long.MIN_VALUE;

  /** The client's last command on this leader, if that was a lone write. Raft loop only. */
  public @Nullable LoneWrite loneWrite;

  /** Decides whether the client's writes are worth a dry run. Raft loop only. */
  public final NoOpOdds noOpOdds = new NoOpOdds();

  /** How many more writes this follower forwards without marking them as {@link LoneWrite}s. */
  public int unpromisedWrites;

  /** Confined to the apply thread. */
  private long lastReadIndex;

  @Override
  public final long lastReadIndex() {
    return lastReadIndex;
  }

  @Override
  public final void lastReadIndex(long index) {
    lastReadIndex = index;
  }

  // ---- What the connection supplies ----

  /** Unique on its node. */
  public abstract long id();

  /** The event loop that this client belongs to. */
  public abstract Executor loop();

  /** The client as connection commands see it. A forwarded client has no connection here. */
  public abstract Connection connection();

  /** Sends {@code count} replies after everything sent before. They leave with the next flush. */
  protected abstract void write(byte[] bytes, int offset, int length, int count);

  /** Answers {@code count} commands that have no result. No earlier one may be unanswered. */
  public abstract void write(NoResult why, int count);

  /** Answers EXEC: see {@link Transaction#join}. No command of the client may be unanswered. */
  public abstract void writeExecReply(EncodedReply result);

  /**
   * Counts a part of the current command's reply that stays on the heap until that command ends.
   * Returns false if the node has no memory for it.
   */
  public abstract boolean tryHoldReply(int bytes);

  /**
   * Closes the connection after a fault of this node. A reply does not say which command it
   * answers, so once one is lost or out of order, the client must not get the next.
   */
  public abstract void fail(Throwable fault);

  /** Commands that came back were sent again or answered, so what is held may be able to follow. */
  protected abstract void onRetried();

  /** The client may dispatch its held commands again. */
  protected abstract void resume();

  /** Whether another node has forwarded this client's commands. They are never forwarded twice. */
  @Override
  public final boolean isForwarded() {
    return forwardedBy() != null;
  }

  /** The node that this client is connected to; null if it is this one. */
  public @Nullable NodeId forwardedBy() {
    return null;
  }

  /**
   * Whether the client waits for the reply to its next write and for no other, as a {@link
   * LoneWrite} requires. A client that has turned its replies off does not wait, so its commands
   * count as a pipeline.
   */
  public boolean isLone() {
    return !awaitsReplies() && !isSilent() && !query.isOpen();
  }

  /**
   * Whether the client may have sent its current command before this node's process was suspended,
   * so that it may have timed out since. During a resend, the resent command is the current one.
   */
  public boolean isFromBeforeStandstill() {
    return false;
  }

  /** The commands of the client's port. By default that is the given full table. */
  public CommandTable commands(CommandTable ofData) {
    return ofData;
  }

  /** The command that a request calls; null if there is none. */
  public @Nullable CommandSpec called(CommandTable table, Request request) {
    return table.lookup(request);
  }

  /** Called when the client has sent a known command, before the checks that may refuse it. */
  public void onCalled(CommandSpec spec) {}

  /** Called when a command has passed the checks of its arguments and rights. */
  public void onCommand(CommandSpec spec) {}

  /** CLIENT PAUSE holds the current command. Called each time that it is dispatched. */
  public void onPaused() {}

  /** Called when the dispatcher has finished with the current command. */
  public void onCommandEnded() {}

  /**
   * Called when the leader has replaced {@code $} with ids in the client's blocking read.
   *
   * @param command the command to send if the leader changes, in the format of an entry
   */
  public void onWaitResolved(byte[] command) {}

  // ---- The client's settings ----

  public ClientState state() {
    return connection().state();
  }

  @Override
  public String name() {
    return state().name();
  }

  @Override
  public int userNumber() {
    return state().login().number();
  }

  @Override
  public String user() {
    return state().login().name();
  }

  @Override
  public int database() {
    return state().database();
  }

  @Override
  public final long leaderTerm() {
    return inFlight.term();
  }

  @Override
  public boolean isNoTouch() {
    return state().isNoTouch();
  }

  @Override
  public RespVersion version() {
    return state().version();
  }

  @Override
  public boolean isSilent() {
    return !state().wantsReply() && !isAsking();
  }

  /** Whether the client has sent READONLY, so that this node may answer from its own state. */
  public final boolean isReadOnly() {
    return state().isReadonly();
  }

  /** Whether the client came by the proxy port, and so must not be redirected. */
  public final boolean isProxied() {
    return isForwarded() || connection().portKind().isProxied();
  }

  /**
   * Whether the client can be redirected to the leader. A redirect names no database, so a client
   * would continue in database 0 there. Commands of a client that has selected another database are
   * forwarded instead.
   */
  public final boolean followsRedirects() {
    return mayBeRedirected() && database() == 0;
  }

  public final boolean mayBeRedirected() {
    return !isProxied() && !isAtPrimary();
  }

  /** Whether the client's port presents this node as the primary of a share of the slots. */
  public final boolean isAtPrimary() {
    return !isProxied() && connection().portKind() == PortKind.PRIMARY;
  }

  // ---- Invariants ----

  /** Throws if an invariant of this connection is broken. The caller's entry point closes it. */
  public final void ensure(boolean holds, String fact) {
    if (!holds) {
      throw new IllegalStateException("invariant violated: " + fact + ": " + inFlight.describe());
    }
  }

  /** Runs work for this client, so that a fault in it harms no other client of the loop. */
  public final void guard(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | Error fault) {
      fail(fault);
    }
  }

  /** Dispatches again: first the commands that came back, then the held ones. */
  public final void wake() {
    guard(inFlight::dispatchNext);
  }

  // ---- What the connection reports ----

  /** Records that {@code count} commands are about to be answered, and the size of the replies. */
  protected final void onAnswered(int count, int bytes) {
    if (blocked.isForElements()) {
      blocked.end();
    }
    inFlight.onAnswered(count, bytes);
  }

  /** Whether the next reply is the result of an internal query, and not for the client. */
  public final boolean isAsking() {
    return query.isInFlight();
  }

  protected final void onQueryResult(EncodedReply result) {
    query.complete(result);
  }

  /** Takes back a command that was not executed, after those that came back before. */
  public final void takeBack(UnexecutedCommand command) {
    guard(() -> maybeTakeBack(command));
  }

  /** Takes back the next command in place of its reply. It is a message that was not sent. */
  public final void takeBackUnsent(UnexecutedCommand message) {
    guard(
        () -> {
          if (!tryDropReturned()) {
            inFlight.takeBackUnsent(message);
          }
        });
  }

  /** Drops a command that came back, if the client waits for no reply. */
  private boolean tryDropReturned() {
    if (hasGivenUp) {
      connection().close();
    }
    if (isGone()) {
      inFlight.discharge();
      return true;
    }
    return false;
  }

  private void maybeTakeBack(UnexecutedCommand command) {
    if (tryDropReturned()) {
      return;
    }
    if (isAsking()) { // The held command will ask again.
      query.end();
      pipeline.onReturned();
      onAnswered(1, 0);
      loop().execute(this::wake);
    } else {
      inFlight.takeBack(command);
    }
  }

  /**
   * The client has stopped waiting. It gets the replies to commands that have begun, and no other
   * command of it is dispatched.
   */
  public final void onGaveUp() {
    hasGivenUp = true;
    if (inFlight.hasReturned() || !hasBegunCommand()) {
      dropRest();
    }
  }

  /** Closes the connection after the commands in flight. No other command is dispatched. */
  public final void dropRest() {
    if (inFlight.hasReturned()) {
      connection().close();
    } else {
      connection().closeAfterReply();
    }
  }

  @Override
  public final boolean hasLeft() {
    return hasGivenUp || isGone();
  }

  /** Releases what is charged to a client that has disconnected. */
  public final void onLeft() {
    inFlight.onLeft();
    replies.clear();
    transaction.end();
  }

  // ---- The client's commands ----

  public final int unansweredCount() {
    return inFlight.unansweredCount();
  }

  /** Whether the next command has already run in part, and so must be completed. */
  public final boolean hasBegunCommand() {
    return query.isOpen() || transaction.result() != null || userState.changeResult != null;
  }

  /** Whether the client is in a blocking command such as BLPOP, its only unanswered one. */
  public final boolean isWaitingForElements() {
    return blocked.isForElements();
  }

  /**
   * Whether the client is in a command that waits. Redis drops such a client when it closes its
   * sending side. Any thread.
   */
  public final boolean isBlocked() {
    return blocked.number() != 0;
  }

  /**
   * Whether commands of the client are in flight. A command that must not overlap with others is
   * held until they are answered; the last reply resumes the client.
   */
  public final boolean awaitsReplies() {
    return inFlight.lane() != Lane.NONE;
  }

  public final Lane lane() {
    return inFlight.lane();
  }

  public final InFlightCommands inFlight() {
    return inFlight;
  }

  public final ReplyQueue replies() {
    return replies;
  }

  public final Pipeline pipeline() {
    return pipeline;
  }

  public final BlockedState blocked() {
    return blocked;
  }

  public final InternalQuery query() {
    return query;
  }

  public final Transaction transaction() {
    return transaction;
  }

  /** Discards the queued commands and the watched keys. */
  public final void endTransaction() {
    transaction.end();
    state().transaction(ClientState.NO_TRANSACTION, 0);
  }

  public final UserState userState() {
    return userState;
  }

  public final HeldWork heldWork() {
    return heldWork;
  }
}
