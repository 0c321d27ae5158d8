package heartwood.server.net;

import heartwood.raft.message.MalformedException;
import heartwood.resp.EncodedReplies;
import heartwood.resp.EncodedReply;
import heartwood.server.dispatch.ErrorReplies;
import heartwood.server.net.ForwardedCommand.State;
import heartwood.server.net.peer.PeerLink;
import heartwood.server.replication.WaitOutcomes.Outcome;
import heartwood.server.replication.WaitTicket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A client of this node whose commands are forwarded to the leader. Confined to the client's event
 * loop.
 *
 * <p>The leader answers in order. A command that it did not execute is kept until no command of the
 * client is unanswered. Then it is given back and dispatched again. If the leader has executed a
 * later command by then, that would change their order, so the client is told that the earlier one
 * was not executed.
 *
 * <p>A blocking write is always the client's only unanswered command. If the leader cannot answer
 * it, the write is in doubt until the log shows what became of it.
 */
final class ForwardingClient {
  private static final byte[] NOT_EXECUTED = error(ErrorReplies.NOT_EXECUTED);
  private static final byte[] UNCERTAIN = error(ErrorReplies.UNCERTAIN);

  private final NettyClient client;

  /** The unanswered commands, in order. Invariant: no command is sent after a refused one. */
  private final ArrayDeque<ForwardedCommand> commands = new ArrayDeque<>();

  private int sentCount;
  private int unsentCount;
  private int silentCount;

  /** The link on which commands were sent. */
  private @Nullable PeerLink link;

  /** The blocking write that was sent; null if there is none. */
  private @Nullable ForwardedWait wait;

  private final HeldReplies replies;

  ForwardingClient(NettyClient client, HeldReplies replies) {
    this.replies = replies;
    this.client = client;
  }

  private static byte[] error(String message) {
    return ("-" + message + "\r\n").getBytes(StandardCharsets.UTF_8);
  }

  long id() {
    return client.id();
  }

  boolean isDone() {
    return commands.isEmpty() && replies.isEmpty();
  }

  /** Whether the client waits for answers on this link. */
  boolean isOn(@Nullable PeerLink someLink) {
    return link == someLink && sentCount > 0;
  }

