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
  /** Counting takes two system calls. So while pages are warm, most commands are not counted. */
  private static final int COMMANDS_BETWEEN_SAMPLES = 2048;

  /** A sample has at least this many commands, because one warm page proves little. */
  private static final int SAMPLE_COMMANDS = 64;

  private final CurrentState state;
  private final CommandTable table;
  private boolean isCold;
  private int commandsUntilSample;
  private int sampledCommands;
  private long sampledDiskReads;

  ColdPages(CurrentState state, CommandTable table) {
    this.state = state;
    this.table = table;
  }

  /** Runs the reads of a batch. */
  void read(CommandBatch batch, Runnable reads) {
    run(batch.count(), rows -> rows.addReads(batch), reads);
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
    for (CommandBatch batch : batches) {
      commands += batch.count() - batch.writeCount();
    }
    run(
        commands,
        rows -> {
          rows.addWrites(payload, table);
          batches.forEach(rows::addReads);
        },
        entry);
  }

  private void run(int commands, Consumer<MetadataRowKeys> keys, Runnable work) {
    commandsUntilSample = Math.max(0, commandsUntilSample - commands);
    if (commandsUntilSample > 0 || commands == 0 || !state.isInitialized()) {
      work.run();
      return;
    }
    long before = state.store().diskReads();
    if (isCold) {
      MetadataRowKeys rows = new MetadataRowKeys(state.reading());
      keys.accept(rows);
      if (rows.list().size() > 1) { // A single read has nothing to overlap with.
        state.store().readAhead(rows.list());
      }
    }
    work.run();
    sampledDiskReads += state.store().diskReads() - before;
    sampledCommands += commands;
    if (sampledCommands >= SAMPLE_COMMANDS) {
      endSample();
    }
  }

  private void endSample() {
    isCold = TablesReader.isReadAheadWorthwhile(sampledCommands, sampledDiskReads);
    commandsUntilSample = isCold ? 0 : COMMANDS_BETWEEN_SAMPLES;
    sampledCommands = 0;
    sampledDiskReads = 0;
  }
}
