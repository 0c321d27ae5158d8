package heartwood.engine.types.string;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KnownRows;
import heartwood.engine.keyspace.Rewrites;
import heartwood.engine.keyspace.Value;
import heartwood.resp.ReplySink;
import heartwood.storage.Cursor;
import heartwood.storage.Row;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A string. Up to 1024 bytes are in the metadata row. A longer string is in chunks under an object
 * id, so that a small change rewrites only one chunk. Confined to the thread of its keyspace, valid
 * within one command.
 *
 * <pre>
 *   chunk row   03 │ object id 8 │ 01 │ chunk number 4   →   format 1 (1 byte) │ up to 4032 bytes
 * </pre>
 *
 * <p>Chunk n holds the bytes from 4032 n on. Missing chunks, and missing bytes at the end of a
 * chunk, are zero bytes up to the size in the metadata row. So a SETRANGE far past the end writes
 * only one chunk. 4032 leaves 63 bytes of a 4096-byte page to the store. Once a string is stored in
 * chunks, it stays in chunks until SET replaces it.
 *
 * <p>The payload of a string in chunks is empty, or has the revision of the last of its {@link
 * Rewrites}, as a varint.
 */
public final class StringValue implements Value {
  /** The greatest length of a string, as Redis' proto-max-bulk-len. */
  public static final long MAX_BYTES = 512L << 20;

  static final int MAX_INLINE_BYTES = 1024;
  static final int CHUNK_BYTES = 4032;

  /** How many bytes to process at a time in a string that may be large: whole chunks. */
  public static final int PAGE_BYTES = 16 * CHUNK_BYTES;

  /** A scan also checks the row after its range, and rows that newer ones hide. */
  private static final int MAX_LOOKED_UP_CHUNKS = 4;

  /** Redis calls strings up to this length embstr, and longer ones raw. */
  private static final int MAX_EMBSTR_BYTES = 44;

  private static final int MAX_LONG_DIGITS = 20;
  static final byte CHUNK_KIND = 1;
  private static final byte FORMAT = 1;
  private static final byte[] ZEROS = new byte[CHUNK_BYTES];

  private final Keyspace keyspace;
  private final KeyEntry entry;

  private StringValue(Keyspace keyspace, KeyEntry entry) {
    this.keyspace = keyspace;
    this.entry = entry;
  }

  /** The string under a key, or an empty handle; throws WRONGTYPE. */
  public static StringValue open(Keyspace keyspace, byte[] key) {
    return open(keyspace, keyspace.find(key));
  }

  public static StringValue open(Keyspace keyspace, KeyEntry entry) {
    entry.requireTypeOrAbsent(StringType.STRING);
    return new StringValue(keyspace, entry);
  }

  /** A handle to write a string over a value of any type. */
  public static StringValue over(Keyspace keyspace, KeyEntry entry) {
    return new StringValue(keyspace, entry);
  }

  /**
   * Whether a key holds a string that was written whole, and has lost a chunk. In a string that was
   * edited, a missing chunk may stand for zeros.
   */
  public static boolean lacksChunks(Keyspace keyspace, KeyEntry entry) {
    if (!(entry.requireType() instanceof StringType) || !entry.hasObject() || entry.isLarge()) {
      return false;
    }
    long[] storedBytes = {0};
    new StringValue(keyspace, entry)
        .forEachStored(0, entry.size(), (part, at) -> storedBytes[0] += part.remaining());
    return storedBytes[0] != entry.size();
  }

  /** The chunks of a string that was written whole. Null for any other, which may have gaps. */
  static @Nullable KnownRows knownRows(KeyEntry entry) {
    if (!entry.hasObject() || entry.isLarge()) {
      return null;
    }
    int fullCount = (int) ((entry.size() - 1) / CHUNK_BYTES);
    int lastBytes = (int) (entry.size() - (long) fullCount * CHUNK_BYTES);
    return new KnownRows(
        entry.objectId(), CHUNK_KIND, fullCount + 1, 1 + CHUNK_BYTES, 1 + lastBytes);
  }

  static boolean isRewrittenIn(KeyEntry chunked, long revision) {
    return chunked.payloadLength() > 0 && Varint.get(chunked.payload()) == revision;
  }

  public boolean exists() {
    return entry.exists();
  }

  public KeyEntry entry() {
    return entry;
  }

  public long length() {
    return entry.size();
  }

