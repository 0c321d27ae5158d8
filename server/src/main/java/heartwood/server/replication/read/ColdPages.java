package heartwood.server.replication.read;

import heartwood.engine.command.CommandTable;
import heartwood.engine.keyspace.Keyspace;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.EntryProposal;
import heartwood.storage.TablesReader;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Requests the pages for the commands of a batch or an entry together, while commands find their
 * pages on disk and not in memory. Otherwise each major page fault would stop the apply thread
 * until the disk answers. This is only a hint, and changes no reply. The same counts tell {@link
 * ParallelReads} when reads wait for the disk. Confined to the apply thread, except {@link #hint}.
 *
 * <p>The hint works only on 64-bit Linux.
 */
final class ColdPages {
  /**
   * While pages are in memory, disk reads are counted only once in this many bytes of commands,
   * because counting takes two system calls.
   */
  private static final int BYTES_BETWEEN_SAMPLES = 32 << 10;

  /** The counting pauses only after this many lookups with few disk reads. */
  private static final int SAMPLE_LOOKUPS = 64;

  private final CurrentState state;
  private final CommandTable table;
  private final Sample ofApply = new Sample();
  private final Sample ofReaders = new Sample();
  private long bytesUntilSample;

  /** How many more lookups must avoid the disk before {@link #haveReadsWaited} turns false. */
  private long missingWarmLookups;

  ColdPages(CurrentState state, CommandTable table) {
    this.state = state;
    this.table = table;
  }

  /** Runs the reads of a batch. */
  void read(CommandBatch batch, Runnable reads) {
    run(batch.count(), batch.bytes(), rows -> rows.addReads(batch), reads, true);
  }

  /** Runs the dry runs of a batch's lone writes: see {@link DryRuns}. */
  void look(CommandBatch batch, Runnable look) {
    run(batch.count(), batch.bytes(), rows -> rows.addAll(batch, batch::isLone), look, false);
  }

  /** Whether a recent read has waited for the disk. */
  boolean haveReadsWaited() {
    return missingWarmLookups > 0;
  }

  /** Whether readers should request their pages ahead. */
  boolean areReadersCold() {
    return ofReaders.isCold;
  }

  /** Counts the lookups and disk reads of a batch that a reader thread has run. */
  void onReader(int lookups, long diskReads) {
    ofReaders.add(lookups, diskReads);
    onLookups(lookups, diskReads, true);
  }

  private void onLookups(int lookups, long diskReads, boolean areOfReads) {
    if (diskReads > 0) {
      state.store().preloader().onDiskReads(diskReads);
    }
    if (areOfReads) {
      missingWarmLookups =
          diskReads > 0 ? Readers.WARM_LOOKUPS : Math.max(0, missingWarmLookups - lookups);
    }
  }

  /**
   * Runs {@code entry}, which applies an entry. The keys of its writes are requested too, because a
   * write reads its old row.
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
        entry,
        false);
  }

  private void run(
      int commands, long bytes, Consumer<MetadataRowKeys> keys, Runnable work, boolean isRead) {
    bytesUntilSample -= bytes;
    if (bytesUntilSample > 0 || commands == 0 || !state.isInitialized()) {
      work.run();
      return;
    }
    long before = state.store().diskReads();
    int keyCount = ofApply.isCold ? hint(state.reading(), keys, state.store()::readAhead) : 0;
    work.run();
    int lookups = Math.max(commands, keyCount);
    long diskReads = state.store().diskReads() - before;
    if (ofApply.add(lookups, diskReads)) {
      bytesUntilSample = ofApply.isCold ? 0 : BYTES_BETWEEN_SAMPLES;
    }
    onLookups(lookups, diskReads, isRead);
  }

  /** Requests the pages of some keys, on the thread of the keyspace. Returns the number of keys. */
  static int hint(
      Keyspace keyspace, Consumer<MetadataRowKeys> keys, Consumer<List<byte[]>> readAhead) {
    MetadataRowKeys rows = new MetadataRowKeys(keyspace);
    keys.accept(rows);
    if (rows.list().size() > 1) { // A single read has nothing to overlap with.
      readAhead.accept(rows.list());
    }
    return rows.list().size();
  }

  /** Decides from the latest lookups whether hints are worthwhile. */
  private static final class Sample {
    boolean isCold;
    private long lookups;
    private long diskReads;

    /** Returns true if this completes a sample. */
    boolean add(int moreLookups, long moreDiskReads) {
      lookups += moreLookups;
      diskReads += moreDiskReads;
      boolean isWorthwhile =
          TablesReader.isReadAheadWorthwhile(Math.max(lookups, SAMPLE_LOOKUPS), diskReads);
      if (!isWorthwhile && lookups < SAMPLE_LOOKUPS) {
        return false;
      }
      isCold = isWorthwhile;
      lookups = 0;
      diskReads = 0;
      return true;
    }
  }
}
