package heartwood.server.replication;

/**
 * The steps after which an entry cuts the log, and the leader's limits that follow from them. A
 * step is about one instruction of a script. Immutable.
 *
 * @param scale from 1 to 7; each has eight times the steps of the one before
 */
public record StepBudget(int scale) {
  /** About 17 million steps, which take a tenth of a second. Only tests use less. */
  public static final StepBudget DEFAULT = new StepBudget(7);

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
