package heartwood.engine.history;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;

/** A type whose values are sequences, which an undo can join: see {@code QueueMerge}. */
public interface QueueType extends KeyType {
  /**
   * Visits the elements from an index on, while the visitor returns true. Each is valid during its
   * call.
   */
  void forEachFrom(Keyspace keyspace, KeyEntry entry, long index, Predicate<ByteBuffer> visitor);

  /** Adds elements at an end, one after the other. The entry may be absent, or a draft. */
  void push(Keyspace keyspace, KeyEntry entry, boolean isLeft, List<ByteBuffer> elements);

  /** Removes elements at an end. */
  void drop(Keyspace keyspace, KeyEntry entry, boolean isLeft, long count);
}
