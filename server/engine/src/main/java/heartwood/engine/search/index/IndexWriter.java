package heartwood.engine.search.index;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.search.schema.Document;
import heartwood.engine.search.schema.DocumentCodec;
import heartwood.engine.search.schema.Documents;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldType;
import heartwood.engine.version.Feature;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the difference between keys and their rows in one index. Confined to the thread of its
 * keyspace, valid until {@link #finish}.
 */
final class IndexWriter {
  private final Keyspace keyspace;
  private final Index index;
  private final IndexRows rows;
  private final IndexSummary stored;
  private long documents;
  private long failures;
  private long textLength;
  private long nextNumber;

  IndexWriter(Keyspace keyspace, Index index) {
    this.keyspace = keyspace;
    this.index = index;
    rows = new IndexRows(keyspace.reads(), index, keyspace.budget()::onSteps);
    stored = rows.head();
    documents = stored.documents();
    failures = stored.failures();
    textLength = stored.textLength();
    nextNumber = stored.nextNumber();
  }

  /** The head before this writer's changes. */
  IndexSummary head() {
    return stored;
  }

  /**
   * Updates the rows of a key that one of the prefixes covers.
   *
   * @param rebuilds whether to check the postings of unchanged values too
   */
  void update(byte[] key, byte[] rawKey, boolean rebuilds) {
    Document read = keyspace.clock().withoutExpiry(() -> read(key, rawKey));
    String failure = read == null ? null : read.failure();
    if (failure != null || failures > 0) {
      byte[] row =
          failure == null ? null : IndexLayout.sized(key, failure.getBytes(StandardCharsets.UTF_8));
      failures += replace(IndexLayout.of(index, IndexLayout.FAILURE, rawKey), row);
    }
    Document document = failure == null ? read : null;
    long number = rows.numberOf(rawKey);
    byte[] keyRow = IndexLayout.of(index, IndexLayout.KEY, rawKey);
    if (number != IndexRows.NONE) {
      writeDocument(key, number, rows.documentRow(number), document, rebuilds);
      if (document == null) {
        write(keyRow, null);
        documents--;
      }
    } else if (document != null) {
      write(keyRow, IndexLayout.numbered(new byte[0], nextNumber));
      writeDocument(key, nextNumber++, null, document, rebuilds);
      documents++;
    }
  }

  /** Null if the key is absent or has another type. It checks no rights and counts no hit. */
  private @Nullable Document read(byte[] key, byte[] rawKey) {
    Row row = keyspace.reads().get(rawKey);
    return row == null
        ? null
        : Documents.extract(
            index.definition(), keyspace, keyspace.types().decode(key, rawKey, row, 0));
  }

  private void writeDocument(
      byte[] key,
      long number,
      @Nullable ByteBuffer oldRow,
      @Nullable Document document,
      boolean rebuilds) {
    byte[] row =
        document == null
            ? null
            : IndexLayout.sized(key, DocumentCodec.encode(index.definition(), document));
    boolean isChanged = !isSame(oldRow, row);
    if (isChanged || rebuilds) {
      Document old = oldRow == null ? null : rows.decode(number, oldRow).document();
      if (isChanged) {
        write(IndexLayout.numbered(IndexLayout.of(index, IndexLayout.DOCUMENT), number), row);
      }
      List<Field> fields = rebuilds ? index.definition().fields() : fieldsToCompare(old, document);
      Postings postings = new Postings(keyspace, index, number);
      writePostings(postings.stored(old, fields), postings.wanted(document, fields));
      textLength += lengthOf(document) - lengthOf(old);
    }
    for (Field field : index.definition().fields()) {
      if (field.type() == FieldType.VECTOR) {
        writeVectors(field, number, document == null ? List.of() : document.vectors(field));
      }
    }
  }

  private void writeVectors(Field field, long number, List<byte[]> vectors) {
    byte[] rawKey = IndexLayout.numbered(IndexLayout.of(index, IndexLayout.BULK, field), number);
    byte[] row = vectors.isEmpty() ? null : IndexLayout.join(vectors);
    if (!isSame(rows.get(rawKey), row)) {
      if (number < stored.nextNumber()) {
        Indexer.of(keyspace).vectors().onChange(index.idOf(field), number);
      }
      write(rawKey, row);
    }
  }

  /** Leaves out the TEXT fields if none of them has changed. */
  private List<Field> fieldsToCompare(@Nullable Document old, @Nullable Document document) {
    List<Field> all = index.definition().fields();
    if (old == null || document == null || !keyspace.has(Feature.INCREMENTAL_INDEXES)) {
      return all;
    }
    List<Field> others = new ArrayList<>();
    for (Field field : all) {
      if (field.type() != FieldType.TEXT) {
        others.add(field);
      } else if (!Objects.equals(old.values(field), document.values(field))) {
        return all;
      }
    }
    return others;
  }

  private long lengthOf(@Nullable Document document) {
    return document == null ? 0 : index.definition().textLength(document);
  }

  private void writePostings(SortedMap<byte[], byte[]> old, SortedMap<byte[], byte[]> wanted) {
    wanted.forEach(
        (rawKey, value) -> {
          if (!Arrays.equals(old.remove(rawKey), value)) {
            write(rawKey, value);
          }
        });
    old.keySet().forEach(rawKey -> write(rawKey, null));
  }

  /** Stores the counts and the backfill's position, if they have changed. */
  void finish(byte @Nullable [] position) {
    byte[] head = new IndexSummary(documents, failures, textLength, nextNumber, position).encode();
    if (!Arrays.equals(head, stored.encode())) {
      write(IndexLayout.of(index, IndexLayout.HEAD), head);
    }
  }

  /** Writes a row if it differs. Returns 1 if it is new, -1 if it was deleted, and else 0. */
  private int replace(byte[] rawKey, byte @Nullable [] value) {
    ByteBuffer old = rows.get(rawKey);
    if (!isSame(old, value)) {
      write(rawKey, value);
    }
    return (value == null ? 0 : 1) - (old == null ? 0 : 1);
  }

  private static boolean isSame(@Nullable ByteBuffer old, byte @Nullable [] value) {
    return value == null ? old == null : ByteBuffer.wrap(value).equals(old);
  }

  private void write(byte[] rawKey, byte @Nullable [] value) {
    if (value == null) {
      keyspace.writer().rows().deleteRow(rawKey);
    } else {
      keyspace.writer().rows().putIndexRow(rawKey, value);
    }
  }
}
