package heartwood.server.replication;

import heartwood.server.command.Arguments;
import heartwood.server.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.List;

/**
 * Requests the pages for a batch of reads together, while reads find their pages on disk and not in
 * memory. Otherwise each major page fault would stop the apply thread until the disk answers. This
 * is only a hint, and changes no reply. Confined to the apply thread.
 */
final class ColdPages {
  /** Fewer reads gain too little from overlapping. */
  private static final int MIN_READS = 4;

  private static final int MAX_KEYS = 1024;

  /** A hint costs about a tenth of what it saves on a cold page. */
  private static final int MAX_READS_PER_COLD_PAGE = 10;

  /** Counting takes two system calls. So while pages are warm, most batches are not counted. */
  private static final int READS_PER_SAMPLE = 1024;

  private final CurrentState state;
  private boolean isCold;
  private int readsUntilSample;

  ColdPages(CurrentState state) {
    this.state = state;
  }

  /** Runs the reads of a batch, after a hint if the last counted batch was cold. */
  void run(CommandBatch batch, Runnable reads) {
    if (batch.count() < MIN_READS || !state.isInitialized() || !isCounted(batch)) {
      reads.run();
      return;
    }
    long before = state.store().diskReads();
    if (isCold) {
      state.store().readAhead(rowKeys(batch));
    }
    reads.run();
    isCold = (state.store().diskReads() - before) * MAX_READS_PER_COLD_PAGE >= batch.count();
    readsUntilSample = isCold ? 0 : READS_PER_SAMPLE;
  }

  private boolean isCounted(CommandBatch batch) {
    readsUntilSample -= batch.count();
    return readsUntilSample <= 0;
  }

  /** The metadata rows of the reads that have exactly one key. */
  private List<byte[]> rowKeys(CommandBatch batch) {
    Keyspace keyspace = state.reading();
    List<byte[]> rowKeys = new ArrayList<>();
    for (int i = 0; i < batch.count() && rowKeys.size() < MAX_KEYS; i++) {
      if (batch.isRead(i) && !batch.isPastRead(i) && batch.spec(i).onlyKey() > 0) {
        Arguments arguments = batch.arguments(i);
        int key = batch.spec(i).onlyKey();
        if (key < arguments.count() && batch.database(i) < keyspace.databases().count()) {
          rowKeys.add(keyspace.rowKey(batch.database(i), arguments.bytes(key)));
        }
      }
    }
    return rowKeys;
  }
}
