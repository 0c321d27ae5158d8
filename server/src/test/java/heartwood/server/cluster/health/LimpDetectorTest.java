package heartwood.server.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** What must not count as limping. The simulation's matrix has the cases that must. */
class LimpDetectorTest {
  private static final long SAMPLE_MILLIS = 100;
  private static final Vitals PROMPT = new Vitals(Problem.NONE, true, 0, 0, 0);
  private static final Vitals LATE = new Vitals(Problem.NONE, false, 0, 900, 0);

  private static final class SteppedWork implements NodeProgress {
    boolean isApplyOccupied;
    long cpuNanosPerSample;
    int samplesPerSlice;
    long samples;

    @Override
    public long appliedIndex() {
      return 0;
    }

    @Override
    public void onApplyThread(Runnable task) {
      if (!isApplyOccupied) {
        task.run();
      }
    }

    @Override
    public long applyCpuNanos() {
      return samples * cpuNanosPerSample;
    }

    @Override
    public long checkpointProgress() {
      return isThrottled() ? samples / samplesPerSlice : -1;
    }

    @Override
    public boolean isThrottled() {
      return samplesPerSlice > 0;
    }

    @Override
    public Problem loopProblem() {
      return Problem.LOOP;
    }
  }

  private final SteppedWork work = new SteppedWork();
  private final LimpDetector detector = new LimpDetector(work, SAMPLE_MILLIS);

  @Test
  void stallOfMostNodesCountsOnlyAfterTenSeconds() {
    work.isApplyOccupied = true;

    assertThat(after(100, PROMPT, LATE)).isEqualTo(Problem.NONE);
    assertThat(after(1, PROMPT, LATE)).isEqualTo(Problem.APPLY);
  }

  @Test
  void busyThreadOnAStarvedMachineGetsThirtySeconds() {
    work.isApplyOccupied = true;
    work.cpuNanosPerSample = 3_000_000;

    assertThat(after(300, PROMPT, PROMPT)).isEqualTo(Problem.NONE);
    assertThat(after(15, PROMPT, PROMPT)).isEqualTo(Problem.APPLY);
  }

  @Test
  void scriptThatKeepsAllNodesBusyForMinutesIsNoLimp() {
    work.isApplyOccupied = true;
    work.cpuNanosPerSample = 90_000_000;

    for (int i = 0; i < 6000; i++) {
      Vitals alike = detector.vitals();
      assertThat(after(1, alike, alike)).isEqualTo(Problem.NONE);
    }
  }

  @Test
  void checkpointIsComparedWithEarlierOnesOfThePeers() {
    work.samplesPerSlice = 8;
    after(100);
    Vitals alike = new Vitals(Problem.NONE, true, 0, 0, detector.vitals().usualSliceWaitMillis());

    assertThat(after(100, alike, alike)).isEqualTo(Problem.NONE);
    assertThat(after(8, PROMPT, PROMPT)).isEqualTo(Problem.STATE);
  }

  @Test
  void pausesOfTheProcessAreNoLimp() {
    for (int i = 0; i < 20; i++) {
      sampleAfter(8 * SAMPLE_MILLIS, PROMPT, PROMPT);
    }

    assertThat(detector.vitals().problem()).isEqualTo(Problem.NONE);
    assertThat(detector.vitals().isPrompt()).isFalse();
  }

  @Test
  void slowJournalCountsUntilItHasBeenPromptForFiveSeconds() {
    for (int i = 0; i < 30; i++) {
      detector.sample(
          SAMPLE_MILLIS, /* logWriteMillis= */ 2000, /* isInstalling= */ false, List.of(PROMPT));
    }

    assertThat(after(50, PROMPT)).isEqualTo(Problem.JOURNAL);
    assertThat(after(32, PROMPT)).isEqualTo(Problem.NONE);
    assertThat(detector.vitals().isPrompt()).isTrue();
  }

  private Problem after(int samples, Vitals... peers) {
    for (int i = 0; i < samples; i++) {
      work.samples++;
      sampleAfter(SAMPLE_MILLIS, peers);
    }
    return detector.vitals().problem();
  }

  private void sampleAfter(long elapsedMillis, Vitals... peers) {
    detector.sample(
        elapsedMillis, /* logWriteMillis= */ 0, /* isInstalling= */ false, List.of(peers));
  }
}
