package heartwood.engine.search.find;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.data.DocumentType;
import heartwood.engine.search.index.IndexRows;
import heartwood.engine.search.query.VectorTarget;
import heartwood.engine.search.schema.Document;
import heartwood.engine.search.schema.Documents;
import heartwood.engine.search.schema.Field;
import heartwood.engine.search.schema.FieldValues;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A document that a search has found. Its parts are read on demand. Confined to one command. */
public final class Match {
  private final KeyReader keys;

  /** Null for a stale key. */
  private final @Nullable IndexRows rows;

  private final long number;
  private byte @Nullable [] key;
  private @Nullable Document document;
  private boolean hasReadDocument;

  Match(KeyReader keys, @Nullable IndexRows rows, long number) {
    this.keys = keys;
    this.rows = rows;
    this.number = number;
  }

  /** Takes over what the caller has read already. */
  Match with(byte[] knownKey, Document knownDocument) {
    key = knownKey;
    document = knownDocument;
    return this;
  }

  public byte[] key() {
    if (key == null) {
      key = requireNonNull(rows).key(number);
    }
    return key;
  }

  /** The indexed values. Vectors may be left out. */
  public Document document() {
    if (document == null && rows != null) {
      IndexRows.Stored stored = rows.document(number);
      key = stored.key();
      document = stored.document();
      hasReadDocument = true;
    } else if (document == null) {
      document = readKey();
    }
    return document;
  }

  /** Whether it has looked up its row in the index, even if it has dropped the values since. */
  boolean hasReadDocument() {
    return hasReadDocument;
  }

  @Nullable FieldValues values(Field field) {
    return document == null && rows != null ? rows.values(field, number) : document().values(field);
  }

  Document documentWithVectors() {
    return rows == null ? document() : readKey();
  }

  private Document readKey() {
    return requireNonNull(keys.document(keys.entry(key())));
  }

  /** Opens the key's value. */
  public DocumentType.Content content() {
    return Documents.content(keys.keyspace(), keys.entry(key()));
  }

  /** NaN if the document has no vector in the target's field. */
  public double distanceTo(VectorTarget target) {
    if (rows == null) {
      document().vectors(target.field()).forEach(vector -> keys.meter().steps(vector.length));
      return target.distanceTo(document());
    }
    ByteBuffer vectors = rows.vectors(target.field(), number);
    if (vectors == null) {
      return Double.NaN;
    }
    keys.meter().steps(vectors.remaining());
    return target.distanceTo(vectors);
  }

  /** Breaks a tie. A key can get a new number, and answers about the past must never change. */
  int compareTo(Match other) {
    return keys.isPast()
        ? Arrays.compareUnsigned(key(), other.key())
        : Long.compare(number, other.number);
  }

  /** Drops the values, before the match is kept among many. Returns the bytes of what is left. */
  int shrink() {
    document = null;
    if (rows != null && !keys.isPast()) {
      key = null;
      return 0;
    }
    return key().length;
  }
}
