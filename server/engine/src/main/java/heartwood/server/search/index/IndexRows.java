package heartwood.server.search.index;

import static java.util.Objects.requireNonNull;

import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.Varint;
import heartwood.server.keyspace.limit.ReadBudget;
import heartwood.server.search.schema.ByteStrings;
import heartwood.server.search.schema.Document;
import heartwood.server.search.schema.DocumentCodec;
import heartwood.server.search.schema.Field;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of one index, and counts the steps of that. Visitors must not write. Confined to
 * the thread of its transaction.
 */
public final class IndexRows {
  /** The number of a key that is no document of the index. Documents are numbered from 1. */
  public static final long NONE = 0;

  /** A document without its vectors. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or changed.
  public record Stored(long number, byte[] key, Document document) {}

  /** Receives a term of a document, and how often the field has it. */
  @FunctionalInterface
  public interface TermVisitor {
    void term(String term, long number, int frequency);
  }

  /** Receives a point of a document. */
  @FunctionalInterface
  public interface PointVisitor {
    void point(double longitude, double latitude, long number);
  }

  /**
   * Receives all vectors that a document has in a field, joined. They are valid during the call.
   */
  @FunctionalInterface
  public interface VectorVisitor {
    void vectors(long number, ByteBuffer vectors);
  }

  private final ReadTxn txn;
  private final Index index;
  private final LongConsumer steps;

  public IndexRows(ReadTxn txn, Index index, LongConsumer steps) {
    this.txn = txn;
    this.index = index;
    this.steps = steps;
  }

  public IndexHead head() {
    return IndexHead.decode(requireNonNull(get(IndexLayout.of(index, IndexLayout.HEAD))));
  }

  /** The document number of a raw metadata key, or {@link #NONE}. */
  public long numberOf(byte[] rawKey) {
    ByteBuffer row = get(IndexLayout.of(index, IndexLayout.KEY, rawKey));
    return row == null ? NONE : IndexLayout.numberIn(row);
  }

  public byte[] key(long number) {
    return IndexLayout.takeSized(documentRow(number));
  }

  public Stored document(long number) {
    return decode(number, documentRow(number));
  }

  ByteBuffer documentRow(long number) {
    return requireNonNull(
        get(IndexLayout.numbered(IndexLayout.of(index, IndexLayout.DOCUMENT), number)));
  }

  Stored decode(long number, ByteBuffer row) {
    steps.accept(row.remaining());
    return new Stored(
        number, IndexLayout.takeSized(row), DocumentCodec.decode(index.definition(), row));
  }

  /** A document's vectors in a field, joined; or null. Valid until the next write. */
  public @Nullable ByteBuffer vectors(Field field, long number) {
    return get(IndexLayout.numbered(IndexLayout.of(index, IndexLayout.BULK, field), number));
  }

  /** Visits the documents by ascending number, while the visitor returns true. */
  public void forEachDocument(Predicate<Stored> visitor) {
    byte[] all = IndexLayout.of(index, IndexLayout.DOCUMENT);
    scanWhile(all, all, row -> visitor.test(decode(numberOf(row), row.value().slice())));
  }

  /**
   * Visits the keys that could not be indexed and their reasons, while the visitor returns true.
   */
  public void forEachFailure(BiPredicate<byte[], String> visitor) {
    byte[] all = IndexLayout.of(index, IndexLayout.FAILURE);
    scanWhile(
        all,
        all,
        row -> {
          ByteBuffer value = row.value().slice();
          byte[] key = IndexLayout.takeSized(value);
          return visitor.test(key, new String(KeyLayout.bytes(value), StandardCharsets.UTF_8));
        });
  }

  /** Visits the documents that lack a field with INDEXMISSING. */
  public void forEachMissing(Field field, LongConsumer visitor) {
    scan(IndexLayout.of(index, IndexLayout.MISSING, field), row -> visitor.accept(numberOf(row)));
  }

  public void forEachVector(Field field, VectorVisitor visitor) {
    scan(
        IndexLayout.of(index, IndexLayout.BULK, field),
        row -> visitor.vectors(numberOf(row), row.value()));
  }

  /** Visits the tags or tokens that equal a string or begin with it. They are not sorted. */
  public void forEachTerm(Field field, String prefix, boolean isExact, TermVisitor visitor) {
    if (isExact) {
      scan(
          IndexLayout.postings(index, field, prefix),
          row -> visitor.term(prefix, numberOf(row), (int) Varint.get(row.value().slice())));
      forEachInBulk(field, prefix, prefix, only(prefix::equals, visitor));
    } else {
      forEachBetween(field, prefix, prefix, only(term -> term.startsWith(prefix), visitor));
    }
  }

