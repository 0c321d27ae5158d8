package heartwood.server.dispatch.client;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.script.ScriptMentions;
import heartwood.engine.command.script.ScriptMentions.Use;
import heartwood.engine.pubsub.MessagePace;
import heartwood.resp.Request;
import heartwood.server.replication.CommandBatch;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered commands of a client, and which way they went. Confined to the client's event
 * loop.
 *
 * <p>The commands of one client are executed and answered in the order in which it sent them. All
 * its unanswered commands went the same way, a {@link Lane}, to the same leader, and every lane
 * keeps their order. A command that must go another way, or to another leader, waits until the lane
 * is empty. Commands that the old leader did not execute come back before that, see {@link
 * ReturnedCommands}.
 */
public final class InFlightCommands {
  /** The route that a client's unanswered commands took. */
  public enum Lane {
    /** Nothing is unanswered. */
    NONE,
    /** Through the log of this leader: writes, and the commands sent while one is unanswered. */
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

  /** The heap that the objects of a forwarded command take, on this node and on the leader. */
  private static final int FORWARDED_BYTES = 250;

  /**
   * A client's first forwarded commands do not count {@link #FORWARDED_BYTES}, because {@code
   * maxclients} already bounds their total.
   */
  private static final int FEW_COMMANDS = 16;

  private final DispatchedClient client;

  /** Null until a command needs it. */
  private @Nullable ReplyBackpressure backpressure;

  private Lane lane = Lane.NONE;

  /** The term of the leader that the commands were sent to. */
  private long term;

  private int count;

  /** How many commands the client has had in flight so far. One that is sent again counts once. */
  private long takenCount;

  /** How often a command has entered a lane. One that is sent again counts again. */
  private long enteredCount;

  /** The {@link #enteredCount} of the last write to this node's log. */
  private long lastWrite;

  /** The {@link #enteredCount} of the last PUBLISH that went through the log with such a write. */
  private long lastMessage;

  /** Null unless the client has tracking on, and commands in flight. */
  private @Nullable KeysInFlight keys;

  /** Null unless the client has published since its lane was last empty. */
  private @Nullable MessagesInFlight messages;

  /** Null until the client uses a script. */
  private @Nullable ScriptsInFlight scripts;

  /**
   * The bytes of the commands in flight, and of answered ones that are not released yet. The loop's
   * {@link PendingBytes} include them.
   */
  private long bytes;

  /**
   * The part of {@link #bytes} to release once the first {@link #chargeMark} entered commands are
   * answered.
   */
  private long markedBytes;

  private long chargeMark;

  /** Commands that were not executed and must be sent again; null: none. */
  private @Nullable ReturnedCommands returned;

  /** The dispatcher that sent the commands. */
  private @Nullable Dispatcher dispatcher;

  InFlightCommands(DispatchedClient client) {
    this.client = client;
  }

  Lane lane() {
    return lane;
  }

  public long term() {
    return term;
  }

  int count() {
    return count;
  }

  /** How often a command has entered a lane. */
  public long enteredCount() {
    return enteredCount;
  }

  /** The commands in flight, and those that wait to be sent again. */
  int unansweredCount() {
    return returned == null ? count : count + returned.waitingCount();
  }

  public long bytes() {
    return bytes;
  }

  public ReplyBackpressure backpressure() {
    if (backpressure == null) {
      backpressure = new ReplyBackpressure(requireNonNull(dispatcher).recentReplies());
    }
    return backpressure;
  }

  /**
   * Whether a command may be sent to the leader of this term, which it records. It must wait while
   * commands to an earlier leader are in flight.
   */
  public boolean maySendInTerm(long currentTerm, Dispatcher by) {
    dispatcher = by;
    if (lane == Lane.NONE) {
      term = currentTerm;
    }
    return term == currentTerm;
  }

  public boolean canEnter(Lane wanted) {
    return lane == Lane.NONE || lane == wanted;
  }

  /** Adds a command to a lane. Returns false if commands are in flight in another lane. */
  public boolean tryEnter(Lane wanted, Request request) {
    if (!canEnter(wanted)) {
      return false;
    }
    enter(wanted, CommandBatch.commandBytes(request));
    return true;
  }

