package heartwood.engine.search.index;

import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Field;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** Decides quickly whether a write concerns the indexes. Immutable. */
final class Coverage {
  /** Of all indexes. Invariant: none begins with another. */
  private final NavigableSet<byte[]> prefixes = new TreeSet<>(Arrays::compareUnsigned);

  /** Each {@link Field#part} by the id of its index. An index that may read any part is absent. */
  private final Map<Long, Set<String>> parts = new HashMap<>();

  Coverage(List<Index> indexes) {
    for (String prefix :
        indexes.stream().flatMap(each -> each.definition().prefixes().stream()).sorted().toList()) {
      if (!mayCover(ByteStrings.bytes(prefix))) {
        prefixes.add(ByteStrings.bytes(prefix));
      }
    }
    indexes.forEach(this::addParts);
  }

  private void addParts(Index index) {
    Set<String> read = new HashSet<>();
    for (Field field : index.definition().fields()) {
      String part = field.part(index.definition().keyType());
      if (part == null) {
        return;
      }
      read.add(part);
    }
    parts.put(index.id(), read);
  }

  boolean mayCover(byte[] key) {
    byte[] prefix = prefixes.floor(key);
    return prefix != null
        && Arrays.equals(prefix, 0, prefix.length, key, 0, Math.min(prefix.length, key.length));
  }

  /** Whether an index reads one of these parts of a value. */
  boolean readsAny(Index index, List<byte[]> edited) {
    Set<String> read = parts.get(index.id());

    for (byte[] part : edited) {
      if (read == null || read.contains(ByteStrings.of(part))) {
        return true;
      }
    }
    return false;
  }
}
