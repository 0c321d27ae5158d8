package heartwood.engine.history.writers;

import heartwood.engine.history.rewind.WriteSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Sorts writers into cohorts: sets that belong together, such as the hosts of one deploy. A cohort
 * has one database, and no more members than one undo can select. Stateless.
 */
final class Cohorts {
  /** A writer is compared only with this many of the newest cohorts. */
  private static final int MAX_COMPARED = 64;

  private Cohorts() {}

  /**
   * @param writers in the order of their first writes
   * @param belongTogether compares a writer with the last one of a cohort. So a cohort can grow
   *     step by step, as in a rolling deploy
   */
  static List<List<Activity>> of(
      List<Activity> writers, BiPredicate<Activity, Activity> belongTogether) {
    List<List<Activity>> cohorts = new ArrayList<>();
    for (Activity writer : writers) {
      List<Activity> home = null;
      int oldest = Math.max(0, cohorts.size() - MAX_COMPARED);
      for (int i = cohorts.size() - 1; i >= oldest && home == null; i--) {
        List<Activity> cohort = cohorts.get(i);
        Activity last = cohort.get(cohort.size() - 1);
        if (cohort.size() < WriteSelector.MAX_VALUES
            && last.database == writer.database
            && belongTogether.test(last, writer)) {
          home = cohort;
        }
      }
      if (home == null) {
        home = new ArrayList<>();
        cohorts.add(home);
      }
      home.add(writer);
    }
    return cohorts;
  }
}
