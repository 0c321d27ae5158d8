package heartwood.engine.search.index;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a second pass over an index's keys. It adds the fields of an FT.ALTER, or the
 * postings that cluster version 5 did not write. The index keeps its rows and stays in use.
 * Immutable.
 *
 * <pre>
 *   ready fields 2 │ position …        an index of cluster version 5 has no such row
 * </pre>
 *
 * @param readyFields how many fields, from the first, all documents have rows for
 * @param position the first raw metadata key that is still to do; null at the end
 */
public record Rebuild(int readyFields, byte @Nullable [] position) {
  /** The current progress, also for a view of the past. */
  public static Rebuild of(Keyspace keyspace, Index index) {
    if (!keyspace.has(Feature.INCREMENTAL_INDEXES)) {
      return finished(index);
    }
    Row row = keyspace.present().history().latest().get(IndexLayout.of(index, IndexLayout.REBUILD));
    if (row == null) {
      return finished(index).restarted(index);
    }
    ByteBuffer value = row.value().slice();
    return new Rebuild(value.getShort(), value.hasRemaining() ? KeyLayout.bytes(value) : null);
  }

  static Rebuild finished(Index index) {
    return new Rebuild(index.definition().fields().size(), null);
  }

  Rebuild restarted(Index index) {
    return new Rebuild(readyFields, KeyLayout.directoryPosition(index.namespace(), 0, 0));
  }

  /** From 0 to 1. */
  public double progress() {
    return IndexSummary.progressAt(position);
  }

  void write(Keyspace keyspace, Index index) {
    byte[] rest = position == null ? new byte[0] : position;
    ByteBuffer row =
        ByteBuffer.allocate(Short.BYTES + rest.length).putShort((short) readyFields).put(rest);
    keyspace.writer().rows().putIndexRow(IndexLayout.of(index, IndexLayout.REBUILD), row.array());
  }
}
