package heartwood.server.search.index;

import heartwood.server.command.data.common.GeoPoint;
import heartwood.server.keyspace.KeyLayout;
import heartwood.server.search.schema.ByteStrings;
import heartwood.server.search.schema.Document;
import heartwood.server.search.schema.Field;
import heartwood.server.search.schema.FieldType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes the rows by which a document is found. A field with many terms gets one row for all of
 * them, which queries scan. So a document has few rows, and deleting it always fits the budget.
 * Stateless.
 */
final class Postings {
  /** A row for each term of a longer text would make its writes many times slower. */
  private static final int MAX_OF_TEXT = 32;

  private static final int MAX_OF_DOCUMENT = 512;

  private Postings() {}

  /** The values of the rows by their raw keys. Vectors are not among them. */
  static SortedMap<byte[], byte[]> of(Index index, long number, @Nullable Document document) {
    SortedMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    if (document == null) {
      return rows;
    }
    BiConsumer<byte[], byte[]> add =
        (head, value) -> rows.put(IndexLayout.numbered(head, number), value);
    for (Field field : index.definition().fields()) {
      if (field.has(Field.Flag.INDEXMISSING) && document.isMissing(field)) {
        add.accept(IndexLayout.of(index, IndexLayout.MISSING, field), new byte[0]);
      }
      NavigableSet<String> terms = termsOf(field, document);
      boolean isLongText = field.type() == FieldType.TEXT && terms.size() > MAX_OF_TEXT;
      if (isLongText || terms.size() > Math.max(1, MAX_OF_DOCUMENT - rows.size())) {
        add.accept(IndexLayout.of(index, IndexLayout.BULK, field), bulkOf(terms));
      } else {
        terms.forEach(
            term -> {
              byte[] head = IndexLayout.postings(index, field, term);
              add.accept(head, postingOf(head, term));
            });
      }
    }
    return rows;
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
