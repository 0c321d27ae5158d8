package heartwood.server.net.forward;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.pubsub.UncertainMessages;
import heartwood.raft.message.MalformedException;
import heartwood.resp.EncodedReplies;
import heartwood.resp.EncodedReply;
import heartwood.server.cluster.leadership.LeaderWait;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.UnexecutedCommand;
import heartwood.server.net.forward.ForwardedCommand.State;
import heartwood.server.net.forward.ReplyRecord.Kind;
import heartwood.server.replication.NoResult;
import heartwood.server.replication.Ticket;
import heartwood.server.replication.apply.ForwardOutcomes.Outcome;
import heartwood.server.replication.apply.Origin;
import heartwood.server.replication.apply.WatchedCommand;
import heartwood.server.report.CommandObserver;
import io.netty.buffer.CompositeByteBuf;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A client of this node whose commands are forwarded to the leader. Confined to the client's event
 * loop.
 *
 * <pre>
 *   UNSENT ─► SENT ─► ANSWERED                     the leader's reply
 *      │        ├───► IN_DOUBT ─► ANSWERED         the log has the write, or nothing is known in time
 *      │        │        ▼
 *      └────────┴───► REFUSED                      certainly not executed
 * </pre>
 *
 * <p>The leader answers in order. A command that it did not execute is kept until the outcome of
 * all commands of the client is known. Then it is given back and dispatched again. If a later
 * command has an answer, that would change their order, so the client is told that the earlier one
 * was not executed. A message whose lost reply is replaced by 0 has no such effect: it is given
 * back with the earlier commands, and answered after them.
 *
 * <p>A message that the leader did not send need only keep its order among the client's messages.
 * So it is given back also if a later command has an answer, unless that command may have
 * published.
 */
final class ForwardingClient {
  /** What the clients of one event loop share. */
  record Shared(
      Origin origin,
      LeaderWait leaderWait,
      LongPredicate isApplyingBacklogAfter,
      CommandObserver observer,
      ForwardTransport transport,
      UncertainMessages uncertain) {}

  /** A connection whose write has waited behind a lone one is shared, and likely to do so again. */
  private static final int UNPROMISED_WRITES = 1000;

  private static final byte[] ZERO = ":0\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] LOST_MESSAGE =
      ("-" + ErrorReplies.UNCERTAIN + UncertainMessages.ADVICE + "\r\n")
          .getBytes(StandardCharsets.US_ASCII);

  private final DispatchedClient client;
  private final HeldReplies replies;
  private final Shared shared;

  /** The unanswered commands, in order. Invariant: no command is sent after one that has failed. */
  private final ArrayDeque<ForwardedCommand> commands = new ArrayDeque<>();

  /** The unanswered reads that were sent since the last write. */
  private final ArrayDeque<ForwardedCommand> lastReads = new ArrayDeque<>(0);

  private int sentCount;
  private int unsentCount;
  private int doubtCount;
  private int silentCount;
  private int questionCount;

  /** Whether CLIENT PAUSE holds the first command at the leader. */
  private boolean isPausedAtLeader;

  /** The link on which commands were sent. */
  private Forwarder.@Nullable LeaderLink link;

  /** The term in which they were sent. */
  private long term;

  /** Since when writes are in doubt, by the monotonic clock. */
  private long doubtSinceNanos;

  /** Whether a message was given back although a later command has an answer. */
  private boolean hasPassedUnsent;

  ForwardingClient(DispatchedClient client, HeldReplies replies, Shared shared) {
    this.client = client;
    this.replies = replies;
    this.shared = shared;
  }

  long id() {
    return client.id();
  }

  DispatchedClient caller() {
    return client;
  }

  boolean isDone() {
    return commands.isEmpty() && replies.isEmpty();
  }

  /** Whether the client waits for answers on this link. */
  boolean isOn(Forwarder.@Nullable LeaderLink someLink) {
    return link == someLink && sentCount > 0;
  }

  boolean isBlocked() {
    return client.isWaitingForElements();
  }

  /** Whether a command is unanswered that is {@link ForwardedCommand#isQuestion a question}. */
  boolean hasQuestion() {
    return questionCount > 0;
  }

