package heartwood.storage.history;

import java.util.List;

/**
 * Chooses the runs to merge: neighbours of the same level. So the runs' ranges of deaths never
 * overlap, and each version is rewritten only once per level. Stateless.
 *
 * <pre>
 *   level   2    1 1 1   0 0 0 0 0 0 0 0         eight runs of a level become one of the next,
 *           oldest                 youngest      unless that run would be too large to expire soon
 * </pre>
 */
final class RunPolicy {
  static final int FAN_IN = 8;

  /** The size limit of a merged run: at most this, or a sixteenth of all runs if that is more. */
  private static final long USUAL_LIMIT_BYTES = 256L << 20;

  private static final int LARGEST_SHARE = 16;

  /** With this many runs or more, runs are merged regardless of their size. */
  static final int CROWDED = RunTables.SLOTS - 2 * FAN_IN;

  private RunPolicy() {}

  /**
   * The neighbouring runs to merge; empty if there is no need.
   *
   * @param wantedBytes a lower limit than the usual one, for a small history
   */
  static List<Run> choose(RunList list, long wantedBytes) {
    List<Run> runs = list.runs();
    long limit =
        Math.max(Math.min(USUAL_LIMIT_BYTES, wantedBytes), list.byteCount() / LARGEST_SHARE);
    int best = -1;
    long bestBytes = Long.MAX_VALUE;
    boolean isCrowded = runs.size() >= CROWDED;
    for (int i = 0; i + FAN_IN <= runs.size(); i++) {
      List<Run> window = runs.subList(i, i + FAN_IN);
      long bytes = window.stream().mapToLong(Run::byteCount).sum();
      int level = window.get(0).level();
      boolean isOneLevel = window.stream().allMatch(run -> run.level() == level);
      if (bytes < bestBytes && (isCrowded || (isOneLevel && bytes <= limit))) {
        best = i;
        bestBytes = bytes;
      }
    }
    return best < 0 ? List.of() : List.copyOf(runs.subList(best, best + FAN_IN));
  }
}
