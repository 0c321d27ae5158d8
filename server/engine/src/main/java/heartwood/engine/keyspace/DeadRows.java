package heartwood.engine.keyspace;

import heartwood.storage.Hole;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * The rows that wait in the {@link GarbageQueue} of a state that no store can open. A copy without
 * history need not write them. {@link KeyspaceRepair} removes any that this misses. Confined to one
 * thread.
 */
public final class DeadRows {
  private final Set<Integer> namespaces = new HashSet<>();
  private final LostRows ranges = new LostRows();

  /** In ascending order. */
  private final long[] objectIds;

  /**
   * @param rows visits the raw keys and values of the state. Called once or twice
   */
  public DeadRows(Consumer<BiConsumer<byte[], ByteBuffer>> rows) {
    LongStream.Builder objects = LongStream.builder();
    rows.accept(
        (rawKey, value) -> {
          ByteBuffer key = ByteBuffer.wrap(rawKey);
          if (rawKey[0] == KeyLayout.UNLINKED) {
            UnlinkedRanges.Range range = UnlinkedRanges.decode(key.getLong(1), rawKey, value);
            ranges.add(new Hole(range.from(), range.to()));
          } else if (rawKey[0] == KeyLayout.DEAD && rawKey[9] == KeyLayout.DEAD_OBJECT) {
            objects.add(key.getLong(10));
          } else if (rawKey[0] == KeyLayout.DEAD && rawKey[9] == KeyLayout.DEAD_NAMESPACE) {
            namespaces.add((int) key.getLong(10));
          }
        });
    if (!namespaces.isEmpty()) {
      rows.accept(
          (rawKey, value) -> {
            if (rawKey[0] == KeyLayout.DIRECTORY
                && includes(rawKey)
                && MetadataRow.objectIdOf(value) != KeyEntry.NO_OBJECT) {
              objects.add(MetadataRow.objectIdOf(value));
            }
          });
    }
    objectIds = objects.build().sorted().toArray();
  }

  /** The queue's own rows count too, except those that the repair reads or keeps. */
  public boolean includes(byte[] rawKey) {
    ByteBuffer key = ByteBuffer.wrap(rawKey);
    return switch (rawKey[0]) {
      case KeyLayout.DIRECTORY, KeyLayout.EXPIRY, KeyLayout.FIELDS ->
          namespaces.contains(key.getInt(1));
      case KeyLayout.ELEMENT ->
          Arrays.binarySearch(objectIds, key.getLong(1)) >= 0 || ranges.covers(rawKey);
      case KeyLayout.DEAD ->
          rawKey[9] != KeyLayout.DEAD_NAMESPACE && rawKey[9] != KeyLayout.DEAD_RANGES;
      case KeyLayout.COUNTER -> rawKey[1] == KeyLayout.COUNTER_GARBAGE_ITEM;
      default -> false;
    };
  }
}
