package heartwood.engine.search.schema;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What FT.CREATE defines. Immutable.
 *
 * @param prefixes at least one; the empty prefix covers all keys
 * @param stopWords in lower case and sorted
 * @param score the score of every document
 * @param options words that only tune RediSearch, and are only shown
 */
public record IndexDefinition(
    String name,
    IndexedType keyType,
    List<String> prefixes,
    Set<String> stopWords,
    double score,
    List<String> options,
    List<Field> fields) {
  private static final int BYTES_A_FIELD = 256;
  private static final int BYTES_A_STRING = 64;

  public IndexDefinition {
    prefixes = List.copyOf(prefixes);
    stopWords = Collections.unmodifiableSet(new LinkedHashSet<>(new TreeSet<>(stopWords)));
    options = List.copyOf(options);
    fields = List.copyOf(fields);
  }

  /** The field that has this name in queries, or null. */
  public @Nullable Field field(String attribute) {
    for (Field field : fields) {
      if (field.attribute().equals(attribute)) {
        return field;
      }
    }
    return null;
  }

  /**
   * Reads {@code $a} as RediSearch does, in the fields from a position on. To JSON commands, it is
   * a member's name.
   */
  public IndexDefinition withDottedPaths(int first) {
    List<Field> dotted =
        fields.stream()
            .map(
                each ->
                    keyType == IndexedType.JSON && each.position() >= first
                        ? each.withDottedPath()
                        : each)
            .toList();
    return new IndexDefinition(name, keyType, prefixes, stopWords, score, options, dotted);
  }

  /** About its size in memory, and the steps of decoding it. The same on every node. */
  public long heapBytes() {
    long bytes = name.length() + bytesOf(prefixes) + bytesOf(stopWords);
    for (Field field : fields) {
      bytes += BYTES_A_FIELD + bytesOf(List.of(field.identifier(), field.attribute()));
      bytes += field.type() == FieldType.VECTOR ? bytesOf(field.vector().tuning()) : 0;
    }
    return bytes;
  }

  private static long bytesOf(Collection<String> strings) {
    long bytes = 0;
    for (String string : strings) {
      bytes += BYTES_A_STRING + string.length();
    }
    return bytes;
  }

  /** The number of tokens in a document's indexed TEXT fields. */
  public int textLength(Document document) {
    int length = 0;
    for (Field field : fields) {
      for (List<String> tokens : document.texts(field)) {
        length += field.has(Field.Flag.NOINDEX) ? 0 : tokens.size();
      }
    }
    return length;
  }

  /** Whether a key's name begins with one of the prefixes. */
  public boolean covers(byte[] key) {
    for (String prefix : prefixes) {
      if (startsWith(key, prefix)) {
        return true;
      }
    }
    return false;
  }

  private static boolean startsWith(byte[] key, String prefix) {
    int same = 0;
    while (same < key.length && same < prefix.length() && key[same] == (byte) prefix.charAt(same)) {
      same++;
    }
    return same == prefix.length();
  }
}