  /**
   * Whether a write or a message must wait for the reply to a lone write. That write may be in no
   * entry. If its reply is lost, it must be sent again, which a later write in the log would
   * forbid.
   */
  boolean mustAwaitLoneWrite() {
    boolean mustWait = !commands.isEmpty() && commands.getFirst().isLone;
    if (mustWait) {
      client.unpromisedWrites = UNPROMISED_WRITES;
    }
    return mustWait;
  }

  /** The client must have a command. */
  boolean awaitsLongWork() {
    return !isBlocked() && commands.getFirst().ageNanos() > TimeUnit.SECONDS.toNanos(1);
  }

  /**
   * Whether a write is in flight that should end soon. Long work does not count, because a pause at
   * the leader may hold it after its trial, which this node cannot see.
   */
  boolean awaitsWrite() {
    return commands.stream().anyMatch(each -> each.spec.writesOrPublishes())
        && !isPausedAtLeader
        && !isBlocked()
        && !awaitsLongWork();
  }

  boolean mayAwaitLongRead() {
    return !hasPendingEffects()
        && commands.stream().anyMatch(each -> each.spec.isRead() && !each.spec.isQuick());
  }

  boolean hasPendingEffects() {
    return commands.stream().anyMatch(ForwardedCommand::hasEffects);
  }

  // ---- Sending ----

  /**
   * Takes the client's next command.
   *
   * @return whether to send it; if not, it is given back together with the earlier ones
   */
  boolean add(ForwardedCommand command) {
    boolean mustFollow = hasFailed();
    commands.addLast(command);
    count(command, 1);
    if (mustFollow) {
      move(command, State.REFUSED);
    }
    return !mustFollow;
  }

  private boolean hasFailed() {
    return commands.size() > sentCount + unsentCount;
  }

  /**
   * Attaches an unblock request to the client's last command. Returns false if there is no unsent
   * command.
   */
  boolean tryUnblockUnsent(int flags) {
    ForwardedCommand last = commands.peekLast();
    if (last == null || last.state != State.UNSENT) {
      return false;
    }
    last.unblockFlags = flags;
    return true;
  }

  /** Whether a command may be sent now. Earlier ones of another link or term may still fail. */
  boolean maySend(Forwarder.LeaderLink over, long currentTerm) {
    return sentCount == 0 || (link == over && term == currentTerm);
  }

  /** Marks a command as sent, and returns its ticket. */
  Ticket send(ForwardedCommand command, Forwarder.LeaderLink over, long currentTerm) {
    move(command, State.SENT);
    link = over;
    term = currentTerm;
    if (!command.spec.isWrite()) {
      if (command.spec.isRead() && !command.hasEffects()) {
        lastReads.addLast(command);
      }
      return new Ticket(0, currentTerm);
    }
    if (client.unpromisedWrites > 0) {
      client.unpromisedWrites--;
    } else {
      command.isLone = command.mayBeNoOp && !command.isSilent && commands.size() == 1;
    }
    List<WatchedCommand> reads = lastReads.isEmpty() ? List.of() : new ArrayList<>();
    while (!lastReads.isEmpty()) {
      reads.add(lastReads.removeFirst().beginWatch(List.of()));
    }
    WatchedCommand write = command.beginWatch(reads);
    shared.origin().watch(write, currentTerm);
    return write.ticket();
  }

  /**
   * Withdraws the unsent commands. They are given back once the outcome of the earlier ones is
   * known.
   */
  void withdrawUnsent() {
    moveAll(State.UNSENT, State.REFUSED);
    settle();
  }

  /** Fails the unsent commands, because no leader could be reached in time. */
  void failUnsent() {
    for (ForwardedCommand command : commands) {
      if (command.state == State.UNSENT) {
        shared.observer().abandoned(command.spec);
        fail(command, NoResult.NOT_EXECUTED);
      }
    }
    settle();
  }

  // ---- The leader's replies ----

