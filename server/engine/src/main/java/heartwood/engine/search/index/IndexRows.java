package heartwood.engine.search.index;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.schema.Document;
import heartwood.engine.search.schema.DocumentCodec;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldValues;
import heartwood.engine.search.text.TermPattern;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of one index, and counts the steps of that. Visitors must not write. Confined to
 * the thread of its transaction.
 */
public final class IndexRows {
  /** The number of a key that is no document of the index. Documents are numbered from 1. */
  public static final long NONE = 0;

  /** A seek takes about as long as scanning this many rows. */
  public static final int ROWS_A_SEEK = 4;

  /** A document without its vectors. */
  public record Stored(long number, byte[] key, Document document) {}

  /** Receives a term of a document. Returns false if it needs no more documents of that term. */
  @FunctionalInterface
  public interface TermVisitor {
    boolean term(String term, long number);
  }

  /** Receives a number of a document. Returns false to end the walk. */
  @FunctionalInterface
  public interface ValueVisitor {
    boolean value(double value, long number);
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

  /** The same, but returns false to end the walk. */
  @FunctionalInterface
  public interface VectorPredicate {
    boolean test(long number, ByteBuffer vectors);
  }

  private final ReadTxn txn;
  private final Index index;
  private final LongConsumer steps;

  public IndexRows(ReadTxn txn, Index index, LongConsumer steps) {
    this.txn = txn;
    this.index = index;
    this.steps = steps;
  }