  /** The whole string; a view that is valid until the next write. */
  public ByteBuffer bytes() {
    if (!entry.exists()) {
      return ByteBuffer.allocate(0);
    }
    return entry.hasObject()
        ? ByteBuffer.wrap(range(0, Math.toIntExact(entry.size())))
        : entry.payload();
  }

  /** Replies with the whole string. */
  public void reply(ReplySink reply) {
    if (entry.hasObject()) {
      reply(0, Math.toIntExact(entry.size()), reply);
    } else {
      reply.bulk(bytes());
    }
  }

  /** Replies with a range within the string. A read passes its chunks on without joining them. */
  void reply(long from, int length, ReplySink reply) {
    if (keyspace.isWriting()) {
      reply.bulk(range(from, length));
    } else {
      willCopy(length);
      reply.bulkOfParts(length, target -> forEachPart(from, from + length, target));
    }
  }

  /** Like {@link #forEachStored}, but also visits the zero bytes that are not stored. */
  private void forEachPart(long from, long to, Consumer<ByteBuffer> visitor) {
    long[] next = {from};
    forEachStored(
        from,
        to,
        (part, at) -> {
          visitZeros(at - next[0], visitor);
          next[0] = at + part.remaining();
          visitor.accept(part);
        });
    visitZeros(to - next[0], visitor);
  }

  private static void visitZeros(long count, Consumer<ByteBuffer> visitor) {
    for (long left = count; left > 0; left -= CHUNK_BYTES) {
      visitor.accept(ByteBuffer.wrap(ZEROS, 0, (int) Math.min(left, CHUNK_BYTES)));
    }
  }

  /** Fills an array from a position on. Beyond the string's end, it gets zero bytes. */
  public void copyInto(byte[] target, long from) {
    int length = (int) Math.max(0, Math.min(target.length, length() - from));
    if (length > 0) {
      willCopy(length);
      forEachPart(from, from + length, ByteBuffer.wrap(target)::put);
    }
    Arrays.fill(target, length, target.length, (byte) 0);
  }

  /** A copy of the whole string. */
  public byte[] copy() {
    return range(0, Math.toIntExact(entry.size()));
  }

  /** Charges like {@link #copy}, for a caller that has kept the bytes. */
  public void chargeCopy() {
    willCopy(Math.toIntExact(entry.size()));
  }

  /**
   * Returns the unsigned byte at each position that is asked for, and reads only those chunks, each
   * once. The string must be in a few chunks. A chunk with a damaged key reads as zeros, so a byte
   * is only a lower bound. Charges nothing, and is valid until the next write.
   */
  public IntUnaryOperator lazyBytes() {
    ByteBuffer[] chunks = new ByteBuffer[(int) (entry.size() / CHUNK_BYTES) + 1];
    return position -> {
      int number = position / CHUNK_BYTES;
      if (chunks[number] == null) {
        chunks[number] = chunk(number);
      }
      ByteBuffer chunk = chunks[number];
      int offset = chunk.position() + 1 + position % CHUNK_BYTES;
      return offset < chunk.limit() ? chunk.get(offset) & 0xff : 0;
    };
  }

  /** Announces how many bytes will be read, piece by piece. */
  public void willRead(long byteCount) {
    keyspace.budget().willVisit(byteCount / CHUNK_BYTES);
  }

  /** Charges for a copy of some bytes. */
  void willCopy(int length) {
    willRead(length);
    keyspace.meter().requireFree(length);
  }

  /** Copies a range of bytes, which must be within the string. */
  public byte[] range(long from, int length) {
    willCopy(length);
    byte[] target = new byte[length];
    if (!entry.hasObject()) {
      entry.copyPayload((int) from, target, 0, length);
      return target;
    }
    forEachStored(
        from, from + length, (part, at) -> part.get(target, (int) (at - from), part.remaining()));
    return target;
  }

  /**
   * Visits the stored parts of a range within the string; all its other bytes are zero. Charges
   * nothing.
   *
   * @param visitor gets a part, which is valid during the call, and its position in the string
   */
  void forEachStored(long from, long to, ObjLongConsumer<ByteBuffer> visitor) {
    if (!entry.hasObject()) {
      ByteBuffer payload = entry.payload();
      visitor.accept(payload.slice(payload.position() + (int) from, (int) (to - from)), from);
      return;
    }
    int first = (int) (from / CHUNK_BYTES);
    int end = (int) ((to + CHUNK_BYTES - 1) / CHUNK_BYTES);
    int number = first;
    for (; number < end && end - first <= MAX_LOOKED_UP_CHUNKS; number++) {
      ByteBuffer chunk = chunk(number);
      if (!chunk.hasRemaining()) {
        break; // Zeros, or a damaged key. Only a scan of the whole range can tell.
      }
      visitPart(chunk, (long) CHUNK_BYTES * number, from, to, visitor);
    }
    if (number == end) {
      return;
    }
    long unvisited = Math.max(from, (long) CHUNK_BYTES * number);
    try (Cursor cursor = keyspace.reads().scan(chunkKey(first), chunkKey(end))) {
      while (cursor.next()) {
        visitPart(cursor.value(), firstPositionOf(cursor.key()), unvisited, to, visitor);
      }
    }
  }

