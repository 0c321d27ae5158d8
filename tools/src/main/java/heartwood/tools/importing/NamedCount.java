package heartwood.tools.importing;

import java.util.List;
import java.util.stream.Stream;

/**
 * Counts items for a report, and names the first ones. Immutable.
 *
 * @param names without duplicates
 */
record NamedCount(long count, List<String> names) {
  static final NamedCount NONE = new NamedCount(0, List.of());

  private static final int MAX_NAMES = 20;

  NamedCount plus(String name) {
    boolean isListed = names.size() < MAX_NAMES && !names.contains(name);
    return new NamedCount(
        count + 1, isListed ? Stream.concat(names.stream(), Stream.of(name)).toList() : names);
  }

  /** The names, each on a new line. */
  String lines() {
    boolean hasMore = names.size() == MAX_NAMES && count > MAX_NAMES;
    return "\n  " + String.join("\n  ", names) + (hasMore ? "\n  …" : "");
  }
}
