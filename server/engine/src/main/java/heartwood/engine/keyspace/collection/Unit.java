package heartwood.engine.keyspace.collection;

import heartwood.engine.keyspace.KeyEntry;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of a value that a merge restores or leaves as a whole, such as a field. Immutable.
 *
 * @param kind what a report of conflicts calls it
 * @param content equal content means that the unit has not changed
 * @param expiry the unit's own, or {@link KeyEntry#NO_EXPIRY}
 */
public record Unit(String kind, byte[] name, List<ByteBuffer> content, long expiry) {
  /** Compares two values of one unit. Null means that it is absent. */
  public static boolean isSame(@Nullable Unit left, @Nullable Unit right) {
    return (left == null || right == null)
        ? left == null && right == null
        : left.expiry == right.expiry && left.content.equals(right.content);
  }
}
