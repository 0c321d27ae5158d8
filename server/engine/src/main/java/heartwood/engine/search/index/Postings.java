package heartwood.engine.search.index;

import heartwood.engine.command.data.common.GeoPoint;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Document;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Computes the rows by which a document is found. A field with many terms gets one row for all of
 * them, which queries scan. So the rows of a document are limited, and deleting it always fits the
 * budget. Confined to the thread of its keyspace.
 */
final class Postings {
  /** For all TEXT fields of a document together. An article of 20,000 words has about so many. */
  private static final int MAX_OF_TEXTS = 4096;

  private static final int MAX_OF_OTHERS = 512;

  /** In cluster version 5, each TEXT field has this limit, and also counts among the others. */
  private static final int MAX_OF_LEGACY_TEXT = 32;

  private final Keyspace keyspace;
  private final Index index;
  private final long number;

  Postings(Keyspace keyspace, Index index, long number) {
    this.keyspace = keyspace;
    this.index = index;
    this.number = number;
  }

  /**
   * The values of the rows that a document needs, by their raw keys. Vectors are not among them.
   *
   * @param fields those of the index, with or without all TEXT fields
   */
  SortedMap<byte[], byte[]> wanted(@Nullable Document document, List<Field> fields) {
    boolean isLegacy = !keyspace.has(Feature.INCREMENTAL_INDEXES);
    SortedMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    if (document == null) {
      return rows;
    }
    int textRows = 0;
    for (Field field : fields) {
      int before = rows.size();
      if (isListedAsMissing(field, document)) {
        rows.put(keyOf(IndexLayout.MISSING, field), new byte[0]);
      }
      boolean isText = field.type() == FieldType.TEXT;
      int free = MAX_OF_OTHERS - (rows.size() - textRows);
      if (isText) {
        free = isLegacy ? Math.min(free, MAX_OF_LEGACY_TEXT) : MAX_OF_TEXTS - textRows;
      }
      NavigableSet<String> terms = termsOf(field, document);
      add(field, terms, terms.size() > Math.max(1, free), rows);
      textRows += isText && !isLegacy ? rows.size() - before : 0;
    }
    return rows;
  }

  /** The rows that a stored document has. Until its rebuild, they differ from the wanted ones. */
  SortedMap<byte[], byte[]> stored(@Nullable Document document, List<Field> fields) {
    SortedMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    if (document == null) {
      return rows;
    }
    for (Field field : fields) {
      if (isListedAsMissing(field, document) && has(IndexLayout.MISSING, field)) {
        rows.put(keyOf(IndexLayout.MISSING, field), new byte[0]);
      }
      NavigableSet<String> terms = termsOf(field, document);
      add(field, terms, terms.size() > 1 && has(IndexLayout.BULK, field), rows);
    }
    return rows;
  }

  private static boolean isListedAsMissing(Field field, Document document) {
    return field.has(Field.Flag.INDEXMISSING) && document.isMissing(field);
  }

  private boolean has(byte kind, Field field) {
    return keyspace.reads().get(keyOf(kind, field)) != null;
  }

  private byte[] keyOf(byte kind, Field field) {
    return IndexLayout.numbered(IndexLayout.of(index, kind, field), number);
  }

  private void add(
      Field field, NavigableSet<String> terms, boolean isBulk, SortedMap<byte[], byte[]> rows) {
    if (isBulk) {
      rows.put(keyOf(IndexLayout.BULK, field), bulkOf(terms));
      return;
    }
    for (String term : terms) {
      byte[] head = IndexLayout.postings(index, field, term);
      rows.put(IndexLayout.numbered(head, number), postingOf(head, term));
    }
  }

  private static NavigableSet<String> termsOf(Field field, Document document) {
    NavigableSet<String> terms = new TreeSet<>();
    if (field.has(Field.Flag.NOINDEX)) {
      return terms;
    }
    terms.addAll(document.tags(field));
    document.texts(field).forEach(terms::addAll);
    document.numbers(field).forEach(number -> terms.add(IndexLayout.termOf(number)));
    for (GeoPoint point : document.points(field)) {
      terms.add(IndexLayout.termOf(point.latitude()) + IndexLayout.termOf(point.longitude()));
    }
    return terms;
  }

  private static byte[] postingOf(byte[] head, String term) {
    return KeyLayout.isHashed(head.length, IndexLayout.FIELD_END)
        ? ByteStrings.bytes(term)
        : new byte[0];
  }

  private static byte[] bulkOf(NavigableSet<String> terms) {
    List<byte[]> parts = new ArrayList<>();
    terms.forEach(term -> parts.add(IndexLayout.sized(ByteStrings.bytes(term), new byte[0])));
    return IndexLayout.join(parts);
  }
}