  /** Handles a {@link ReplyRecord} of the leader. */
  void onReplies(Kind kind, int count, byte[] bytes) {
    if (kind == Kind.PAUSED) {
      isPausedAtLeader = true;
      ((ReplyReceiver) client).onPausedAtLeader();
      return;
    }
    if (count == 0 && client.isWaitingForElements()) {
      commands.getFirst().resolve(bytes);
      return;
    }
    if (count <= 0 || count > sentCount) {
      throw new MalformedException("client " + client.id() + ": more replies than commands");
    }
    int[] ends = new int[count];
    NoResult why = noResultOf(kind);
    boolean isPlain = why == null && silentCount == 0 && !hasFailed();
    for (int i = 0, start = 0; i < count; start = ends[i++]) {
      ends[i] = i == count - 1 || why != null ? bytes.length : endOf(bytes, start);
      isPlain &= !isUncertain(bytes, start, ends[i]);
    }
    if (isPlain) {
      passOn(bytes, ends);
    } else {
      takeApart(why, bytes, ends);
    }
  }

  /** Handles the result of one command, and releases it. */
  void onLargeReply(CompositeByteBuf large) {
    while (commands.getFirst().isUnsentMessage()) {
      passUnsent();
    }
    ForwardedCommand first = commands.getFirst();
    if (first.state != State.SENT) { // It would have to wait on the heap for an earlier outcome.
      large.release();
      onReplies(Kind.RESULTS, 1, ErrorReplies.noReplyMemory());
      return;
    }
    // A transaction has fewer commands than bytes.
    int maxElements = first.spec.carried() == null ? 0 : first.frameBytes();
    takeFirst(ReplyOutline.of(large, maxElements), large.readableBytes());
    if (first.isSilent) {
      large.release();
      replies.add(new byte[0], new int[1], first.mustBeAppliedHere(client));
    } else {
      replies.add(large, first.mustBeAppliedHere(client));
    }
    if (hasFailed()) {
      settle();
    }
  }

  private static int endOf(byte[] replies, int start) {
    try {
      int end = EncodedReplies.endOf(replies, start);
      if (end > start && end <= replies.length) {
        return end;
      }
    } catch (IndexOutOfBoundsException e) {
      // Handled below.
    }
    throw new MalformedException("forwarded reply is incomplete");
  }

  /** Why the leader has no result for a record's commands; null if it has their results. */
  private static @Nullable NoResult noResultOf(Kind kind) {
    return switch (kind) {
      case RESULTS -> null;
      case NOT_EXECUTED -> NoResult.NOT_EXECUTED;
      case UNCERTAIN -> NoResult.UNCERTAIN;
      case RESOLVED, PAUSED -> throw new MalformedException("reply kind with a count: " + kind);
    };
  }

  /** Of a message, this is how a deposed leader says that some nodes have dropped it. */
  private static boolean isUncertain(byte[] bytes, int start, int end) {
    return start < end
        && bytes[start] == '-'
        && String.valueOf(new EncodedReply(bytes, start, end).error()).startsWith("UNCERTAIN ");
  }

  /** The usual case: the client gets the replies as they are. */
  private void passOn(byte[] bytes, int[] ends) {
    boolean mustCatchUp = false;
    for (int i = 0, start = 0; i < ends.length; start = ends[i++]) {
      mustCatchUp |= takeFirst(new EncodedReply(bytes, start, ends[i])).mustBeAppliedHere(client);
    }
    replies.add(bytes, ends, mustCatchUp);
  }

  private void takeApart(@Nullable NoResult why, byte[] bytes, int[] ends) {
    Iterator<ForwardedCommand> each = commands.iterator();
    for (int i = 0, start = 0; i < ends.length; start = ends[i++]) {
      ForwardedCommand command = each.next();
      while (command.state != State.SENT) {
        command = each.next();
      }
      if (why == null && command.isMessage() && isUncertain(bytes, start, ends[i])) {
        onMessageLost(command, Arrays.copyOfRange(bytes, start, ends[i]));
      } else if (why == null) {
        answer(command, Arrays.copyOfRange(bytes, start, ends[i]));
      } else if (why == NoResult.NOT_EXECUTED) {
        move(command, State.REFUSED);
      } else {
        // A deposed leader may know less of the log than this node will.
        onReplyLost(command, shared.leaderWait().nowNanos());
      }
    }
    if (commands.stream().anyMatch(c -> c.state == State.REFUSED || c.state == State.IN_DOUBT)) {
      moveAll(State.UNSENT, State.REFUSED);
    }
    settle();
  }

