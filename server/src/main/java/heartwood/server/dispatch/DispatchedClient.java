package heartwood.server.dispatch;

import heartwood.resp.Request;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Connection;
import heartwood.server.command.Moment;
import heartwood.server.replication.Client;
import heartwood.server.replication.WaitTicket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A client as the dispatcher sees it: which of its commands are unanswered, and which way they
 * went. Confined to the client's event loop.
 *
 * <p>The commands of one client are executed and answered in the order in which it sent them. All
 * its unanswered commands went the same way, a {@link Lane}, to the same leader, and every lane
 * keeps their order. A command that must go another way, or to another leader, waits until the lane
 * is empty. Commands that the old leader did not execute come back before that, see {@link
 * ReturnedCommands}.
 */
public abstract class DispatchedClient implements Client {
  /** The route that a client's unanswered commands took. */
  enum Lane {
    /** Nothing is unanswered. */
    NONE,
    /** Through the log of this leader: writes, and all commands sent after them. */
    LOG,
    /** Reads that wait until this node has proof that it still leads. */
    READ,
    /** Reads that any node answers from its own state: reads of the past, and after READONLY. */
    LOCAL,
    /** Reads after READONLY that wait until this node knows how old its state is. */
    BOUNDED,
    /** To the leader, over a peer link. */
    FORWARD,
    /** A single command that waits on this leader, such as WAIT, BLPOP or REWIND. */
    WAIT
  }

  private Lane lane = Lane.NONE;

  /** The term of the leader that the unanswered commands were sent to. */
  private long term;

  /**
   * The sequence number of the client's current wait, such as in WAIT, or 0 if it is not waiting.
   */
  private volatile long wait;

  private long lastWait;

  /** The client's current blocking command, or null. It is kept across a change of leader. */
  private @Nullable BlockingCommandState elementWait;

  private int unansweredCount;

  /** How many commands were sent on their way so far, answered or not. */
  private long takenCount;

  /** Commands that were not executed and must be sent again; null: none. */
  private @Nullable ReturnedCommands returned;

  /** The dispatcher that sent the unanswered commands. */
  private @Nullable LoopDispatcher dispatcher;

  /** The bytes of the commands sent since the client last had none unanswered. */
  private long unansweredBytes;

  /** The account that counts those bytes. */
  private @Nullable PendingBytes backlog;

  /**
   * Whether the only unanswered command is a query that the dispatcher sent on behalf of a held
   * command.
   */
  private boolean isAsking;

  private @Nullable Answer answer;

  private final ReplyBackpressure pace = new ReplyBackpressure();
  private final RefusedMulti refusedMulti = new RefusedMulti();
  private final Transaction transaction = new Transaction();

  /** When the next command began to wait for a future moment, by the monotonic clock. */
  private @Nullable Long awaitsSinceNanos;

  /** The encoded reply to the dispatcher's own question. */
  record Answer(byte[] reply) {
    /** The error message, or an empty string if the reply is not an error. */
    String error() {
      return reply[0] == '-' ? text().substring(1) : "";
    }

    /** Parses the reply as an array of integers. */
    List<Long> numbers() {
      List<Long> numbers = new ArrayList<>();
      String[] lines = text().split("\\s+", -1); // *2 :7 :8
      for (int i = 1; i < lines.length; i++) {
        numbers.add(Long.parseLong(lines[i].substring(1)));
      }
      return numbers;
    }

    private String text() {
      return new String(reply, StandardCharsets.UTF_8).strip();
    }

    /** The moment, if the question was for a moment. */
    Moment.Resolved moment() {
      List<Long> numbers = numbers();
      return new Moment.Resolved(numbers.get(0), numbers.get(1));
    }
  }

  /** Unique on its node. */
  public abstract long id();

  /** The event loop that this client belongs to. */
  public abstract Executor loop();

  /** The client as connection commands see it. */
  public abstract Connection connection();

  public abstract boolean isAuthenticated();

  /**
   * The error for a command that the client may not run with this number of arguments, or null if
   * it may.
   */
  public abstract @Nullable String refusal(CommandSpec spec, int argumentCount);

  /** A command begins. A held command begins once more each time it is dispatched. */
  public void beginCommand() {}

  /** The command is held, and will begin again later. */
  public void holdCommand() {}

  /** The client is about to run this command. */
  public void onCommand(CommandSpec spec) {}

  /** The moment at which the client's connection is frozen; null: it reads the present. */
  public abstract @Nullable Moment frozenAt();

