package heartwood.server.replication;

import heartwood.engine.keyspace.limit.EntrySteps;

/**
 * The steps after which an entry cuts the log, and the leader's limits that follow from them. A
 * step is about one instruction of a script. Immutable.
 *
 * @param scale from 1 to 7; each has eight times the steps of the one before
 */
public record StepBudget(int scale) {
  /** About 17 million steps, which take a tenth of a second. Only tests use less. */
  public static final StepBudget DEFAULT = new StepBudget(7);

  /** The scale of a command without a cap. */
  public static final int UNCAPPED = 0;

  /** The scale of a cap with as many steps as its entry's budget. */
  public static final int BUDGET_CAP = 5;

  private static final int MAX_CAP = 15;

  /**
   * The steps that a command's scripts may take in an entry with this budget.
   *
   * @param cap a scale from 1 to 15, each with twice the steps of the one before; or {@link
   *     #UNCAPPED}
   */
  public static long capSteps(long budgetSteps, int cap) {
    return cap == UNCAPPED || budgetSteps == Long.MAX_VALUE
        ? EntrySteps.NO_CAP
        : (budgetSteps << cap) >> BUDGET_CAP;
  }

  /** The steps that a command's scripts may take under this budget and a cap. */
  public long capSteps(int cap) {
    return capSteps(stepsOf(scale), cap);
  }

  /**
   * The lowest cap above {@code earlierCap} that allows twice these steps; {@link #UNCAPPED} if
   * none does.
   */
  public int capAfter(int earlierCap, long steps) {
    for (int cap = earlierCap + 1; cap <= MAX_CAP; cap++) {
      if (capSteps(cap) / 2 >= steps) {
        return cap;
      }
    }
    return UNCAPPED;
  }

  static long stepsOf(int scale) {
    return 8L << (3 * scale);
  }

  /** The most estimated work that is admitted at once. It leaves a margin, so cuts are rare. */
  public long admittedSteps() {
    return stepsOf(scale) / 2;
  }

  /** A command with more steps is costly. By default that is about a millisecond. */
  public long costlySteps() {
    return stepsOf(scale) >> 7;
  }

  /** The estimate for a script that has not run yet. */
  public long newScriptSteps() {
    return stepsOf(scale) >> 11;
  }

  /** The estimate for a quick command, such as SET, and the lowest one for any other. */
  public long quickSteps() {
    return stepsOf(scale) >> 17;
  }
}
