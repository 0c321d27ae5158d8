package heartwood.server.cluster.health;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Samples the age of this node's work, and compares it with the other voters'. Confined to the raft
 * loop.
 *
 * <p>Ages count samples, so a pause of the whole process makes no work older. An apply thread that
 * uses the CPU is busy and not blocked: a leader's reads would be as heavy on the next leader.
 */
final class LimpDetector {
  /** A node is well again after this many prompt samples in a row. */
  private static final int RECOVERY_SAMPLES = 50;

  /** The raft loop has stalled if it misses this many samples at once. */
  private static final int STALL_SAMPLES = 4;

  private final NodeProgress work;
  private final long sampleMillis;
  private final DelayWindow journal = new DelayWindow();
  private final DelayWindow state = new DelayWindow();
  private final DelayWindow apply = new DelayWindow();
  private final DelayWindow loop = new DelayWindow();

  /** In the order of blame: applying waits for checkpoints, and those wait for the log. */
  private final Map<Problem, DelayWindow> stages =
      new EnumMap<>(
          Map.of(
              Problem.JOURNAL, journal,
              Problem.STATE, state,
              Problem.APPLY, apply));

  /** Whether an empty task waits for the apply thread. Its age is that of the thread's queue. */
  private volatile boolean isProbing;

  private long applyCpuNanos;
  private long checkpointProgress = -1;
  private double usualSliceAge;
  private Problem problem = Problem.NONE;
  private int promptSamples;

  LimpDetector(NodeProgress work, long sampleMillis) {
    this.work = work;
    this.sampleMillis = sampleMillis;
  }

  /**
   * @param elapsedMillis the time since the last sample
   * @param logWriteMillis the age of the running write to the log
   * @param isInstalling whether a snapshot may occupy the apply thread
   * @param peers the recent reports of the other fit voters
   */
  void sample(long elapsedMillis, long logWriteMillis, boolean isInstalling, List<Vitals> peers) {
    boolean isThrottled = work.isThrottled();
    journal.add(logWriteMillis / sampleMillis, true);
    sampleState(isThrottled);
    sampleApply(isThrottled, isInstalling);
    // A stall of the loop only ends promptness. It usually means a busy CPU, and the election
    // timeout replaces a leader that stalls for too long.
    boolean hasStalled = elapsedMillis > (1 + STALL_SAMPLES) * sampleMillis;
    for (int i = 0; i < (hasStalled ? DelayWindow.TOLERATED + 1 : 1); i++) {
      loop.add(hasStalled);
    }
    judge(peers);
  }

  /** Whether the last sample found no unfinished work. */
  boolean isIdle() {
    return problem == Problem.NONE
        && journal.age() == 0
        && apply.age() == 0
        && checkpointProgress < 0;
  }

  private void sampleState(boolean isThrottled) {
    long progress = work.checkpointProgress();
    state.add(progress >= 0 && progress == checkpointProgress ? state.age() + 1 : 0, isThrottled);
    checkpointProgress = progress;
    if (problem != Problem.NONE) {
      usualSliceAge = 0;
    } else if (isThrottled) {
      usualSliceAge += (state.age() - usualSliceAge) / 16;
    }
  }

  private void sampleApply(boolean isThrottled, boolean isInstalling) {
    long cpuNanos = work.applyCpuNanos();
    boolean isBusy = cpuNanos - applyCpuNanos > sampleMillis * 1_000_000 / 100;
    applyCpuNanos = cpuNanos;
    boolean isWaiting = isProbing;
    apply.add(isWaiting && !isInstalling ? apply.age() + 1 : 0, !isBusy && !isThrottled);
    if (!isWaiting) {
      isProbing = true;
      work.onApplyThread(() -> isProbing = false);
    }
  }

  private void judge(List<Vitals> peers) {
    for (Map.Entry<Problem, DelayWindow> each : stages.entrySet()) {
      DelayWindow stage = each.getValue();
      if (stage.isHung() || (stage.isSlow() && areMostFaster(peers, stage))) {
        problem = each.getKey();
        promptSamples = 0;
        return;
      }
      if (each.getKey() == problem && !stage.isPrompt()) {
        promptSamples = 0;
        return;
      }
    }
    if (problem != Problem.NONE && ++promptSamples >= RECOVERY_SAMPLES) {
      problem = Problem.NONE;
    }
  }

  private boolean areMostFaster(List<Vitals> peers, DelayWindow stage) {
    return 2 * peers.stream().filter(peer -> isFaster(peer, stage)).count() > peers.size();
  }

  /** Members checkpoint at different times, so a slice is compared with the peer's usual ones. */
  private boolean isFaster(Vitals peer, DelayWindow stage) {
    long ageMillis = stage.age() * sampleMillis;
    return peer.isPrompt()
        && (stage != state || ageMillis >= 4 * peer.usualSliceWaitMillis())
        && (stage != apply || ageMillis >= 2 * peer.waitMillis());
  }

  /** The result of the last sample. */
  Vitals vitals() {
    // A checkpoint that delays nothing takes long rests.
    long sliceAge = state.isPrompt() ? 0 : state.age();
    return new Vitals(
        problem,
        journal.isPrompt() && state.isPrompt() && apply.isPrompt() && loop.isPrompt(),
        work.appliedIndex(),
        Math.max(journal.age(), Math.max(sliceAge, apply.age())) * sampleMillis,
        (long) (usualSliceAge * sampleMillis));
  }
}
