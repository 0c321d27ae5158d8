package heartwood.engine.history.writers;

import heartwood.engine.history.rewind.WriteSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Joins the writers that belong together, as far as one undo can select them. Stateless. */
final class Clusters {
  /** A writer is compared only with the clusters that have begun last. */
  private static final int MAX_COMPARED = 64;

  private Clusters() {}

  /**
   * @param writers in the order of their first writes
   * @param belongTogether compares a writer with the last one of a cluster. So a cluster can grow
   *     step by step, as in a rolling deploy
   */
  static List<List<Activity>> of(
      List<Activity> writers, BiPredicate<Activity, Activity> belongTogether) {
    List<List<Activity>> clusters = new ArrayList<>();
    for (Activity writer : writers) {
      List<Activity> home = null;
      int oldest = Math.max(0, clusters.size() - MAX_COMPARED);
      for (int i = clusters.size() - 1; i >= oldest && home == null; i--) {
        List<Activity> cluster = clusters.get(i);
        Activity last = cluster.get(cluster.size() - 1);
        if (cluster.size() < WriteSelector.MAX_VALUES
            && last.database == writer.database
            && belongTogether.test(last, writer)) {
          home = cluster;
        }
      }
      if (home == null) {
        home = new ArrayList<>();
        clusters.add(home);
      }
      home.add(writer);
    }
    return clusters;
  }
}