  public IndexSummary head() {
    return IndexSummary.decode(requireNonNull(get(IndexLayout.of(index, IndexLayout.HEAD))));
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

  /** One field of a document, without vectors. Null if it is missing. */
  public @Nullable FieldValues values(Field field, long number) {
    ByteBuffer row = documentRow(number);
    steps.accept(row.remaining());
    IndexLayout.takeSized(row);
    return DocumentCodec.decodeField(field, row);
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

  /**
   * Like {@link #vectors}, in place of a scan. A damaged key makes a lookup miss without an error,
   * next to that key. So after a miss, cursors check the rows on both sides.
   */
  public @Nullable ByteBuffer checkedVectors(Field field, long number) {
    ByteBuffer row = vectors(field, number);
    if (row == null) {
      byte[] all = IndexLayout.of(index, IndexLayout.BULK, field);
      byte[] key = IndexLayout.numbered(all, number);
      visitWhile(txn.scan(key, IndexLayout.numbered(all, number + 1)), next -> false);
      visitWhile(txn.scanReverse(IndexLayout.numbered(all, number - 1), key), next -> false);
    }
    return row;
  }

  /** Visits the documents by ascending number, while the visitor returns true. */
  public void forEachDocument(Predicate<Stored> visitor) {
    byte[] all = IndexLayout.of(index, IndexLayout.DOCUMENT);
    scanWhile(all, all, row -> visitor.test(decode(numberOf(row), row.value().slice())));
  }

  /** Like {@link #forEachDocument}, for some numbers. It scans all rows between them. */
  public void forEachDocumentOf(long[] ascending, Predicate<Stored> visitor) {
    byte[] all = IndexLayout.of(index, IndexLayout.DOCUMENT);
    byte[] from = IndexLayout.numbered(all, ascending[0]);
    try (Cursor row = txn.scan(from, KeyLayout.after(all))) {
      row.reuseBuffers();
      for (long number : ascending) {
        do {
          steps.accept(ReadBudget.STEPS_A_ROW);
          if (!row.next()) {
            throw new IllegalStateException("the index lacks document " + number);
          }
        } while (numberOf(row) != number);
        if (!visitor.test(decode(number, row.value().slice()))) {
          return;
        }
      }
    }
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

  /** Visits the documents from one number until before another. Returns where it has stopped. */
  public long visitVectorsWhile(Field field, long from, long to, VectorPredicate visitor) {
    byte[] all = IndexLayout.of(index, IndexLayout.BULK, field);
    long[] stop = {to};
    visitWhile(
        txn.scan(IndexLayout.numbered(all, from), IndexLayout.numbered(all, to)),
        row -> {
          long number = numberOf(row);
          stop[0] = visitor.test(number, row.value()) ? to : number;
          return stop[0] == to;
        });
    return stop[0];
  }

  /** Visits the tags or tokens that match a pattern. They are not sorted. */
  public void forEachTerm(Field field, TermPattern pattern, TermVisitor visitor) {
    String prefix = pattern.prefix();
    Predicate<String> isWanted = term -> pattern.matches(term, steps);
    if (pattern.isExact()) {
      byte[] all = IndexLayout.postings(index, field, prefix);
      scanWhile(all, all, row -> visitor.term(prefix, numberOf(row)));
    } else {
      byte[] all = IndexLayout.postingsFrom(index, field, prefix);
      byte[] end = KeyLayout.after(all);
      for (byte[] from = all; from != null; ) {
        from = scanTerms(from, end, isWanted, visitor);
      }
    }
    forEachInBulk(
        field,
        prefix,
        prefix,
        (term, number) -> {
          if (isWanted.test(term)) {
            visitor.term(term, number);
          }
        });
  }

  /** Stops at an unwanted term with many postings, and returns the key after them. Else null. */
  private byte @Nullable [] scanTerms(
      byte[] from, byte[] end, Predicate<String> isWanted, TermVisitor visitor) {
    steps.accept(ReadBudget.STEPS_A_ROW);
    try (Cursor row = txn.scan(from, end)) {
      row.reuseBuffers();
      String last = null;
      boolean isVisiting = false;
      int skipped = 0;
      while (row.next()) {
        String term = termOf(row);
        steps.accept(ReadBudget.STEPS_A_ROW + term.length());
        if (!term.equals(last)) {
          last = term;
          isVisiting = isWanted.test(term);
          skipped = 0;
        }
        if (isVisiting) {
          isVisiting = visitor.term(term, numberOf(row));
        } else if (++skipped == ROWS_A_SEEK) {
          return KeyLayout.after(KeyLayout.bytes(withoutNumber(row)));
        }
      }
    }
    return null;
  }

  /** Visits a document once for each of its distinct numbers from min to max, inclusive. */
  public void forEachInRange(Field field, double min, double max, LongConsumer visitor) {
    String first = IndexLayout.termOf(min);
    String last = IndexLayout.termOf(max);
    scanPostings(field, first, last, row -> visitor.accept(numberOf(row)));
    forEachInBulk(field, first, last, (term, number) -> visitor.accept(number));
  }

  /** Visits the postings of a NUMERIC field by value, and then by document number. */
  public void forEachInOrder(Field field, boolean isDescending, ValueVisitor visitor) {
    byte[] from = IndexLayout.of(index, IndexLayout.POSTING, field);
    byte[] to = KeyLayout.after(from);
    visitWhile(
        isDescending ? txn.scanReverse(from, to) : txn.scan(from, to),
        row -> visitor.value(IndexLayout.doubleIn(termOf(row), 0), numberOf(row)));
  }

  /** Visits the documents that have too many values in a field to have postings for them. */
  public void forEachWithoutPostings(Field field, LongConsumer visitor) {
    scan(IndexLayout.of(index, IndexLayout.BULK, field), row -> visitor.accept(numberOf(row)));
  }

  /** Visits the points between two latitudes, inclusive. */
  public void forEachPoint(
      Field field, double minLatitude, double maxLatitude, PointVisitor visitor) {
    String first = IndexLayout.termOf(minLatitude);
    String last = IndexLayout.termOf(maxLatitude);
    ObjLongConsumer<String> decoder =
        (term, number) ->
            visitor.point(
                IndexLayout.doubleIn(term, Double.BYTES), IndexLayout.doubleIn(term, 0), number);
    scanPostings(field, first, last, row -> decoder.accept(termOf(row), numberOf(row)));
    forEachInBulk(field, first, last, decoder);
  }

  private static String termOf(Cursor posting) {
    ByteBuffer head = withoutNumber(posting);
    return ByteStrings.of(
        KeyLayout.isHashed(head.remaining(), IndexLayout.FIELD_END)
            ? KeyLayout.bytes(posting.value())
            : KeyLayout.tail(head, IndexLayout.FIELD_END));
  }

  private static ByteBuffer withoutNumber(Cursor posting) {
    ByteBuffer key = posting.key();
    return key.duplicate().limit(key.limit() - Long.BYTES);
  }

  private void scanPostings(Field field, String first, String last, Consumer<Cursor> visitor) {
    if (first.compareTo(last) <= 0) {
      scan(
          IndexLayout.postingsFrom(index, field, first),
          IndexLayout.postingsFrom(index, field, last),
          visitor);
    }
  }

  private void forEachInBulk(
      Field field, String first, String last, ObjLongConsumer<String> visitor) {
    scan(
        IndexLayout.of(index, IndexLayout.BULK, field),
        row -> {
          ByteBuffer terms = row.value().slice();
          steps.accept(terms.remaining());
          while (terms.hasRemaining()) {
            int length = (int) Varint.get(terms);
            int start = terms.position();
            terms.position(start + length);
            if (compare(terms, start, length, first) >= 0) {
              if (compare(terms, start, length, last) > 0) {
                break; // The terms are sorted.
              }
              String term = ByteStrings.of(KeyLayout.bytes(terms.slice(start, length)));
              visitor.accept(term, numberOf(row));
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
    visitWhile(txn.scan(firstPrefix, KeyLayout.after(lastPrefix)), visitor);
  }

  private void visitWhile(Cursor rows, Predicate<Cursor> visitor) {
    try (rows) {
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