  /** Whether the client has sent READONLY, so that this node may answer from its own state. */
  public abstract boolean isReadOnly();

  /** Whether the client came by the proxy port, and so must not be redirected. */
  public abstract boolean isProxied();

  /**
   * Whether the client can be redirected to the leader. A redirect names no database, so a client
   * would continue in database 0 there. Commands of a client that has selected another database are
   * forwarded instead.
   */
  final boolean followsRedirects() {
    return !isProxied() && database() == 0;
  }

  /** Whether another node has forwarded this client's commands. They are never forwarded twice. */
  public abstract boolean isForwarded();

  @Override
  public abstract boolean isGone();

  /** Sends bytes to the client after everything sent before. They leave with the next flush. */
  public abstract void write(byte[] bytes, int offset, int length);

  /** The client may dispatch its held commands again. */
  public abstract void resume();

  /** All commands that came back were sent again or answered, so held commands may follow. */
  protected void onRetried() {
    resume();
  }

  /**
   * The dispatcher has taken another command.
   *
   * @param isOnItsWay whether its reply is still to come
   */
  final void onTaken(boolean isOnItsWay) {
    takenCount += isOnItsWay ? 1 : 0;
    onCommandEnded();
  }

  /** Called when the dispatcher has finished with the current command. */
  protected void onCommandEnded() {}

  /** Whether the next command has already run in part, and so must be completed. */
  public final boolean hasBegunCommand() {
    return isAsking || answer != null || transaction.replies() != null;
  }

  /** A mark after all commands that were sent so far, for {@link #isAnsweredUpTo}. */
  final long takenMark() {
    return takenCount;
  }

  /** Whether all commands that were sent before a mark are answered. */
  final boolean isAnsweredUpTo(long mark) {
    return unansweredCount() <= takenCount - mark; // They are answered in order.
  }

  /** Records that {@code count} commands are about to be answered. */
  public final void onAnswered(int count) {
    onAnswered(count, 0);
  }

  /** Like {@link #onAnswered(int)}, but also records the size of the replies. */
  public final void onAnswered(int count, int bytes) {
    unansweredCount -= count;
    elementWait = null;
    pace.onAnswered(count, bytes);
    if (unansweredCount == 0) {
      leaveLane();
    }
    ReturnedCommands back = returned;
    if (back != null) {
      back.onAnswered();
    }
  }

  /** All commands that came back were sent again or answered. */
  final void endReturn() {
    if (returned != null) {
      returned = null;
      Objects.requireNonNull(dispatcher).onReturning(-1);
    }
  }

  /** Leaves the lane once no command is unanswered, so that the next command may use any lane. */
  final void leaveLane() {
    unansweredCount = 0;
    if (wait != 0 && elementWait == null) { // Writing a volatile field costs more than reading it.
      wait = 0;
    }
    pace.onNothingOnItsWay();
    lane = Lane.NONE;
    discharge();
  }

  /** Takes back a command that was not executed, after those that came back before. */
  public final void takeBack(UnexecutedCommand command) {
    if (isGone()) {
      return; // The client is gone, and waits for no reply.
    }
    if (isAsking) { // The held command will ask again.
      isAsking = false;
      onAnswered(1);
      loop().execute(this::resume);
      return;
    }
    returned(Objects.requireNonNull(dispatcher)).add(command);
  }

  private ReturnedCommands returned(LoopDispatcher by) {
    ReturnedCommands present = returned;
    if (present == null) {
      by.onReturning(1);
      present = new ReturnedCommands(this, by);
      returned = present;
    }
    return present;
  }

  /**
   * Whether a command may be sent now. It must wait while commands to an earlier leader are
   * unanswered.
   *
   * @param presentTerm the term of the leader that the dispatcher knows
   */
  final boolean mayGoUnder(long presentTerm, LoopDispatcher by) {
    dispatcher = by;
    if (lane == Lane.NONE) {
      term = presentTerm;
    }
    return term == presentTerm;
  }

  final long term() {
    return term;
  }

  /** Marks the client as blocked. */
  final void block() {
    wait = ++lastWait;
  }

  /** Marks the client as blocked in a command that waits for elements. */
  final void block(BlockingCommandState forElements) {
    elementWait = forElements;
    block();
  }

  /** Clears the wait after this node has answered a returned command itself. */
  final void endWait() {
    elementWait = null;
    wait = 0;
  }

  final @Nullable BlockingCommandState elementWait() {
    return elementWait;
  }

