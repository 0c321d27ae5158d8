package heartwood.server.replication;

import heartwood.server.command.CommandTable;
import heartwood.storage.TablesReader;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Requests the pages for the commands of a batch or an entry together, while commands find their
 * pages on disk and not in memory. Otherwise each major page fault would stop the apply thread
 * until the disk answers. This is only a hint, and changes no reply. Confined to the apply thread.
 */
final class ColdPages {
  /** Counting takes two system calls. So while pages are warm, most work is not counted. */
  private static final int BYTES_BETWEEN_SAMPLES = 32 << 10;

  /** So many lookups must have been warm before the counting pauses. */
  private static final int SAMPLE_LOOKUPS = 64;

  private final CurrentState state;
  private final CommandTable table;
  private boolean isCold;
  private long bytesUntilSample;
  private long sampledLookups;
  private long sampledDiskReads;

  ColdPages(CurrentState state, CommandTable table) {
    this.state = state;
    this.table = table;
  }

  /** Runs the reads of a batch. */
  void read(CommandBatch batch, Runnable reads) {
    run(batch.count(), batch.bytes(), rows -> rows.addReads(batch), reads);
  }

  /**
   * Applies an entry. A write reads its old row too.
   *
   * @param payload must be intact
   * @param proposal has the reads that run with the entry; null if this node did not propose it
   */
  void apply(byte[] payload, @Nullable EntryProposal proposal, Runnable entry) {
    List<CommandBatch> batches = proposal == null ? List.of() : proposal.batches();
    int commands = EntryFormat.commandCount(payload);
    long bytes = payload.length;
    for (CommandBatch batch : batches) {
      commands += batch.count() - batch.writeCount();
      bytes += batch.bytes() - batch.maxLoggedBytes();
    }
    run(
        commands,
        bytes,
        rows -> {
          rows.addWrites(payload, table);
          batches.forEach(rows::addReads);
        },
        entry);
  }

  private void run(int commands, long bytes, Consumer<MetadataRowKeys> keys, Runnable work) {
    bytesUntilSample -= bytes;
    if (bytesUntilSample > 0 || commands == 0 || !state.isInitialized()) {
      work.run();
      return;
    }
    long before = state.store().diskReads();
    int keyCount = isCold ? hint(keys) : 0;
    work.run();
    sample(Math.max(commands, keyCount), state.store().diskReads() - before);
  }

  /** Returns the number of keys. */
  private int hint(Consumer<MetadataRowKeys> keys) {
    MetadataRowKeys rows = new MetadataRowKeys(state.reading());
    keys.accept(rows);
    if (rows.list().size() > 1) { // A single read has nothing to overlap with.
      state.store().readAhead(rows.list());
    }
    return rows.list().size();
  }

  private void sample(int lookups, long diskReads) {
    sampledLookups += lookups;
    sampledDiskReads += diskReads;
    boolean isWorthwhile =
        TablesReader.isReadAheadWorthwhile(
            Math.max(sampledLookups, SAMPLE_LOOKUPS), sampledDiskReads);
    if (isWorthwhile || sampledLookups >= SAMPLE_LOOKUPS) {
      isCold = isWorthwhile;
      bytesUntilSample = isCold ? 0 : BYTES_BETWEEN_SAMPLES;
      sampledLookups = 0;
      sampledDiskReads = 0;
    }
  }
}
