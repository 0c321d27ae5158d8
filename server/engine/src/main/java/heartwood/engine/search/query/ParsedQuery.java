package heartwood.engine.search.query;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All that a query asks for.
 *
 * @param nearest the KNN clause, which chooses among the matches of the filter
 * @param distances the distances that each result has as fields, including that of the KNN clause
 * @param keys those of INKEYS, which alone can match; null for all
 */
public record ParsedQuery(
    Query filter, @Nullable Nearest nearest, List<Distance> distances, @Nullable Set<String> keys) {
  /** Keeps the documents that are nearest to the target. */
  public record Nearest(long count, VectorTarget target, String name) {}

  /** The name under which a result has its distance to the target. */
  public record Distance(String name, VectorTarget target) {}
}
