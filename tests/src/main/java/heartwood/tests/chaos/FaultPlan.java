package heartwood.tests.chaos;

import heartwood.raft.core.SplitMix64;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The sequence of faults of a run, decided only by a seed or a list. A fault aimed at the leader
 * hits whichever node leads when the fault begins. Immutable.
 */
record FaultPlan(List<Fault> faults) {
  private static final int MIN_HOLD_MILLIS = 400;
  private static final int MAX_HOLD_MILLIS = 5_000;
  private static final int MIN_REST_MILLIS = 800;
  private static final int MAX_REST_MILLIS = 2_500;

  /**
   * The factor by which disk faults last longer. A node only notices a full disk after it has used
   * up the spare room in its files.
   */
  private static final int DISK_SLOWNESS = 4;

  /**
   * A planned fault.
   *
   * @param holdMillis how long it lasts
   * @param restMillis the time between its end and the next fault
   * @param pick chooses a node, if the form leaves a choice
   */
  record Fault(FaultForm form, int holdMillis, int restMillis, int pick) {
    /**
     * A fault that waits for progress instead of time, so the speed of the machine does not matter.
     */
    static Fault paced(FaultForm form, int pick) {
      if (form.kind() != FaultKind.KILL
          && form != FaultForm.PAUSE_LEADER
          && form != FaultForm.TRANSFER) {
        throw new IllegalArgumentException(form + " needs the timed plan of a ChaosRun");
      }
      return new Fault(form, 0, 0, pick);
    }

    boolean isPaced() {
      return holdMillis == 0;
    }
  }

  FaultPlan {
    faults = List.copyOf(faults);
  }

  /**
   * Draws faults that last at least the given total time. Every kind occurs once before any kind
   * repeats.
   */
  static FaultPlan draw(long seed, Collection<FaultKind> kinds, long forMillis) {
    SplitMix64 random = new SplitMix64(seed);
    List<Fault> faults = new ArrayList<>();
    List<FaultKind> turns = new ArrayList<>();
    int maxHoldMillis =
        (int) Math.max(MIN_HOLD_MILLIS + 1, Math.min(MAX_HOLD_MILLIS, forMillis / 5));
    int maxRestMillis =
        (int) Math.max(MIN_REST_MILLIS + 1, Math.min(MAX_REST_MILLIS, forMillis / 8));
    for (long millis = 0; millis < forMillis && !kinds.isEmpty(); ) {
      if (turns.isEmpty()) {
        turns.addAll(kinds);
        Collections.sort(turns);
        Collections.shuffle(turns, new Random(random.nextLong()));
      }
      FaultForm form = drawForm(random, turns.remove(0));
      int holdMillis = between(random, MIN_HOLD_MILLIS, maxHoldMillis);
      Fault fault =
          new Fault(
              form,
              form.kind() == FaultKind.DISK ? holdMillis * DISK_SLOWNESS : holdMillis,
              between(random, MIN_REST_MILLIS, maxRestMillis),
              random.nextInt(1 << 16));
      faults.add(fault);
      millis += fault.holdMillis + fault.restMillis;
    }
    return new FaultPlan(faults);
  }

  static FaultPlan paced(List<FaultForm> forms, int rounds) {
    return new FaultPlan(
        IntStream.range(0, forms.size() * rounds)
            .mapToObj(turn -> Fault.paced(forms.get(turn % forms.size()), turn))
            .toList());
  }

  private static FaultForm drawForm(SplitMix64 random, FaultKind kind) {
    List<FaultForm> forms = FaultForm.of(kind);
    int left = random.nextInt(forms.stream().mapToInt(FaultForm::weight).sum());
    for (FaultForm form : forms) {
      left -= form.weight();
      if (left < 0) {
        return form;
      }
    }
    throw new AssertionError(kind);
  }

  private static int between(SplitMix64 random, int low, int high) {
    return low + random.nextInt(high - low + 1);
  }
}
