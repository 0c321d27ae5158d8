package heartwood.engine.search.index;

import heartwood.engine.keyspace.KeyIndexes;
import heartwood.engine.keyspace.Keyspace;

/**
 * Measures what a revision reads and writes from now on, in rows. The result is the same on every
 * node. Confined to the thread of its keyspace, valid within one revision.
 */
final class RowMeter {
  private final Keyspace keyspace;
  private final long rowsBefore;

  RowMeter(Keyspace keyspace) {
    this.keyspace = keyspace;
    rowsBefore = total();
  }

  long rows() {
    return total() - rowsBefore;
  }

  private long total() {
    return keyspace.budget().visitedRows()
        + keyspace.writer().rows().writtenBytes() / KeyIndexes.ROW_BYTES;
  }
}
