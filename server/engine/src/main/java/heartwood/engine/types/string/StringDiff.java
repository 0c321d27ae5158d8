package heartwood.engine.types.string;

import heartwood.engine.history.diff.Change;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.RowPairs;
import heartwood.engine.history.diff.RowRange;
import heartwood.engine.history.diff.ValuePair;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Compares two strings: short ones as a whole, and long ones chunk by chunk. Stateless. */
final class StringDiff {
  private static final int MAX_WHOLE_BYTES = 64 << 10;

  private StringDiff() {}

  static boolean diff(ValuePair values, DiffPage page) {
    StringValue was = StringValue.open(values.before(), values.was());
    StringValue is = StringValue.open(values.after(), values.is());
    if (!values.isEdit() && Math.max(was.length(), is.length()) <= MAX_WHOLE_BYTES) {
      return page.add(
          "value", null, was.exists() ? was.bytes() : null, is.exists() ? is.bytes() : null);
    }
    RowPairs chunks =
        new RowPairs(
            RowRange.of(values.before(), values.was(), StringValue.CHUNK_KIND),
            RowRange.of(values.after(), values.is(), StringValue.CHUNK_KIND),
            values.sortedMarks());
    if (!values.isEdit()) {
      chunks.include(new byte[Integer.BYTES]); // One of them may be in its metadata row.
    }
    return chunks.forEach(page, id -> diffChunk(was, is, ByteBuffer.wrap(id).getInt(), page))
        && page.add("length", null, lengthOf(was), lengthOf(is));
  }

  /** Adds the bytes from the first difference to the last. */
  private static boolean diffChunk(StringValue was, StringValue is, long chunk, DiffPage page) {
    long offset = chunk * StringValue.CHUNK_BYTES;
    byte[] older = chunkAt(was, offset);
    byte[] newer = chunkAt(is, offset);
    page.spendOnBytes(StringValue.CHUNK_BYTES);
    int from = Arrays.mismatch(older, newer);
    if (from < 0) {
      return true;
    }
    int to = Math.max(older.length, newer.length);
    while (older.length == newer.length && older[to - 1] == newer[to - 1]) {
      to--;
    }
    return page.add(
        "bytes", Change.text(offset + from), part(older, from, to), part(newer, from, to));
  }

  private static byte[] chunkAt(StringValue string, long offset) {
    long length = Math.min(StringValue.CHUNK_BYTES, string.length() - offset);
    return length > 0 ? string.range(offset, (int) length) : new byte[0];
  }

  private static @Nullable ByteBuffer part(byte[] chunk, int from, int to) {
    return from < chunk.length
        ? ByteBuffer.wrap(chunk, from, Math.min(to, chunk.length) - from)
        : null;
  }

  private static @Nullable ByteBuffer lengthOf(StringValue string) {
    return string.exists() ? Change.text(string.length()) : null;
  }
}
