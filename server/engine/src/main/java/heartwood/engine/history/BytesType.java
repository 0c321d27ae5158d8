package heartwood.engine.history;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;

/** A type whose value is plain bytes. REWIND treats them and the key's expiry as two parts. */
public interface BytesType extends ScalarType {
  /** Replaces the value of a key that has this type. */
  void put(Keyspace keyspace, KeyEntry entry, byte[] bytes);
}