  // ---- Lost replies ----

  /**
   * No answers will come for the sent commands.
   *
   * @param sinceNanos when the client began to wait for a leader
   */
  void onLinkLost(long sinceNanos) {
    for (ForwardedCommand command : commands) {
      if (command.state == State.SENT) {
        onReplyLost(command, sinceNanos);
      }
    }
    withdrawUnsent();
  }

  /** The link has broken while its node was the leader, so that node may have died. */
  void failHeavyReads() {
    for (ForwardedCommand command : commands) {
      if (command.state == State.SENT && command.spec.has(CommandTrait.HEAVY_READ)) {
        command.hasNoResult = true;
        answer(
            command,
            ("-" + ErrorReplies.HEAVY_READ_LOST + "\r\n").getBytes(StandardCharsets.US_ASCII));
      }
    }
  }

  private void onReplyLost(ForwardedCommand command, long sinceNanos) {
    if (!command.hasEffects()) {
      move(command, State.REFUSED);
    } else if (command.isMessage()) {
      onMessageLost(command, LOST_MESSAGE);
    } else if (command.watched == null) {
      fail(command, NoResult.UNCERTAIN);
    } else {
      doubtSinceNanos = doubtCount == 0 ? sinceNanos : doubtSinceNanos;
      move(command, State.IN_DOUBT);
    }
  }

  private void onMessageLost(ForwardedCommand message, byte[] error) {
    message.isLostMessage = shared.uncertain().countAndReplyZero();
    answer(message, message.isLostMessage ? ZERO : error);
  }

  boolean isInDoubt() {
    return doubtCount > 0;
  }

  /** The highest ticket number of the writes that are in doubt in this term, or 0. */
  long lastTicketInDoubt(long currentTerm) {
    long last = 0;
    for (ForwardedCommand command : commands) {
      if (command.state == State.IN_DOUBT && term == currentTerm) {
        last = requireNonNull(command.watched).ticket().number();
      }
    }
    return last;
  }

  /**
   * Whether the client would lose nothing without the replies of the old leader, because this node
   * can answer each sent command from its log or send it again.
   */
  boolean isKnownFromLog() {
    if (!shared.origin().isOver(term)) {
      return false;
    }
    boolean isAnyUnanswered = false;
    for (ForwardedCommand command : commands) {
      boolean hasReply = command.state == State.ANSWERED || command.ownReply() != null;
      if (hasReply && isAnyUnanswered) {
        return false;
      }
      WatchedCommand watched = command.watched;
      if (command.state == State.SENT
          && command.hasEffects()
          && (watched == null || shared.origin().outcomeOf(watched) == Outcome.UNKNOWN)) {
        return false;
      }
      isAnyUnanswered |= !hasReply;
    }
    return true;
  }

  /**
   * Answers the commands whose outcome is known, as far as their order allows. Gives the others
   * back once none of them can be executed any more.
   */
  void settle() {
    int dueCount = 0;
    int position = 0;
    for (ForwardedCommand command : commands) {
      if (command.state == State.IN_DOUBT) {
        maybeEndDoubt(command);
      }
      if (command.state != State.ANSWERED && command.state != State.REFUSED) {
        break;
      }
      boolean canWait = command.isLostMessage && dueCount < position;
      position++;
      dueCount = command.state == State.ANSWERED && !canWait ? position : dueCount;
    }
    if (dueCount > 0) {
      deliver(dueCount);
    }
    maybeGiveBack();
  }

  private void maybeEndDoubt(ForwardedCommand write) {
    switch (shared.origin().outcomeOf(requireNonNull(write.watched))) {
      case EXECUTED -> answer(write, requireNonNull(write.ownReply()));
      case NOT_EXECUTED -> move(write, State.REFUSED);
      case INTERRUPTED ->
          answer(
              write,
              ("-" + ErrorReplies.interrupted(write.spec) + "\r\n")
                  .getBytes(StandardCharsets.UTF_8));
      case UNKNOWN -> fail(write, NoResult.UNCERTAIN);
      case OPEN -> {
        if (hasDoubtedTooLong()) {
          fail(write, NoResult.UNCERTAIN);
        }
      }
    }
  }