  /**
   * Takes the client's next command.
   *
   * @param present the link to the leader; null: there is none
   * @return whether to send it; if not, it is given back together with the earlier ones
   */
  boolean add(ForwardedCommand command, @Nullable PeerLink present) {
    boolean mustFollow = commands.size() > sentCount + unsentCount; // Some were refused.
    commands.addLast(command);
    unsentCount++;
    silentCount += command.isSilent ? 1 : 0;
    if (mustFollow || (sentCount > 0 && link != present)) {
      refuse(command);
      maybeGiveBack();
    }
    return command.state == State.UNSENT;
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

  void onSent(ForwardedCommand command, PeerLink over) {
    command.state = State.SENT;
    unsentCount--;
    sentCount++;
    link = over;
  }

  boolean isWaitingForElements() {
    return client.isWaitingForElements();
  }

  /** Called just before the client's blocking write is sent. */
  void beginWait(ForwardedWait sent) {
    wait = sent;
  }

  /** Stops watching the log for the client's blocking write, if any. */
  void endWait() {
    if (wait != null) {
      wait.close();
      wait = null;
    }
  }

  /** The ticket of the client's blocking write if it is in doubt, otherwise null. */
  @Nullable WaitTicket ticketInDoubt() {
    return wait != null && wait.isInDoubt() ? wait.ticket() : null;
  }

  /** Answers a blocking write in doubt, or gives it back, as soon as its outcome is known. */
  void maybeEndDoubt(long maxDoubtNanos) {
    ForwardedWait sent = wait;
    if (sent == null || !sent.isInDoubt()) {
      return;
    }
    Outcome outcome = sent.outcome(maxDoubtNanos);
    if (outcome == Outcome.NOT_SERVED) {
      refuse(commands.getFirst());
      maybeGiveBack();
    } else if (outcome != Outcome.OPEN) {
      answer(takeFirst(), outcome == Outcome.SERVED ? sent.reply() : UNCERTAIN);
    }
  }

  private void refuse(ForwardedCommand command) {
    endWait();
    count(command.state, -1);
    command.state = State.REFUSED;
  }

  private ForwardedCommand takeFirst() {
    endWait();
    ForwardedCommand first = commands.removeFirst();
    if (first.span != null) {
      client.context().tracer().finish(first.span.end());
    }
    count(first.state, -1);
    silentCount -= first.isSilent ? 1 : 0;
    return first;
  }

  private void count(State state, int more) {
    if (state == State.SENT) {
      sentCount += more;
    } else if (state == State.UNSENT) {
      unsentCount += more;
    }
  }

  /**
   * Withdraws the unsent commands. They are given back once the old leader has answered the earlier
   * ones.
   */
  void withdrawUnsent() {
    for (ForwardedCommand command : commands) {
      if (command.state == State.UNSENT) {
        refuse(command);
      }
    }
    maybeGiveBack();
  }

  /**
   * Handles the leader's replies to {@code count} commands. With a count of 0, the bytes are a
   * resolved blocking read.
   */
  void onReplies(int count, byte[] replies) {
    if (count == 0 && isWaitingForElements()) {
      commands.getFirst().resolve(replies);
      return;
    }
    if (wait != null && Arrays.equals(replies, UNCERTAIN)) {
      onLinkLost(); // A deposed leader may know less of the log than this node.
      return;
    }
    if (!endsWith(replies, NOT_EXECUTED) && silentCount == 0) {
      int start = 0;
      boolean mustCatchUp = false;
      for (int i = 0; i < count; i++) {
        int end = i == count - 1 ? replies.length : endOf(replies, start);
        ForwardedCommand command = takeSent();
        command.onReply(client, new EncodedReply(replies, start, end));
        mustCatchUp |= command.mustBeAppliedHere(client);
        start = end;
      }
      this.replies.add(replies, count, mustCatchUp);
      return;
    }
    int start = 0;
    for (int i = 0; i < count; i++) {
      int end = endOf(replies, start);
      onReply(Arrays.copyOfRange(replies, start, end));
      start = end;
    }
    maybeGiveBack();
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

  private void onReply(byte[] reply) {
    if (Arrays.equals(reply, NOT_EXECUTED)) {
      for (ForwardedCommand command : commands) {
        if (command.state == State.SENT) {
          refuse(command);
          return;
        }
      }
      throw tooManyReplies();
    }
    answer(takeSent(), reply);
  }

  /**
   * The first command that waits for an answer. The refused ones before it can no longer be sent
   * again.
   */
  private ForwardedCommand takeSent() {
    while (!commands.isEmpty()) {
      ForwardedCommand first = takeFirst();
      if (first.state == State.SENT) {
        return first;
      }
      answer(first, NOT_EXECUTED);
    }
    throw tooManyReplies();
  }

  private MalformedException tooManyReplies() {
    return new MalformedException("client " + client.id() + ": more replies than commands");
  }

  private void answer(ForwardedCommand command, byte[] reply) {
    command.onReply(client, new EncodedReply(reply, 0, reply.length));
    boolean hasRun = !Arrays.equals(reply, NOT_EXECUTED) && !Arrays.equals(reply, UNCERTAIN);
    replies.add(
        command.isSilent ? new byte[0] : reply, 1, hasRun && command.mustBeAppliedHere(client));
  }

  /**
   * No answers will come for the sent commands, so the result of writes is unknown. Reads after the
   * last write change nothing and are sent again, like commands that were never sent.
   */
  void onLinkLost() {
    if (wait != null) {
      wait.beginDoubt();
      link = null;
      return;
    }
    ForwardedCommand lastWrite = null;
    for (ForwardedCommand command : commands) {
      if (command.state == State.SENT && command.isWrite()) {
        lastWrite = command;
      }
    }
    while (lastWrite != null) {
      ForwardedCommand first = takeFirst();
      boolean isUnknown = first.state == State.SENT && first.isWrite();
      answer(first, isUnknown ? UNCERTAIN : NOT_EXECUTED);
      lastWrite = first == lastWrite ? null : lastWrite;
    }
    commands.forEach(this::refuse);
    maybeGiveBack();
  }

  /** Fails the unsent commands, because no leader could be reached in time. */
  void failUnsent() {
    if (sentCount > 0) {
      return;
    }
    while (!commands.isEmpty()) {
      answer(takeFirst(), NOT_EXECUTED);
    }
  }

  private void maybeGiveBack() {
    if (commands.isEmpty() || sentCount > 0 || unsentCount > 0) {
      return;
    }
    ArrayDeque<ForwardedCommand> refused = new ArrayDeque<>(commands);
    commands.clear();
    silentCount = 0;
    refused.forEach(command -> client.takeBack(command.unexecuted()));
  }

  private static boolean endsWith(byte[] bytes, byte[] end) {
    int from = bytes.length - end.length;
    return from >= 0 && Arrays.equals(bytes, from, bytes.length, end, 0, end.length);
  }
}
