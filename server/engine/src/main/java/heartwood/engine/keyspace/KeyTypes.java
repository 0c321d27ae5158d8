package heartwood.engine.keyspace;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The types that a keyspace knows, by their codes. Immutable. */
final class KeyTypes {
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

  List<KeyType> all() {
    return all;
  }

  KeyType ofRow(ByteBuffer row) {
    KeyType type = byCode[MetadataRow.typeCodeOf(row)];
    if (type == null) {
      throw new IllegalStateException("unknown type of a key: " + MetadataRow.typeCodeOf(row));
    }
    return type;
  }
}
