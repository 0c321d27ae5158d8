package heartwood.engine.history.writers;

import org.jspecify.annotations.Nullable;

/**
 * A row that may stand out, with the survey's summary of its writes. Confined to one thread.
 *
 * @param activity null if the row selects no writer
 * @param standsForItsGroups whether the writer did nothing usual, so that a new group that only it
 *     wrote needs no row of its own
 * @param narrowing finishes the selector. It reads the history, so it runs only for a counted row
 */
record Proposal(
    RowSelector selector,
    Run run,
    @Nullable Activity activity,
    boolean standsForItsGroups,
    Runnable narrowing) {
  Proposal(RowSelector selector, Activity activity, boolean standsForItsGroups) {
    this(selector, activity.run, activity, standsForItsGroups, () -> {});
  }
}
