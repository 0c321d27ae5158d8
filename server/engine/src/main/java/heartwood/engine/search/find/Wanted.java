package heartwood.engine.search.find;

import heartwood.engine.search.schema.Field;
import org.jspecify.annotations.Nullable;

/**
 * The matches that a caller needs. It may get others too. Immutable.
 *
 * @param count how many of the first matches
 * @param field whose values order the matches; null for the order of document numbers
 * @param hasTies whether it also needs all matches that have the same value as the last one
 */
public record Wanted(long count, @Nullable Field field, boolean isDescending, boolean hasTies) {
  public static final Wanted ALL = first(Long.MAX_VALUE);

  public static Wanted first(long count) {
    return new Wanted(count, null, false, false);
  }
}