  /** A backlog extends the wait, because the outcome may be in the unapplied entries. */
  private boolean hasDoubtedTooLong() {
    return shared.leaderWait().isOver(doubtSinceNanos)
        && !shared.isApplyingBacklogAfter().test(term);
  }

  /** Passes on the first commands, which all have an outcome. */
  private void deliver(int count) {
    for (int left = count; left > 0; ) {
      int replyCount =
          (int) commands.stream().limit(left).takeWhile(each -> !each.isUnsentMessage()).count();
      if (replyCount == 0) {
        passUnsent();
      } else {
        deliverReplies(replyCount);
      }
      left -= Math.max(1, replyCount);
    }
  }

  private void passUnsent() {
    UnexecutedCommand message = removeFirst().unexecuted();
    hasPassedUnsent = true;
    replies.add(() -> client.takeBackUnsent(message));
  }

  private void deliverReplies(int count) {
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    int[] ends = new int[count];
    boolean mustCatchUp = false;
    for (int i = 0; i < count; i++) {
      ForwardedCommand first = commands.getFirst();
      byte[] reply = first.reply != null ? first.reply : first.ownReply();
      boolean hasRun = reply != null && !first.hasNoResult;
      if (reply == null) {
        shared.observer().abandoned(first.spec);
        reply = NoResult.NOT_EXECUTED.reply();
      }
      takeFirst(new EncodedReply(reply, 0, reply.length));
      mustCatchUp |= hasRun && first.mustBeAppliedHere(client);
      joined.write(reply, 0, first.isSilent ? 0 : reply.length);
      ends[i] = joined.size();
    }
    replies.add(joined.toByteArray(), ends, mustCatchUp);
  }

  private void maybeGiveBack() {
    if (commands.isEmpty() || sentCount + unsentCount + doubtCount > 0) {
      return;
    }
    List<ForwardedCommand> refused = List.copyOf(commands);
    dropCommands();
    for (ForwardedCommand command : refused) {
      client.takeBack(command.unexecuted());
    }
  }

  /** Forgets all commands, because they are given back or the client has disconnected. */
  void dropCommands() {
    while (!commands.isEmpty()) {
      removeFirst();
    }
  }

  // ---- Bookkeeping ----

  private void answer(ForwardedCommand command, byte[] reply) {
    command.reply = reply;
    move(command, State.ANSWERED);
  }

  private void fail(ForwardedCommand command, NoResult why) {
    command.hasNoResult = true;
    answer(command, why.reply());
  }

  private ForwardedCommand takeFirst(EncodedReply reply) {
    return takeFirst(reply, reply.length());
  }

  private ForwardedCommand takeFirst(EncodedReply reply, int replyBytes) {
    ForwardedCommand first = removeFirst();
    boolean hasResult = !first.hasNoResult && !first.isLostMessage && first.state != State.REFUSED;
    if (hasPassedUnsent && hasResult && first.mayPublish()) {
      replies.add(client.inFlight()::onMessagesOvertaken);
    }
    if (first.span != null) {
      shared.transport().finish(first.span.end());
    }
    first.report(shared.observer(), client, reply, replyBytes);
    return first;
  }

  private ForwardedCommand removeFirst() {
    ForwardedCommand first = commands.removeFirst();
    isPausedAtLeader = false;
    count(first, -1);
    if (first.watched != null) {
      shared.origin().forget(first.watched);
    } else if (lastReads.peekFirst() == first) {
      lastReads.removeFirst();
    }
    return first;
  }

  private void moveAll(State from, State to) {
    for (ForwardedCommand command : commands) {
      if (command.state == from) {
        move(command, to);
      }
    }
  }

  private void move(ForwardedCommand command, State to) {
    count(command.state, -1);
    command.state = to;
    count(to, 1);
  }

  private void count(ForwardedCommand command, int more) {
    count(command.state, more);
    silentCount += command.isSilent ? more : 0;
    questionCount += command.isQuestion() ? more : 0;
  }

  private void count(State state, int more) {
    if (state == State.SENT) {
      sentCount += more;
    } else if (state == State.UNSENT) {
      unsentCount += more;
    } else if (state == State.IN_DOUBT) {
      doubtCount += more;
    }
  }
}
