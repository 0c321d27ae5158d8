package heartwood.engine.keyspace;

import heartwood.storage.Hole;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The ranges in which a damaged state may lack rows. Confined to one thread. */
public final class LostRows {
  private final TreeMap<byte[], Hole> holes = new TreeMap<>(Arrays::compareUnsigned);

  /** Changes the rows of a state directly, without a revision. Reads do not see the changes. */
  public interface Editor {
    /**
     * @param value null deletes the row
     */
    void write(byte[] rawKey, byte @Nullable [] value);
  }

  /** The hole must be one row, or overlap no other. */
  public void add(Hole hole) {
    if (!hole.isOneRow() || !covers(hole.from())) {
      holes.put(hole.from(), hole);
    }
  }

  public boolean isEmpty() {
    return holes.isEmpty();
  }

  /** Whether the row with this raw key may be lost. */
  public boolean covers(byte[] rawKey) {
    return endsAfter(holes.floorEntry(rawKey), rawKey);
  }

  /** Whether a row with this prefix may be lost. */
  public boolean mayInclude(byte... prefix) {
    return endsAfter(holes.lowerEntry(KeyLayout.after(prefix)), prefix);
  }

  private static boolean endsAfter(Map.@Nullable Entry<byte[], Hole> hole, byte[] key) {
    return hole != null && Arrays.compareUnsigned(hole.getValue().to(), key) > 0;
  }

  /** The raw keys of the rows that are known to be lost. */
  List<byte[]> knownRows() {
    return holes.values().stream().filter(Hole::isOneRow).map(Hole::from).toList();
  }
}
