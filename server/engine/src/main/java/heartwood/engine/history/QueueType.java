package heartwood.engine.history;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueOperations;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;

/**
 * A type whose values are sequences, as lists are. REQUEUE can put a deleted value's elements back
 * beside newer ones: see {@code QueueMerge}.
 */
public interface QueueType extends ValueOperations {
  /**
   * Visits the elements from an index on, while the visitor returns true. Each is valid during its
   * call.
   */
  void forEachFrom(Keyspace keyspace, KeyEntry entry, long index, Predicate<ByteBuffer> visitor);

  /**
   * Adds elements at one end, one after the other. The entry may be that of an absent key, or a
   * copy that an undo is still building.
   */
  void push(Keyspace keyspace, KeyEntry entry, boolean isLeft, List<ByteBuffer> elements);

  /** Removes elements at an end. */
  void drop(Keyspace keyspace, KeyEntry entry, boolean isLeft, long count);
}