  /** Whether the client is in a blocking command such as BLPOP, its only unanswered one. */
  public final boolean isWaitingForElements() {
    return elementWait != null;
  }

  /** The ticket with which another node has forwarded the next command. */
  protected WaitTicket ticket() {
    return WaitTicket.NONE;
  }

  /**
   * Called when the leader has replaced {@code $} with ids in the client's blocking read.
   *
   * @param command the command to send if the leader changes, in the format of an entry
   */
  protected void onWaitResolved(byte[] command) {}

  /**
   * Whether the client is in a command that waits. Redis drops such a client when it closes its
   * sending side. Any thread.
   */
  public final boolean isBlocked() {
    return wait != 0;
  }

  /** The sequence number of the client's current wait, or 0 if it is not waiting. Any thread. */
  final long presentWait() {
    return wait;
  }

  /** Whether commands that came back must be sent before any other. */
  final boolean hasReturned() {
    return returned != null && !returned.isEmpty();
  }

  /** Dispatches again: first the commands that came back, then the held ones. */
  final void goOn() {
    ReturnedCommands back = returned;
    if (back != null && !back.isEmpty()) {
      back.goOn();
    } else {
      resume();
    }
  }

  /** How many commands were sent and are unanswered. */
  final int onItsWayCount() {
    return unansweredCount;
  }

  /** Releases everything that is charged to a client that has disconnected. */
  public final void onLeft() {
    discharge();
    endReturn();
    transaction.end();
  }

  /** Removes the client's bytes from the backlog, once it is answered or has disconnected. */
  public final void discharge() {
    PendingBytes charged = backlog;
    if (charged != null) {
      charged.release(unansweredBytes);
    }
    unansweredBytes = 0;
  }

  /**
   * Keeps a reply that answers the dispatcher's own question, and not the client's.
   *
   * @return whether it was kept, so that nothing is sent to the client
   */
  public final boolean takesAnswer(byte[] bytes, int offset, int length) {
    if (!isAsking) {
      return false;
    }
    isAsking = false;
    answer = new Answer(Arrays.copyOfRange(bytes, offset, offset + length));
    return true;
  }

  /** The next command is the dispatcher's own question. */
  final void ask() {
    isAsking = true;
  }

  /** The question was not sent, or its answer is not needed any more. */
  final void endAsk() {
    isAsking = false;
    answer = null;
  }

  /** Whether the dispatcher needs the reply, even if the client wants none. */
  protected final boolean isAsking() {
    return isAsking;
  }

  /** Takes the answer to the dispatcher's question, if there is one. */
  final @Nullable Answer takeAnswer() {
    Answer taken = answer;
    answer = null;
    return taken;
  }

  /** How long the next command has waited for a future moment. The first call starts the wait. */
  final long awaitNanos(long now) {
    Long since = awaitsSinceNanos;
    if (since == null) {
      awaitsSinceNanos = now;
      return 0;
    }
    return now - since;
  }

  final void endAwait() {
    awaitsSinceNanos = null;
  }

  final Lane lane() {
    return lane;
  }

  public final int unansweredCount() {
    ReturnedCommands back = returned;
    return back == null ? unansweredCount : unansweredCount + back.waitingCount();
  }

  final long unansweredBytes() {
    return unansweredBytes;
  }

  final void enter(Lane newLane, long bytes, PendingBytes charged) {
    lane = newLane;
    unansweredCount++;
    unansweredBytes += bytes;
    backlog = charged;
    charged.add(bytes);
  }

  /** Limits how many commands whose replies carry data may be unanswered. */
  final ReplyBackpressure pace() {
    return pace;
  }

  final Transaction transaction() {
    return transaction;
  }

  /** The commands that the client can call. By default these are the data commands. */
  protected CommandTable commands(CommandTable ofData) {
    return ofData;
  }

  /** The command that a request calls; null if there is none. */
  protected @Nullable CommandSpec called(CommandTable table, Request request) {
    return table.lookup(request);
  }

  final RefusedMulti refusedMulti() {
    return refusedMulti;
  }

  /**
   * The client has sent something.
   *
   * @param isFirst whether everything that it sent before has been dispatched
   */
  public final void onSent(boolean isFirst) {
    if (refusedMulti.isOpen()) {
      refusedMulti.onSent(System.nanoTime(), isFirst);
    }
  }

  /** Whether a command may enter this lane now. */
  final boolean canEnter(Lane wanted) {
    return lane == Lane.NONE || lane == wanted;
  }
}