  private static void visitPart(
      ByteBuffer chunk, long chunkFrom, long from, long to, ObjLongConsumer<ByteBuffer> visitor) {
    long partFrom = Math.max(from, chunkFrom);
    long partTo = Math.min(to, chunkFrom + chunk.remaining() - 1);
    if (partFrom < partTo) {
      int offset = (int) (chunk.position() + 1 + partFrom - chunkFrom);
      visitor.accept(chunk.slice(offset, (int) (partTo - partFrom)), partFrom);
    }
  }

  /** A chunk's row; empty if it is missing. */
  private ByteBuffer chunk(int number) {
    Row row = keyspace.reads().get(chunkKey(number));
    return row == null ? ByteBuffer.allocate(0) : row.value();
  }

  /** Copies up to {@link #PAGE_BYTES} bytes. The position must be within the string. */
  public byte[] page(long from) {
    return range(from, (int) Math.min(PAGE_BYTES, entry.size() - from));
  }

  /** The byte at a position, or 0 if the string is shorter. */
  public byte byteAt(long position) {
    if (position >= entry.size()) {
      return 0;
    }
    return entry.hasObject() ? range(position, 1)[0] : entry.payloadByte((int) position);
  }

  /**
   * Skips missing chunks. Returns a position at or after the given one, such that all bytes between
   * the two are zero; {@code Long.MAX_VALUE} if no byte is stored from there on.
   */
  public long skipGap(long position) {
    if (position >= entry.size()) {
      return Long.MAX_VALUE;
    }
    if (!entry.hasObject()) {
      return position;
    }
    willRead(CHUNK_BYTES);
    byte[] start = chunkKey((int) (position / CHUNK_BYTES));
    byte[] end = KeyLayout.objectPosition(entry.objectId() + 1);
    try (Cursor cursor = keyspace.reads().scan(start, end)) {
      return cursor.next() ? Math.max(position, firstPositionOf(cursor.key())) : Long.MAX_VALUE;
    }
  }

  private byte[] chunkKey(int chunk) {
    return KnownRows.rawKey(entry.objectId(), CHUNK_KIND, chunk);
  }

  private static long firstPositionOf(ByteBuffer chunkKey) {
    return (long) CHUNK_BYTES * chunkKey.getInt(chunkKey.position() + KeyLayout.ELEMENT_HEAD);
  }

  /** Keeps this string readable while the command writes, even if it replaces this key. */
  public void keepOpen() {
    keyspace.meter().collectOpenKey(entry);
    entry.detach();
  }

  /** Replaces the value by zero bytes, which take no rows. The expiry of the entry stays. */
  public void setZeros(long length) {
    if (length <= MAX_INLINE_BYTES) {
      entry.setInline(StringType.STRING, new byte[(int) length], 0, (int) length);
    } else {
      entry.setObject(StringType.STRING, keyspace.writer().rows().newObjectId());
      entry.setSize(length);
    }
    entry.setLarge(true);
    keyspace.writer().save(entry);
  }

  /**
   * Writes the first bytes of a page over zero bytes. Chunks that stay zero are not stored.
   *
   * @param position a multiple of {@link #PAGE_BYTES}
   */
  void fill(long position, byte[] page, int pageBytes) {
    for (int from = 0; from < pageBytes; from += CHUNK_BYTES) {
      int length = Math.min(CHUNK_BYTES, pageBytes - from);
      if (!Arrays.equals(page, from, from + length, ZEROS, 0, length)) {
        overwrite(position + from, page, from, length);
      }
    }
  }

  /** Replaces the value, whatever its type. The expiry of the entry stays. */
  public void set(byte[] bytes) {
    set(bytes, 0, bytes.length);
  }

