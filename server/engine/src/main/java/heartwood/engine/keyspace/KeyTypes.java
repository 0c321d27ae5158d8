package heartwood.engine.keyspace;

import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The types that a keyspace knows, by their codes. Immutable. */
public final class KeyTypes {
  private final List<KeyType> all;
  private final @Nullable KeyType[] byCode = new KeyType[16];

  KeyTypes(List<? extends KeyType> types) {
    all = List.copyOf(types);
    for (KeyType type : all) {
      if (byCode[type.code()] != null) {
        throw new IllegalArgumentException("two types have the code " + type.code());
      }
      byCode[type.code()] = type;
    }
  }

  public List<KeyType> all() {
    return all;
  }

  /** The type in a metadata row. */
  public KeyType ofRow(ByteBuffer row) {
    KeyType type = byCode[MetadataRow.typeCodeOf(row)];
    if (type == null) {
      throw new IllegalStateException("unknown type of a key: " + MetadataRow.typeCodeOf(row));
    }
    return type;
  }

  /** The key in a metadata row that a walk has found, at a timestamp. It must not be saved. */
  public KeyEntry decode(byte[] key, byte[] rawKey, Row row, long stampMillis) {
    return decode(key, rawKey, new NamespaceCounts(0), row, stampMillis);
  }

  KeyEntry decode(byte[] key, byte[] rawKey, NamespaceCounts counts, Row row, long stampMillis) {
    KeyEntry entry = new KeyEntry(key, rawKey, counts);
    entry.load(row, stampMillis, this);
    return entry;
  }
}
