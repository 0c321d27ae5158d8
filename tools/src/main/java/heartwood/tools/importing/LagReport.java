package heartwood.tools.importing;

import heartwood.tools.console.Progress;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/** Reports how far the cluster is behind the source. Confined to one thread. */
final class LagReport {
  private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A day of samples. */
  private static final int MAX_SAMPLES = 86_400;

  private record Sample(long nanos, long offset) {}

  private final Settings settings;

  /** The offsets of the source that the cluster has not reached. */
  private final ArrayDeque<Sample> ahead = new ArrayDeque<>();

  private long sampledNanos = System.nanoTime() - SAMPLE_NANOS;
  private long reportedNanos = System.nanoTime();
  private boolean hasCaughtUp;

  LagReport(Settings settings) {
    this.settings = settings;
  }

  boolean isDue() {
    return System.nanoTime() - sampledNanos >= SAMPLE_NANOS;
  }

  /** Reports why there is no sample. The next one waits, since asking may take seconds. */
  void onUnknown(String cause) {
    sampledNanos = System.nanoTime() + REPORT_NANOS - SAMPLE_NANOS;
    settings.report("Lag: unknown, because %s", cause);
  }

  /** The offsets are sums over all shards. */
  void sample(long sourceOffset, long appliedOffset, long commandCount) {
    long now = System.nanoTime();
    sampledNanos = now;
    boolean hasSample = !ahead.isEmpty() || appliedOffset >= sourceOffset;
    if (ahead.size() < MAX_SAMPLES) {
      ahead.add(new Sample(now, sourceOffset));
    }
    while (!ahead.isEmpty() && ahead.getFirst().offset() <= appliedOffset) {
      ahead.removeFirst();
    }
    long seconds =
        ahead.isEmpty() ? 0 : TimeUnit.NANOSECONDS.toSeconds(now - ahead.getFirst().nanos());
    if (settings.follows() && !hasCaughtUp && hasSample && seconds == 0) {
      hasCaughtUp = true;
      settings.report(
          "Caught up, and following the source. To switch: stop its writers, press Ctrl-C, and"
              + " run this command again without --follow.");
    } else if (now - reportedNanos >= REPORT_NANOS) {
      reportedNanos = now;
      settings.report(
          "Lag: %s, %s. Applied %s.",
          Progress.bytesText(Math.max(0, sourceOffset - appliedOffset)),
          seconds == 0 ? "under 1 s" : seconds + " s",
          RdbLoad.count(commandCount, "command", "commands"));
    }
  }
}
