package heartwood.server.dispatch.client;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the promise of an {@linkplain RetriedErrors error that libraries retry}: no write of its
 * pipeline has run, and none will. Confined to the client's event loop.
 *
 * <p>A client does not say where its pipelines end. So a pipeline lasts until the client's input
 * has drained and all its commands are answered. Every reply passes here:
 *
 * <ul>
 *   <li>If another write of the pipeline has run or may run, such an error becomes UNCERTAIN.
 *   <li>Otherwise it goes out, and later writes get the same error until the input has drained.
 * </ul>
 *
 * <p>A <i>position</i> counts the commands that have entered a lane. A write is any command with
 * {@linkplain CommandSpec#hasEffects effects}.
 */
public final class Pipeline {
  /** Replies, and the offset at which each ends. */
  public record Replies(byte[] bytes, int[] ends) {}

  private static final long NO_WRITE = Long.MAX_VALUE;

  /**
   * After refusing writes for this long, the node closes the connection. The input of a busy shared
   * connection may never drain.
   */
  private static final long MAX_REFUSING_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final InFlightCommands inFlight;

  /** Invariant: each write of the pipeline that has run or may run is between these positions. */
  private long firstWrite = NO_WRITE;

  private long lastWrite;

  /** The position of the last script. An error up to there may be the script's own. */
  private long lastScript;

  /** Null unless writes are refused. Invariant: the pipeline then has no write that may run. */
  private @Nullable Refusal refusal;

  private static final class Refusal {
    final String error;

    /**
     * The client has received the error once the commands up to this {@link
     * InFlightCommands#takenMark} are answered.
     */
    final long takenMark;

    /** When a write was first refused although a leader was known; null until then. */
    @Nullable Long sinceNanos;

    Refusal(String error, long takenMark) {
      this.error = error;
      this.takenMark = takenMark;
    }
  }

  Pipeline(InFlightCommands inFlight) {
    this.inFlight = inFlight;
  }

  // ---- Commands ----

  /** New input arrives, and all earlier input has drained. Returns whether a pipeline begins. */
  public boolean onInputAfterDrain() {
    if (refusal != null && !inFlight.hasReturned() && inFlight.isAnsweredUpTo(refusal.takenMark)) {
      refusal = null;
    }
    boolean begins = inFlight.unansweredCount() == 0;
    if (begins) {
      firstWrite = NO_WRITE;
    }
    return begins;
  }

  /** The error for the next write; null if that may run. */
  public @Nullable String refusal() {
    return refusal == null ? null : refusal.error;
  }

  /**
   * Whether writes have been refused for {@link #MAX_REFUSING_NANOS}. The first call starts that
   * time, so call it only for a write that could have run.
   */
  public boolean hasRefusedForTooLong(long nowNanos) {
    if (refusal == null) {
      return false;
    } else if (refusal.sinceNanos == null) {
      refusal.sinceNanos = nowNanos;
    }
    return nowNanos - refusal.sinceNanos >= MAX_REFUSING_NANOS;
  }

  /** A command has just entered its lane. */
  public void onSent(CommandSpec spec) {
    long position = inFlight.enteredCount();
    if (spec.hasEffects()) {
      firstWrite = Math.min(firstWrite, position);
      lastWrite = position;
    }
    if (spec.has(CommandTrait.RUNS_SCRIPT)) {
      lastScript = position;
    }
  }

  /** All commands in flight have come back, and were not executed. */
  void onReturned() {
    if (firstWrite >= nextPosition()) {
      firstWrite = NO_WRITE;
    }
  }

  /**
   * Records that a command may have run although it is among the returned ones: a lost message, or
   * a command after an unsent one. It counts as such a write.
   */
  public void onMayHaveRun() {
    firstWrite = 0;
  }

  /** The position of the command that is answered next. */
  private long nextPosition() {
    return inFlight.enteredCount() - inFlight.count() + 1;
  }

  // ---- Replies ----

  /** Checks a reply that the event loop has made. Returns its replacement, or null if it stays. */
  byte @Nullable [] checkLocal(byte[] reply, int length) {
    String error = RetriedErrors.textOf(reply, 0, length);
    if (error == null) {
      return null;
    } else if (firstWrite != NO_WRITE) {
      return RetriedErrors.asUncertain(error);
    }
    refuseWrites(error);
    return null;
  }

  /**
   * Checks the replies to the next commands in flight. Returns their replacements, or null if all
   * stay.
   *
   * @param ends the offset at which each reply ends
   * @param from the first reply to check
   * @param to the reply after the last one to check
   */
  public @Nullable Replies check(byte[] bytes, int[] ends, int from, int to) {
    int first = from;
    while (first < to && errorAt(bytes, ends, from, first) == null) {
      first++;
    }
    String error = first < to ? errorAt(bytes, ends, from, first) : null;
    if (error == null) {
      return null;
    }
    int end = first + 1;
    while (end < to && errorAt(bytes, ends, from, end) != null) {
      end++;
    }
    long offset = nextPosition() - from;
    boolean areAllWritesRefused = firstWrite >= offset + first && lastWrite < offset + end;
    if (firstWrite != NO_WRITE && !areAllWritesRefused) {
      return withUncertainErrors(bytes, ends, from, to);
    }
    firstWrite = NO_WRITE;
    refuseWrites(error);
    return null;
  }

  /** The text of a reply, if it is a node's error that libraries retry. */
  private @Nullable String errorAt(byte[] bytes, int[] ends, int from, int i) {
    String text = RetriedErrors.textOf(bytes, i == 0 ? 0 : ends[i - 1], ends[i]);
    return text != null && (nextPosition() + i - from > lastScript || RetriedErrors.isOfNode(text))
        ? text
        : null;
  }

  private Replies withUncertainErrors(byte[] bytes, int[] ends, int from, int to) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int[] newEnds = new int[to - from];
    for (int i = from; i < to; i++) {
      String error = errorAt(bytes, ends, from, i);
      int start = i == 0 ? 0 : ends[i - 1];
      if (error == null) {
        out.write(bytes, start, ends[i] - start);
      } else {
        out.writeBytes(RetriedErrors.asUncertain(error));
      }
      newEnds[i - from] = out.size();
    }
    return new Replies(out.toByteArray(), newEnds);
  }

  private void refuseWrites(String error) {
    if (refusal == null) {
      refusal = new Refusal(error, inFlight.takenMark());
    }
  }
}
