package heartwood.engine.history;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;

/** A type whose value is plain bytes. REWIND merges them apart from the key's expiry. */
public interface BytesType extends ScalarType {
  /** Replaces the value of a key that has this type. */
  void put(Keyspace keyspace, KeyEntry entry, byte[] bytes);
}
