package heartwood.rdb;

import static heartwood.rdb.ValueVisitor.NO_EXPIRY;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes an RDB file or a payload, element by element. Confined to one thread.
 *
 * <pre>{@code
 * RdbWriter writer = RdbWriter.ofFile(stream, RdbFormat.PORTABLE);
 * writer.key(0, name, NO_EXPIRY); // not in a payload
 * writer.beginList(2);
 * writer.element(first);
 * writer.element(second);
 * writer.finish();
 * }</pre>
 *
 * <p>Values get the plain encodings, which a server converts when it loads them. If a value does
 * not get the announced number of elements, the next call throws {@link IllegalStateException}. A
 * failure of the stream is an {@link java.io.UncheckedIOException}. The positions of buffers do not
 * change.
 */
public final class RdbWriter {
  /** A file's version cannot express a stream: see {@link RdbFormat#REDIS_8_8}. */
  public static final class UnportableStream extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    UnportableStream() {
      super("a stream's field or value has no portable form");
    }
  }

  private final RdbOutput output;
  private final RdbFormat format;
  private final boolean isFile;
  private final Countdown expected = new Countdown();
  private int payloadVersion;
  private int database = -1;
  private boolean hasFieldExpiries;

  /** The key of the next value, which is written after the value's type. */
  private byte @Nullable [] key;

  private RdbWriter(OutputStream stream, RdbFormat format, boolean isFile) {
    this.output = new RdbOutput(stream);
    this.format = format;
    this.isFile = isFile;
    this.payloadVersion = format.version;
  }

  public static RdbWriter ofFile(OutputStream stream, RdbFormat format) {
    RdbWriter writer = new RdbWriter(stream, format, true);
    writer.output.raw(ByteBuffer.wrap(format.header.getBytes(US_ASCII)));
    return writer;
  }

  /** A writer for one value without a key, or for function libraries. */
  public static RdbWriter ofPayload(OutputStream stream, RdbFormat format) {
    return new RdbWriter(stream, format, false);
  }

  /** Writes a fact about the file. */
  public void aux(String name, String value) {
    beginRecord(Codes.AUX);
    output.string(name.getBytes(UTF_8));
    output.string(value.getBytes(UTF_8));
  }

  /** Writes the definition of an index. Only auxiliary fields may come before it. */
  public void index(SavedIndex index) {
    beginRecord(Codes.AUX);
    output.string(SavedIndex.FIELD.getBytes(UTF_8));
    output.string(index.encode());
  }

  /** Writes the source code of a function library. */
  public void function(byte[] code) {
    beginRecord(Codes.FUNCTION);
    output.string(code);
  }

  /** Names the next value of a file. */
  public void key(int keyDatabase, byte[] name, long expiry) {
    if (keyDatabase != database) {
      database = keyDatabase;
      beginRecord(Codes.SELECTDB);
      output.number(database);
    }
    if (expiry != NO_EXPIRY) {
      beginRecord(Codes.EXPIRETIME_MS);
      output.littleEndian(expiry, 8);
    }
    key = name;
  }

  /** Begins a string, whose bytes follow in any number of parts. */
  public void beginString(long length) {
    beginCounted(Codes.STRING, length);
  }

  public void stringPart(ByteBuffer part) {
    expected.take(part.remaining());
    output.raw(part);
  }

  /**
   * Begins a JSON document in RedisJSON's encoding 3. Its text follows as {@link #stringPart}s, and
   * then {@link #endDocument}.
   */
  public void beginDocument(long textBytes) {
    beginValue(Codes.MODULE_2);
    output.number(JsonEncoding.TEXT_ID);
    output.number(JsonEncoding.STRING_ITEM);
    output.number(expected.begin(textBytes));
  }

  public void endDocument() {
    expected.requireZero();
    output.number(JsonEncoding.END_OF_ITEMS);
  }

  public void beginList(long size) {
    beginCounted(Codes.LIST, size);
  }

  public void beginSet(long size) {
    beginCounted(Codes.SET, size);
  }

  /** Writes an element of a list, or a member of a set. */
  public void element(ByteBuffer element) {
    expected.take(1);
    output.string(element);
  }

  public void beginSortedSet(long size) {
    beginCounted(Codes.ZSET_2, size);
  }

  public void member(byte[] member, double score) {
    element(ByteBuffer.wrap(member));
    output.littleEndian(Double.doubleToLongBits(score), 8);
  }

  /**
   * Begins a hash.
   *
   * @param hasExpiries whether fields may expire, which {@link RdbFormat#PORTABLE} cannot express
   */
  public void beginHash(long size, boolean hasExpiries) {
    hasFieldExpiries = hasExpiries;
    if (!hasExpiries) {
      beginCounted(Codes.HASH, size);
    } else if (format == RdbFormat.VALKEY) {
      beginCounted(Codes.VALKEY_HASH_2, size);
    } else if (format.hasFieldExpiries()) {
      beginValue(Codes.HASH_METADATA);
      output.littleEndian(1, 8); // With this base, a field's distance equals its expiry.
      output.number(expected.begin(size));
    } else {
      throw new IllegalArgumentException("RDB version " + format.version + " has no field expiry");
    }
  }

  public void field(byte[] field, ByteBuffer value, long expiry) {
    if (expiry != NO_EXPIRY && !hasFieldExpiries) {
      throw new IllegalArgumentException("a field expires in a hash that was begun without");
    }
    if (hasFieldExpiries && format != RdbFormat.VALKEY) {
      output.number(expiry);
    }
    output.string(field);
    element(value);
    if (hasFieldExpiries && format == RdbFormat.VALKEY) {
      output.littleEndian(expiry == NO_EXPIRY ? -1 : expiry, 8);
    }
  }

  public StreamWriter beginStream(long length) {
    int code =
        switch (format) {
          case REDIS_6 -> Codes.STREAM_LISTPACKS;
          case PORTABLE -> Codes.STREAM_LISTPACKS_2;
          default -> Codes.STREAM_LISTPACKS_3;
        };
    beginValue(code);
    return new StreamWriter(output, expected, code, length, this::requireNewerListpacks);
  }

  private void requireNewerListpacks() {
    if (isFile && format != RdbFormat.REDIS_8_8) { // Its version is already written.
      throw new UnportableStream();
    }
    payloadVersion = Math.max(payloadVersion, RdbFormat.REDIS_8_8.version);
  }

  /** Writes the footer. It neither flushes nor closes the stream. */
  public void finish() {
    expected.requireZero();
    if (isFile) {
      output.oneByte(Codes.EOF);
    } else {
      output.littleEndian(payloadVersion, 2);
    }
    output.finish();
  }

  private void beginCounted(int code, long count) {
    beginValue(code);
    output.number(expected.begin(count));
  }

  private void beginValue(int code) {
    if (isFile != (key != null)) {
      throw new IllegalStateException("a value needs a key in a file, and has none in a payload");
    }
    beginRecord(code);
    if (key != null) {
      output.string(key);
      key = null;
    }
  }

  private void beginRecord(int code) {
    expected.requireZero();
    output.oneByte(code);
  }
}
