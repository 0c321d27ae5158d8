package heartwood.server.replication;

/**
 * The fields at the start of every entry: see {@link EntryFormat}. Immutable.
 *
 * @param version the cluster version by which the entry is applied
 * @param stampMillis the leader's clock, in milliseconds since 1970
 * @param seed the source of the random numbers of the entry's commands
 */
public record EntryHeader(int flags, int version, long stampMillis, long seed) {
  /** Whether expired keys are deleted after the entry's commands. */
  public boolean isSweep() {
    return (flags & EntryFormat.SWEEP) != 0;
  }

  /** Whether the entry ends a cut, so that commands run again: see {@code EntrySteps}. */
  public boolean resumes() {
    return (flags & EntryFormat.RESUME) != 0;
  }

  /** The steps after which the entry cuts the log; {@code Long.MAX_VALUE} if it has no budget. */
  public long budgetSteps() {
    int scale = flags >> EntryFormat.STEP_BUDGET_SHIFT;
    return scale == 0 ? Long.MAX_VALUE : StepBudget.stepsOf(scale);
  }
}
