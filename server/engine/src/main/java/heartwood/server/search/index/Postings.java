package heartwood.server.search.index;

import heartwood.server.keyspace.KeyLayout;
import heartwood.server.search.schema.ByteStrings;
import heartwood.server.search.schema.Document;
import heartwood.server.search.schema.Field;
import heartwood.server.search.schema.FieldType;
import heartwood.server.search.schema.Point;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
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
      SortedMap<String, Integer> terms = termsOf(field, document);
      boolean isLongText = field.type() == FieldType.TEXT && terms.size() > MAX_OF_TEXT;
      if (isLongText || terms.size() > Math.max(1, MAX_OF_DOCUMENT - rows.size())) {
        add.accept(IndexLayout.of(index, IndexLayout.BULK, field), bulkOf(terms));
      } else {
        terms.forEach(
            (term, frequency) -> {
              byte[] head = IndexLayout.postings(index, field, term);
              add.accept(head, postingOf(head, term, frequency));
            });
      }
    }
    return rows;
  }

  /** Each term with its frequency. */
  private static SortedMap<String, Integer> termsOf(Field field, Document document) {
    SortedMap<String, Integer> terms = new TreeMap<>();
    if (field.has(Field.Flag.NOINDEX)) {
      return terms;
    }
    Consumer<String> add = term -> terms.merge(term, 1, Integer::sum);
    document.tags(field).forEach(add);
    document.texts(field).forEach(tokens -> tokens.forEach(add));
    document.numbers(field).forEach(number -> add.accept(IndexLayout.termOf(number)));
    for (Point point : document.points(field)) {
      add.accept(IndexLayout.termOf(point.latitude()) + IndexLayout.termOf(point.longitude()));
    }
    return terms;
  }

  private static byte[] postingOf(byte[] head, String term, int frequency) {
    return KeyLayout.isHashed(head.length, IndexLayout.FIELD_END)
        ? IndexLayout.join(List.of(IndexLayout.varint(frequency), ByteStrings.bytes(term)))
        : IndexLayout.varint(frequency);
  }

  private static byte[] bulkOf(SortedMap<String, Integer> terms) {
    List<byte[]> parts = new ArrayList<>();
    terms.forEach(
        (term, frequency) ->
            parts.add(IndexLayout.sized(ByteStrings.bytes(term), IndexLayout.varint(frequency))));
    return IndexLayout.join(parts);
  }
}
