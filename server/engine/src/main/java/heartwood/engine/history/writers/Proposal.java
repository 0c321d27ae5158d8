package heartwood.engine.history.writers;

import org.jspecify.annotations.Nullable;

/**
 * A candidate for a row of unusual writes in TIMELINE WRITERS. Confined to one thread.
 *
 * @param writes the number and the time of its writes, as the survey has counted them
 * @param activity what its writer did; null if the row selects by command and pattern alone
 * @param standsForItsGroups whether the writer did nothing usual. A new combination of command and
 *     pattern then needs no row of its own if this writer made 90 % of its writes
 * @param narrowing finishes the selector. It reads the history, so it runs only if the candidate is
 *     among the largest
 */
record Proposal(
    RowSelector selector,
    WriteSeries writes,
    @Nullable Activity activity,
    boolean standsForItsGroups,
    Runnable narrowing) {
  Proposal(RowSelector selector, Activity activity, boolean standsForItsGroups) {
    this(selector, activity.writes, activity, standsForItsGroups, () -> {});
  }
}