  /**
   * Like {@link #tryEnter}, for a lane that cannot delay commands with large replies. It also
   * returns false while the {@link ReplyBackpressure} allows no more such commands.
   */
  public boolean tryEnterPaced(Lane wanted, CommandSpec spec, Request request) {
    boolean hasData = spec.returnsData(request);
    if ((hasData && !backpressure().allowsAnother()) || !tryEnter(wanted, request)) {
      return false;
    }
    if (hasData) {
      markData();
    }
    if (wanted == Lane.LOG) {
      noteScripts(spec, request);
    }
    return true;
  }

  public void enter(Lane newLane, long commandBytes) {
    client.ensure(canEnter(newLane), "all commands in flight share one lane");
    lane = newLane;
    count++;
    enteredCount++;
    charge(commandBytes + (lane == Lane.FORWARD && count > FEW_COMMANDS ? FORWARDED_BYTES : 0));
  }

  /** Counts bytes of the command that has just entered the lane. */
  public void charge(long moreBytes) {
    bytes += moreBytes;
    requireNonNull(dispatcher).pendingBytes().add(moreBytes);
  }

  /**
   * Adds a blocking command to a lane. {@link BlockedState} counts its memory, so it is charged
   * only one byte here, which keeps the loop from counting as idle.
   */
  public void enterBlocked(Lane newLane) {
    enter(newLane, 1);
  }

  /** Records that the command just sent is a write, or needs a log entry like one. */
  public void markWrite() {
    lastWrite = enteredCount;
  }

  /** Records that the command just sent may have a large reply, for the {@link #backpressure}. */
  public void markData() {
    backpressure().onSent(enteredCount);
  }

  /** Records that the command that has just entered the log's lane is a pub/sub command. */
  public void markMessage() {
    lastMessage = enteredCount;
  }

  /**
   * Counts the PUBLISH that has just entered the lane against the node's limit for messages in
   * flight, until it is answered.
   */
  public void countMessage(MessagePace pace, long messageBytes) {
    if (messages == null) {
      messages = new MessagesInFlight(pace);
    }
    messages.onSent(enteredCount, messageBytes);
  }

  /** Whether a command of {@link #countMessage} is unanswered. */
  public boolean hasCountedMessage() {
    return messages != null && messages.count() > 0;
  }

  /** Whether {@link #countMessage} has counted each command in flight. True if there is none. */
  public boolean hasOnlyMessages() {
    return count == (messages == null ? 0 : messages.count());
  }

  /**
   * Whether only reads are left in the log's lane. Further reads must then wait until it is empty.
   * Otherwise a steady stream of reads would keep the client there, and cause entries for ever.
   */
  public boolean isLeavingLog() {
    return lane == Lane.LOG && enteredCount - lastWrite >= count;
  }

  /** Whether a command of {@link #markMessage} is unanswered. */
  public boolean hasMessage() {
    return enteredCount - lastMessage < count;
  }

  /**
   * Records the scripts that a command in the log's lane may add to the node's cache, because the
   * client's next write may call them.
   */
  public void noteScripts(CommandSpec spec, Request request) {
    if (!ScriptMentions.arePossibleIn(spec)) {
      return;
    }
    ScriptMentions.forEach(
        spec,
        request,
        new ScriptMentions.Visitor() {
          @Override
          public void onText(Request eval, Use use) {
            scripts().addTextOf(eval); // Even a write may be discarded.
          }

          @Override
          public void onSha1(byte[] sha1, Use use) {
            if (use == Use.READ && spec.isRead()) {
              scripts().add(sha1);
            }
          }
        });
  }

  public ScriptsInFlight scripts() {
    if (scripts == null) {
      scripts = new ScriptsInFlight();
    }
    return scripts;
  }

  public KeysInFlight keys() {
    if (keys == null) {
      keys = new KeysInFlight();
    }
    return keys;
  }

  /** See {@link KeysInFlight#forgetAnswered}. */
  boolean forgetAnsweredKeys() {
    if (keys == null) {
      return false;
    }
    boolean hasWritten = keys.forgetAnswered(this);
    if (keys.isEmpty()) {
      keys = null; // Its tables may have grown.
    }
    return hasWritten;
  }

  /** Ends the command of a disconnected client if it waits on this node. Nothing polls it. */
  public void endWait() {
    if (lane == Lane.WAIT) {
      requireNonNull(dispatcher).onWaiterLeft(client);
    }
  }

  /** The dispatcher has taken, refused or held a command. */
  public void endCommand() {
    if (keys != null) {
      keys.endCommand();
    }
  }

