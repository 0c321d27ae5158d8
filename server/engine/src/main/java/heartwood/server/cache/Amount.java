package heartwood.server.cache;

import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.MetadataRow;
import heartwood.server.keyspace.settings.CacheSettings;
import java.nio.ByteBuffer;

/** The size of some cache keys, or a change of it. Confined to the apply thread. */
final class Amount {
  long bytes;
  long keys;
  long expiringKeys;

  /** Adds a key, or with a sign of -1 removes it. Its bytes are added apart. */
  void addKey(ByteBuffer row, int sign) {
    keys += sign;
    expiringKeys += MetadataRow.expiryOf(row) == KeyEntry.NO_EXPIRY ? 0 : sign;
  }

  void add(Amount other) {
    bytes += other.bytes;
    keys += other.keys;
    expiringKeys += other.expiringKeys;
  }

  void clear() {
    bytes = 0;
    keys = 0;
    expiringKeys = 0;
  }

  long evictableKeys(CacheSettings settings) {
    return settings.evictsOnlyExpiring() ? expiringKeys : keys;
  }
}
