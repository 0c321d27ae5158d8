package heartwood.tools.node;

import static heartwood.tools.node.HeapTrimmer.INTERVAL;
import static heartwood.tools.node.HeapTrimmer.MAX_FREE;
import static heartwood.tools.node.HeapTrimmer.MIN_FREE;
import static heartwood.tools.node.HeapTrimmer.TRIM_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.VMOption;
import com.sun.management.VMOption.Origin;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
  private final Map<String, Integer> flags = new HashMap<>(Map.of(MIN_FREE, 40, MAX_FREE, 70));
  private final HeapTrimmer trimmer =
      new HeapTrimmer(
          (name, value) -> {
            flags.put(name, value);
            assertThat(flags.get(MIN_FREE)).isBetween(0, flags.get(MAX_FREE)); // The JVM's rule.
          });

  @Test
  void anIdleNodeCollectsForAWhileAndAgainOnlyAfterItsHeapHasGrown() {
    assertThat(collectingSeconds(100, false, 300)).isZero();
    assertThat(collectingSeconds(100, true, 300)).isEqualTo(TRIM_SECONDS);

    collectingSeconds(1, false, 60);
    assertThat(collectingSeconds(100, true, 80)).isZero();
    assertThat(collectingSeconds(100, true, 200)).isEqualTo(TRIM_SECONDS);
  }

  @Test
  void workInterruptsTheCollectionsUntilTheNextRest() {
    collectingSeconds(3, true, 300);

    assertThat(collectingSeconds(1, false, 300)).isZero();
    assertThat(collectingSeconds(100, true, 300)).isEqualTo(TRIM_SECONDS);
  }

  @Test
  void shortRestsDoNotCollectForever() {
    int seconds = 0;
    for (int burst = 0; burst < 100; burst++) {
      seconds += collectingSeconds(5, true, 300) + collectingSeconds(1, false, 300);
    }

    assertThat(seconds).isEqualTo(5);
    assertThat(collectingSeconds(100, true, 300)).isEqualTo(TRIM_SECONDS);
  }

  @Test
  void aHeapThatGrowsAtTheEndOfTheCollectionsIsTrimmedAgain() {
    collectingSeconds(1, true, 300);
    collectingSeconds(TRIM_SECONDS - 1, true, 60);

    assertThat(collectingSeconds(100, true, 200)).isEqualTo(TRIM_SECONDS);
  }

  @Test
  void aSmallOrLargeBusyHeapKeepsALargerShareFree() {
    collectingSeconds(1, false, 2000);
    assertThat(flags).containsEntry(MAX_FREE, 45);
    assertThat(flags.get(MIN_FREE))
        .as("well above the share that starts a marking")
        .isGreaterThan(35);
    collectingSeconds(1, false, 300);
    assertThat(flags).containsEntry(MAX_FREE, 30);

    collectingSeconds(1, false, 40);
    assertThat(flags.get(MAX_FREE)).isBetween(50, 99);

    collectingSeconds(1, true, 40);
    assertThat(flags).containsEntry(MAX_FREE, 30);
  }

  @Test
  void theUsersFlagsAndOtherCollectorsAreLeftAlone() {
    assertThat(mayTrim(true, "UseG1GC")).isTrue();
    assertThat(mayTrim(false, "UseZGC")).isFalse();
    assertThat(mayTrim(true, MIN_FREE)).isFalse();
    assertThat(mayTrim(true, MAX_FREE)).isFalse();
    assertThat(mayTrim(true, INTERVAL)).isFalse();
    assertThat(mayTrim(true, "G1PeriodicGCInvokesConcurrent")).isFalse();
  }

  @Test
  void aBusyNodeKeepsMoreFreeSpaceBesideACopyOfVectors() {
    trimmer.tick(false, 150 << 20, 0, 0);
    assertThat(flags).containsEntry(MAX_FREE, 30);

    trimmer.tick(false, 150 << 20, 0, 80 << 20);
    assertThat(flags).containsEntry(MAX_FREE, 45);
  }

  @Test
  void aJvmWithoutHotSpotsFlagsIsLeftAlone() {
    assertThat(
            HeapTrimmer.mayTrim(
                name -> {
                  throw new UnsatisfiedLinkError(name);
                }))
        .isFalse();
  }

  private static boolean mayTrim(boolean isG1, String given) {
    return HeapTrimmer.mayTrim(
        name ->
            new VMOption(
                name, "" + isG1, true, name.equals(given) ? Origin.VM_CREATION : Origin.DEFAULT));
  }

  /** Ticks with a full heap, and counts the seconds in which periodic collections are on. */
  private int collectingSeconds(int seconds, boolean isIdle, long heapMb) {
    int count = 0;
    for (int i = 0; i < seconds; i++) {
      trimmer.tick(isIdle, heapMb << 20, 0, 0);
      count += Integer.signum(flags.getOrDefault(INTERVAL, 0));
    }
    return count;
  }
}
