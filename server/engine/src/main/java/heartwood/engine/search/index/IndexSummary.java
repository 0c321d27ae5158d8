package heartwood.engine.search.index;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.name.Slots;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The counts of an index's rows, and the progress of its backfill. Immutable.
 *
 * @param textLength the number of tokens in all documents
 * @param position the first raw metadata key that the index does not have yet; null if it has all
 */
public record IndexSummary(
    long documents, long failures, long textLength, long nextNumber, byte @Nullable [] position) {

  /** Whether the backfill has passed a raw metadata key. */
  public boolean hasReached(byte[] rawKey) {
    return position == null || Arrays.compareUnsigned(rawKey, position) < 0;
  }

  /** The part of the hash slots that the backfill has passed, from 0 to 1. */
  public double progress() {
    return progressAt(position);
  }

  static double progressAt(byte @Nullable [] position) {
    return position == null
        ? 1
        : ByteBuffer.wrap(position).getShort(IndexLayout.NAMESPACE_END) / (double) Slots.COUNT;
  }

  byte[] encode() {
    byte[] rest = position == null ? new byte[0] : position;
    ByteBuffer row = ByteBuffer.allocate(4 * Long.BYTES + rest.length);
    row.putLong(documents).putLong(failures).putLong(textLength).putLong(nextNumber);
    return row.put(rest).array();
  }

  static IndexSummary decode(ByteBuffer row) {
    return new IndexSummary(
        row.getLong(),
        row.getLong(),
        row.getLong(),
        row.getLong(),
        row.hasRemaining() ? KeyLayout.bytes(row) : null);
  }
}
