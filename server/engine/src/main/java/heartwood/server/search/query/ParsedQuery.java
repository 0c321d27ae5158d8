package heartwood.server.search.query;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that the text of a query asks for.
 *
 * @param nearest the KNN clause, which chooses among the matches of the filter
 * @param distances the distances that each result has as fields, including that of the KNN clause
 */
public record ParsedQuery(Query filter, @Nullable Nearest nearest, List<Distance> distances) {
  /** Keeps the documents that are nearest to the target. */
  public record Nearest(long count, VectorTarget target, String name) {}

  /** The name under which a result has its distance to the target. */
  public record Distance(String name, VectorTarget target) {}
}