  /** The dispatcher has taken another command whose reply is still to come. */
  public void onTaken() {
    takenCount++;
    if (keys != null) {
      keys.onTaken(takenCount);
    }
  }

  /** The sequence number of the latest command that was sent, for {@link #isAnsweredUpTo}. */
  long takenMark() {
    return takenCount;
  }

  boolean isAnsweredUpTo(long mark) {
    return unansweredCount() <= takenCount - mark; // They are answered in order.
  }

  void onAnswered(int answered, int replyBytes) {
    client.ensure(answered <= count, "each reply answers a command in flight");
    count -= answered;
    if (messages != null) {
      messages.onAnswered(enteredCount - count);
    }
    if (backpressure != null) {
      backpressure.onAnswered(enteredCount - count, replyBytes);
    }
    if (count == 0) {
      leaveLane();
    } else if (count == 1 && client.isBlocked()) {
      releaseBytes(); // Only a forwarded WAIT is left, which may last for ever.
    } else if (bytes > 0 && enteredCount - count >= chargeMark) {
      requireNonNull(dispatcher).pendingBytes().release(markedBytes);
      bytes -= markedBytes;
      markedBytes = bytes;
      chargeMark = enteredCount;
    }
    if (returned != null) {
      returned.onAnswered();
    }
  }

  /** Leaves the lane once no command is in flight, so that the next command may use any lane. */
  void leaveLane() {
    count = 0;
    if (!client.isWaitingForElements()) {
      client.blocked().end();
    }
    if (backpressure != null) {
      backpressure.onNoneInFlight();
    }
    if (scripts != null) {
      scripts.clear();
    }
    lane = Lane.NONE;
    releaseBytes();
  }

  /**
   * The client has disconnected. Commands that this node still holds count until they end, or a
   * client could fill the heap by connecting again and again.
   */
  void onLeft() {
    endWait();
    boolean areHeld =
        switch (lane) {
          case LOG, READ, LOCAL, BOUNDED -> true;
          case WAIT -> client.blocked().isOnThisLeader;
          case NONE, FORWARD -> false;
        };
    if (!areHeld || returned != null) {
      discharge();
    }
    endReturn();
  }

  /** Stops counting the commands of a client that has left, because they will get no answer. */
  public void discharge() {
    releaseBytes();
    client.blocked().releaseMemory();
  }

  private void releaseBytes() {
    if (dispatcher != null) {
      dispatcher.pendingBytes().release(bytes);
    }
    bytes = 0;
    markedBytes = 0;
    if (messages != null) {
      messages.onAnswered(enteredCount);
      messages = null;
    }
  }

  public String describe() {
    return "lane="
        + lane
        + " term="
        + term
        + " inFlight="
        + count
        + " unanswered="
        + unansweredCount();
  }

  // ---- Commands that came back ----

  void takeBack(UnexecutedCommand command) {
    beginReturn().add(command);
  }

  /** Takes back a message in place of its reply. */
  void takeBackUnsent(UnexecutedCommand message) {
    beginReturn().keep(message);
  }

  /** Whether an unsent message precedes the next reply, which must then go to {@link #keep}. */
  public boolean keepsReplies() {
    return returned != null && returned.keepsReplies();
  }

  public void keep(KeptReply reply) {
    requireNonNull(returned).keep(reply);
  }

  /** The next reply is that of a command which may have published. Unsent messages then fail. */
  public void onMessagesOvertaken() {
    if (returned != null) {
      returned.onMessagesOvertaken();
    }
  }

  private ReturnedCommands beginReturn() {
    client.ensure(count > 0, "only a command in flight comes back");
    if (returned == null) {
      requireNonNull(dispatcher).onReturning(1);
      returned = new ReturnedCommands(client, dispatcher);
    }
    return returned;
  }

  /** Whether commands that came back must be sent before any other. */
  public boolean hasReturned() {
    return returned != null && !returned.isEmpty();
  }

  /** See {@link DispatchedClient#wake}. */
  void dispatchNext() {
    if (returned != null && !returned.isEmpty()) {
      returned.dispatchNext();
    } else {
      client.resume();
    }
  }

  /** All commands that came back were sent again or answered. */
  void endReturn() {
    if (returned != null) {
      returned.release();
      returned = null;
      requireNonNull(dispatcher).onReturning(-1);
    }
  }
}
