package heartwood.storage.version;

import heartwood.storage.RowKinds;
import heartwood.storage.history.FloorSource;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the floor rows of the tables or of an overlay, in key order. A floor is the oldest readable
 * revision of the rows with a prefix. It is urgent if older versions must leave the disk soon.
 * Confined to one thread.
 */
final class FloorWalk implements FloorSource.Walk {
  /** After this many steps from floor to floor, a search is cheaper. */
  private static final int STEPS = 8;

  private final RowSource rows;
  private final RowKinds kinds;

  /** The prefix of the last floor at or before the key; empty before the first floor. */
  private byte[] beginning = {};

  private long floor;

  /** The prefix of the first floor after the key. The cursor is on it. */
  private byte[] next = {};

  private boolean hasNext;

  FloorWalk(RowSource rows, RowKinds kinds) {
    this.kinds = kinds;
    this.rows = rows;
    stand(rows.seek(new byte[] {kinds.floors()}));
  }

  private void stand(boolean isOnRow) {
    hasNext = isOnRow && rows.key().get(rows.key().position()) == kinds.floors();
    if (hasNext) {
      next = new byte[rows.key().remaining() - 1];
      rows.key().get(rows.key().position() + 1, next);
    }
  }

  @Override
  public boolean covers(byte[] key, long died) {
    for (int steps = 0; hasNext && Arrays.compareUnsigned(next, key) <= 0; steps++) {
      if (steps == STEPS) {
        search(key);
      }
      beginning = next;
      floor = rows.isDeletion() ? 0 : kinds.floorOf(rows.value());
      stand(rows.next());
    }
    return died <= floor && begins(key, beginning);
  }

  /** See {@link heartwood.storage.history.UrgentFloors}. It must be the only call of this walk. */
  Map.@Nullable Entry<byte[], Long> urgentAtOrAfter(byte[] key) {
    if (hasNext && Arrays.compareUnsigned(next, key) <= 0) {
      search(key);
      if (!begins(key, next)) {
        stand(rows.next());
      }
    }
    return hasNext ? Map.entry(next, kinds.urgentFloorOf(rows.value())) : null;
  }

  /** Whether any floor is urgent. It must be the only call of this walk. */
  boolean hasUrgent() {
    while (hasNext && kinds.urgentFloorOf(rows.value()) == 0) {
      stand(rows.next());
    }
    return hasNext;
  }

  private static boolean begins(byte[] key, byte[] prefix) {
    return prefix.length > 0
        && key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  /** Moves to the last floor at or before a key. There must be one. */
  private void search(byte[] key) {
    byte[] after = new byte[key.length + 2];
    after[0] = kinds.floors();
    System.arraycopy(key, 0, after, 1, key.length);
    stand(rows.seekBefore(after));
  }

  @Override
  public void close() {
    rows.close();
  }
}
