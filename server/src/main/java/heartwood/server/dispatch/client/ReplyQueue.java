package heartwood.server.dispatch.client;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The order of one client's replies. Confined to the client's event loop.
 *
 * <p>The apply thread or the leader answers the commands in flight, in their order. A <i>local</i>
 * reply, such as PONG or an error, is made by the event loop. It waits here until all earlier
 * commands are answered:
 *
 * <pre>
 *   commands   SET   SET   PING   GET   ECHO
 *   queue      ·     ·     PONG   ·     "hi"      · is in flight; PONG is due after 2 replies
 * </pre>
 *
 * A command that comes back from a deposed leader stays unanswered, so it keeps its place.
 */
public final class ReplyQueue {
  /** Neighbouring local replies are joined up to this size, so that they cost one write. */
  private static final int MAX_JOINED_BYTES = 4096;

  /** The assumed size of a reply that is made only when it is due. */
  private static final int LATE_BYTES = 128;

  /** Local replies with no other command between them. */
  private static final class Run {
    /** The {@link #answeredCount} at which they are due. */
    final long position;

    byte[] bytes;
    int length;
    int count = 1;

    /** Makes the only reply when it is due; null if {@link #bytes} has the replies. */
    @Nullable Supplier<byte[]> late;

    Run(long position, byte[] reply) {
      this.position = position;
      bytes = reply;
      length = reply.length;
    }

    void append(byte[] reply, int replyLength) {
      if (length + replyLength > bytes.length) {
        bytes = Arrays.copyOf(bytes, 2 * (length + replyLength));
      }
      System.arraycopy(reply, 0, bytes, length, replyLength);
      length += replyLength;
      count++;
    }
  }

  private final DispatchedClient client;

  /** Invariant: each run follows at least one unanswered command. */
  private ArrayDeque<Run> runs = new ArrayDeque<>(0);

  /** How many replies to commands in flight the client has received so far. */
  private long answeredCount;

  private int localCount;
  private long localBytes;

  /** The backlog that counts {@link #localBytes}; null until a reply has waited. */
  private @Nullable PendingBytes charged;

  ReplyQueue(DispatchedClient client) {
    this.client = client;
  }

  /** Sends a local reply in its turn. The caller may reuse the array. */
  public void add(byte[] reply, int length, PendingBytes backlog) {
    byte[] other = replacementOf(reply, length);
    addChecked(other == null ? reply : other, other == null ? length : other.length, backlog);
  }

  /**
   * The reply that {@link Pipeline} sends instead, or null. Only the node that a client is
   * connected to knows its pipelines.
   */
  private byte @Nullable [] replacementOf(byte[] reply, int length) {
    return client.isForwarded() ? null : client.pipeline().checkLocal(reply, length);
  }

  private void addChecked(byte[] reply, int length, PendingBytes backlog) {
    if (!client.awaitsReplies()) {
      // If this answers a returned command, ReturnedCommands reports that with onSent.
      client.write(reply, 0, length, 1);
      return;
    }
    Run last = runs.peekLast();
    if (last != null
        && last.late == null
        && last.position == nextPosition()
        && last.length + length <= MAX_JOINED_BYTES) {
      last.append(reply, length);
    } else {
      runs.addLast(new Run(nextPosition(), Arrays.copyOf(reply, length)));
    }
    charge(length, backlog);
  }

  /** Makes and sends a local reply in its turn. An earlier command must be in flight. */
  public void addLate(Supplier<byte[]> reply, PendingBytes backlog) {
    Run run = new Run(nextPosition(), new byte[0]);
    run.late = reply;
    run.length = LATE_BYTES;
    runs.addLast(run);
    charge(LATE_BYTES, backlog);
  }

  private long nextPosition() {
    client.ensure(!client.inFlight().hasReturned(), "no local reply passes a returned command");
    return answeredCount + client.unansweredCount();
  }

  private void charge(int length, PendingBytes backlog) {
    localCount++;
    localBytes += length;
    charged = backlog;
    backlog.add(length);
  }

  /** How many of the next {@code count} replies may be sent before a local one is due. */
  public int countBeforeLocal(int count) {
    Run first = runs.peekFirst();
    return first == null ? count : (int) Math.min(count, first.position - answeredCount);
  }

  /** The replies to the next {@code count} commands were sent. Sends the local ones after them. */
  public void onSent(int count) {
    answeredCount += count;
    while (!runs.isEmpty() && runs.getFirst().position <= answeredCount) {
      client.ensure(runs.getFirst().position == answeredCount, "no reply passes a local reply");
      Run due = removeFirst();
      if (due.late != null) {
        byte[] reply = due.late.get();
        due.bytes = requireNonNullElse(replacementOf(reply, reply.length), reply);
        due.length = due.bytes.length;
      }
      client.write(due.bytes, 0, due.length, due.count);
    }
    client.ensure(
        runs.isEmpty() || client.unansweredCount() > 0, "a local reply waits for a command");
  }

  /** The number of local replies that wait. */
  public int localCount() {
    return localCount;
  }

  public long localBytes() {
    return localBytes;
  }

  /** Drops the local replies, because the client has disconnected. */
  void clear() {
    while (!runs.isEmpty()) {
      removeFirst();
    }
  }

  private Run removeFirst() {
    Run first = runs.removeFirst();
    if (runs.isEmpty()) {
      runs = new ArrayDeque<>(0); // Its array may have grown.
    }
    localCount -= first.count;
    localBytes -= first.length;
    if (charged != null) {
      charged.release(first.length);
    }
    return first;
  }
}