  private static TermVisitor only(Predicate<String> isWanted, TermVisitor visitor) {
    return (term, number, frequency) -> {
      if (isWanted.test(term)) {
        visitor.term(term, number, frequency);
      }
    };
  }

  /** Visits a document once for each of its distinct numbers from min to max, inclusive. */
  public void forEachInRange(Field field, double min, double max, LongConsumer visitor) {
    String first = IndexLayout.termOf(min);
    String last = IndexLayout.termOf(max);
    scanPostings(field, first, last, row -> visitor.accept(numberOf(row)));
    forEachInBulk(field, first, last, (term, number, frequency) -> visitor.accept(number));
  }

  /** Visits the points between two latitudes, inclusive. */
  public void forEachPoint(
      Field field, double minLatitude, double maxLatitude, PointVisitor visitor) {
    forEachBetween(
        field,
        IndexLayout.termOf(minLatitude),
        IndexLayout.termOf(maxLatitude),
        (term, number, frequency) ->
            visitor.point(
                IndexLayout.doubleIn(term, Double.BYTES), IndexLayout.doubleIn(term, 0), number));
  }

  /** Visits the terms from one prefix to another. Long prefixes may also give other terms. */
  private void forEachBetween(Field field, String first, String last, TermVisitor visitor) {
    scanPostings(
        field,
        first,
        last,
        row -> {
          ByteBuffer value = row.value().slice();
          int frequency = (int) Varint.get(value);
          ByteBuffer head = row.key().duplicate().limit(row.key().limit() - Long.BYTES);
          byte[] term =
              value.hasRemaining()
                  ? KeyLayout.bytes(value)
                  : KeyLayout.tail(head, IndexLayout.FIELD_END);
          visitor.term(ByteStrings.of(term), numberOf(row), frequency);
        });
    forEachInBulk(field, first, last, visitor);
  }

  private void scanPostings(Field field, String first, String last, Consumer<Cursor> visitor) {
    if (first.compareTo(last) <= 0) {
      scan(
          IndexLayout.postingsFrom(index, field, first),
          IndexLayout.postingsFrom(index, field, last),
          visitor);
    }
  }

  private void forEachInBulk(Field field, String first, String last, TermVisitor visitor) {
    scan(
        IndexLayout.of(index, IndexLayout.BULK, field),
        row -> {
          ByteBuffer terms = row.value().slice();
          steps.accept(terms.remaining());
          while (terms.hasRemaining()) {
            int length = (int) Varint.get(terms);
            int start = terms.position();
            int frequency = (int) Varint.get(terms.position(start + length));
            if (compare(terms, start, length, first) >= 0) {
              if (compare(terms, start, length, last) > 0) {
                break; // The terms are sorted.
              }
              String term = ByteStrings.of(KeyLayout.bytes(terms.slice(start, length)));
              visitor.term(term, numberOf(row), frequency);
            }
          }
        });
  }

  /** Compares a term with a prefix. The result is 0 if the term begins with it. */
  private static int compare(ByteBuffer terms, int start, int length, String prefix) {
    for (int i = 0; i < prefix.length(); i++) {
      int order = i == length ? -1 : (terms.get(start + i) & 0xff) - prefix.charAt(i);
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }

  private static long numberOf(Cursor row) {
    return IndexLayout.numberIn(row.key());
  }

  private void scan(byte[] prefix, Consumer<Cursor> visitor) {
    scan(prefix, prefix, visitor);
  }

  private void scan(byte[] firstPrefix, byte[] lastPrefix, Consumer<Cursor> visitor) {
    scanWhile(
        firstPrefix,
        lastPrefix,
        row -> {
          visitor.accept(row);
          return true;
        });
  }

  private void scanWhile(byte[] firstPrefix, byte[] lastPrefix, Predicate<Cursor> visitor) {
    try (Cursor rows = txn.scan(firstPrefix, KeyLayout.after(lastPrefix))) {
      do {
        steps.accept(ReadBudget.STEPS_A_ROW);
      } while (rows.next() && visitor.test(rows));
    }
  }

  @Nullable ByteBuffer get(byte[] rawKey) {
    steps.accept(ReadBudget.STEPS_A_ROW);
    Row row = txn.get(rawKey);
    return row == null ? null : row.value().slice();
  }
}