  public void set(byte[] array, int offset, int length) {
    if (length <= MAX_INLINE_BYTES) {
      entry.setInline(StringType.STRING, array, offset, length);
    } else if (Rewrites.canKeepObject(keyspace, entry, StringType.STRING, length)
        && (length - 1) / CHUNK_BYTES >= (entry.size() - 1) / CHUNK_BYTES) {
      rewrite(array, offset, length);
    } else {
      entry.setObject(StringType.STRING, keyspace.writer().rows().newObjectId());
      writeChunks(0, array, offset, length);
      entry.setSize(length);
    }
    keyspace.writer().save(entry);
  }

  /** Writes only the chunks that differ. The new value must reach into the last old chunk. */
  private void rewrite(byte[] array, int offset, int length) {
    keyspace.writer().beginRewrite(entry, StringType.STRING);
    for (int from = 0; from < length; from += CHUNK_BYTES) {
      int number = from / CHUNK_BYTES;
      int count = Math.min(CHUNK_BYTES, length - from);
      byte[] row = new byte[1 + count];
      row[0] = FORMAT;
      System.arraycopy(array, offset + from, row, 1, count);
      if (!chunk(number).equals(ByteBuffer.wrap(row))) {
        keyspace.writer().putElement(entry, chunkKey(number), row);
      }
    }
    long revision = keyspace.context().revision();
    ByteBuffer payload = ByteBuffer.allocate(Varint.length(revision));
    Varint.put(payload, revision);
    entry.setPayload(payload.array(), 0, payload.capacity());
    entry.setSize(length);
  }

  /** Appends bytes; the caller has checked the length. */
  public void append(byte[] array, int offset, int length) {
    overwrite(entry.size(), array, offset, length);
  }

  /** Overwrites the bytes starting at a position. Zero bytes fill any gap before it. */
  public void overwrite(long position, byte[] array, int offset, int length) {
    int oldSize = (int) entry.size();
    long newSize = Math.max(oldSize, position + length);
    if (entry.hasObject()) {
      entry.detach();
      writeChunks(position, array, offset, length);
    } else {
      byte[] inline = new byte[oldSize];
      if (entry.exists()) {
        entry.copyPayload(0, inline, 0, oldSize);
      }
      if (newSize <= MAX_INLINE_BYTES) {
        byte[] changed = Arrays.copyOf(inline, (int) newSize);
        System.arraycopy(array, offset, changed, (int) position, length);
        entry.setInline(StringType.STRING, changed, 0, changed.length);
        entry.setLarge(true);
        keyspace.writer().save(entry);
        return;
      }
      entry.setObject(StringType.STRING, keyspace.writer().rows().newObjectId());
      entry.setSize(oldSize);
      writeChunks(0, inline, 0, oldSize);
      writeChunks(position, array, offset, length);
    }
    entry.setSize(newSize);
    entry.setLarge(true);
    keyspace.writer().touch(entry);
  }

  private void writeChunks(long position, byte[] array, int offset, int length) {
    int done = 0;
    while (done < length) {
      int chunk = (int) ((position + done) / CHUNK_BYTES);
      int from = (int) ((position + done) % CHUNK_BYTES);
      int count = Math.min(length - done, CHUNK_BYTES - from);
      byte[] rawKey = chunkKey(chunk);
      byte[] row = count == CHUNK_BYTES ? new byte[1 + count] : grownChunk(rawKey, from + count);
      row[0] = FORMAT;
      System.arraycopy(array, offset + done, row, 1 + from, count);
      keyspace.writer().putElement(entry, rawKey, row);
      done += count;
    }
  }

  /** A copy of a chunk's row, with room for at least {@code bytes} bytes. */
  private byte[] grownChunk(byte[] rawKey, int bytes) {
    Row stored = keyspace.reads().get(rawKey);
    if (stored == null) {
      return new byte[1 + bytes];
    }
    ByteBuffer value = stored.value();
    byte[] row = new byte[Math.max(1 + bytes, value.remaining())];
    value.get(value.position(), row, 0, value.remaining());
    return row;
  }

  @Override
  public long estimatedBytes(long samples) {
    return entry.size();
  }

  @Override
  public String encoding() {
    if (entry.isLarge() || entry.size() > MAX_EMBSTR_BYTES) {
      return "raw";
    }
    return isCanonicalLong() ? "int" : "embstr";
  }

  private boolean isCanonicalLong() {
    if (entry.size() == 0 || entry.size() > MAX_LONG_DIGITS) {
      return false;
    }
    String text = new String(copy(), StandardCharsets.ISO_8859_1);
    try {
      return Long.toString(Long.parseLong(text)).equals(text);
    } catch (NumberFormatException e) {
      return false;
    }
  }
}
