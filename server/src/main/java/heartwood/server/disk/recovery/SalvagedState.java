package heartwood.server.disk.recovery;

import heartwood.engine.command.Timeline;
import heartwood.engine.command.acl.UserRepair;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.KeyspaceRepair;
import heartwood.engine.keyspace.LostRows;
import heartwood.engine.search.index.Backfill;
import heartwood.engine.version.Feature;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.storage.Applied;
import heartwood.storage.Cursor;
import heartwood.storage.Hole;
import heartwood.storage.Past;
import heartwood.storage.checked.CheckedTables;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.RowBatches;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.snapshot.StateRemains;
import heartwood.storage.version.VersionedStore;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Builds a sound state from a {@link SalvageSource}, and reports what it lacks. Confined to one
 * thread.
 */
final class SalvagedState {
  private static final int ENTRIES_PER_REPORT = 100_000;

  private final SalvageSource source;
  private final SalvageReport report;
  private final Consumer<String> progress;
  private final LostRows lost = new LostRows();
  private boolean areUsersInDoubt;
  private boolean hasStaleRows;

  SalvagedState(SalvageSource source, SalvageReport report, Consumer<String> progress) {
    this.source = source;
    this.report = report;
    this.progress = progress;
  }

  /** Fills an empty directory with the state that the replay begins with. */
  void writeBase(StateDirectory directory, Configuration members) {
    StateRemains remains = source.state();
    try (LmdbTables tables = directory.openTables()) {
      if (remains == null) {
        VersionedStore.initialize(
            tables, new Applied(0, 0, 0, 0, 0, ConfigurationCodec.encode(members)));
        return;
      }
      progress.accept("copying the intact rows");
      remains.copyTo(tables);
    }
    if (remains.keepsHistory()) {
      return;
    }
    progress.accept("dropping incomplete keys");
    remains.holes().forEach(lost::add);
    report.onOtherLoss(
        (lost.isEmpty() ? "" : lostRows(remains.lostRowCount()))
            + "The history up to "
            + Timeline.iso(remains.applied().stamp())
            + " and its pins are dropped. Its space is free once you delete the old files.");
    if (remains.mayBeStale() || (source.isCopy && !remains.isProven())) {
      onStaleRows();
    } else if (!remains.isProven()) {
      report.onOtherLoss(
          "The other rows have correct checksums, but their table's sum cannot be checked.");
    }
    edit(directory, this::prepareRows);
    edit(directory, this::repairRows);
    if (hasStaleRows) {
      progress.accept("reading every value");
      edit(directory, (store, editor) -> BrokenKeys.addTo(lost, store));
      edit(directory, this::repairRows);
    }
    try (LmdbTables tables = directory.openTables()) {
      remains.dropHistory(tables);
    }
  }

  private void onStaleRows() {
    hasStaleRows = true;
    areUsersInDoubt = true;
    report.onAllInDoubt("the state has pages of different moments, and nothing shows which ones");
    report.onOtherLoss(
        "Keys may also be missing. The report can name only those whose last change history still lists.");
  }

  /**
   * Opens the store, which rolls an interrupted checkpoint back, and lets the work edit its rows.
   */
  private static void edit(
      StateDirectory directory, BiConsumer<VersionedStore, LostRows.Editor> work) {
    LmdbTables tables = directory.openTables();
    try (VersionedStore store =
            VersionedStore.openStepped(
                tables,
                KeyspaceLifecycle.rowKinds(),
                VersionedStore.DEFAULT_OVERLAY_BYTES,
                () -> 0);
        RowBatches rows =
            new RowBatches(new CheckedTables(tables), VersionedStore.CURRENT_TABLE, false)) {
      long revision = store.applied().revision();
      work.accept(
          store,
          (key, value) ->
              rows.write(
                  key,
                  value == null
                      ? null
                      : ByteBuffer.allocate(Long.BYTES + value.length)
                          .putLong(revision)
                          .put(value)
                          .flip()));
    }
  }

  /**
   * Restores the secret that hashes the keys' names, and removes the rows of a later checkpoint.
   */
  private void prepareRows(VersionedStore store, LostRows.Editor editor) {
    byte[] secretKey = KeyspaceRepair.secretKey();
    try (Cursor rows = store.read().scan(new byte[0], new byte[0])) {
      while (rows.next()) {
        if (rows.born() > store.applied().revision()) {
          onStaleRows();
          lost.add(Hole.of(KeyLayout.bytes(rows.key())));
          editor.write(KeyLayout.bytes(rows.key()), null);
        }
      }
    }
    if (lost.covers(secretKey) || store.read().get(secretKey) == null) {
      byte[] secret = source.anyVersion(secretKey);
      if (secret == null) {
        throw Salvage.impossible(
            "the state has lost its first row, without which no key can be found");
      }
      editor.write(secretKey, secret);
    }
  }

  private void repairRows(VersionedStore store, LostRows.Editor editor) {
    long revision = store.applied().revision();
    try (Past.Changes changes = store.past().changes(store.horizon(), revision)) {
      new KeyspaceRepair(store.read(), lost, editor, report).run(changes, hasStaleRows);
    }
    Backfill.restartAll(store, editor);
    // This precedes the replay. A head in a state without users would renumber those of the log.
    if (lost.mayInclude(KeyLayout.USER) && Feature.USERS.isIn(store.rules())) {
      UserRepair.restoreHead(store.read(), revision, editor);
      report.onOtherLoss("Users may be missing: see ACL LIST.");
    }
  }

  /** Applies the log. A copy ends at its first gap, so that it is one moment of its source. */
  void replay(RestoredState state) {
    DoubtfulWrites doubts = new DoubtfulWrites(report);
    MovedCuts cuts =
        new MovedCuts(
            source.losesRows() || source.hasGap() ? Set.of(source.stateIndex() + 1) : Set.of());
    if (source.losesRows()) {
      state.replay().observe(doubts);
    }
    if (source.stateIndex() < source.log.baseIndex()) {
      report.onAllInDoubt("the state is older than the beginning of the log");
    }
    progress.accept("replaying the log");
    source.log.forEach(
        entry -> {
          Applied at = state.applied();
          if (entry.index() <= at.index() || (source.isCopy && entry.index() > at.index() + 1)) {
            return;
          }
          if (entry.index() > at.index() + 1) {
            reportLost(entry.index() - at.index() - 1, "entry", "entries", at);
            state.replay().observe(doubts);
            state
                .replay()
                .apply(
                    new LogEntry(entry.index() - 1, at.term(), EntryKind.NOOP, new byte[0]),
                    Long.MAX_VALUE);
          }
          state.apply(entry);
          if (state.hasSkipped()) { // The report lists the keys of the skipped commands.
            state.replay().observe(doubts);
          }
          if (!source.losesRows() && !state.hasSkipped() && source.contradicts(state.applied())) {
            report.onAllInDoubt("the log does not replay to the last checkpoint");
          }
          cuts.onApplied(entry, state.replay().isCut());
          if (entry.index() % ENTRIES_PER_REPORT == 0) {
            progress.accept(
                "log: entry " + entry.index() + " of " + source.lastIndex() + " applied");
          }
        });
    if (!cuts.lines().isEmpty()) {
      report.onAllInDoubt(
          "a step budget had put off commands, which may now have run twice or not at all");
    }
    state.skipReport().forEach(report::onOtherLoss);
  }

  /**
   * Reports the entries and journal records that a damaged log has lost after the replayed ones.
   */
  void reportLostEnd(Applied at) {
    long entries = Math.max(source.lastIndex(), source.log.minLastIndex()) - at.index();
    long records = source.isLogSound ? 0 : source.log.lostEndRecords();
    if (entries > 0) {
      reportLost(entries, "entry", "entries", at);
    }
    if (records != 0) {
      reportLost(records, "record", "records", at);
    }
  }

  private static String lostRows(long count) {
    return count == 1
        ? "About 1 row of the state is lost. "
        : "About " + count + " rows of the state are lost. ";
  }

  /**
   * @param count negative if unknown
   */
  private void reportLost(long count, String one, String many, Applied at) {
    areUsersInDoubt |= !source.includesLastCheckpoint() && (!source.isCopy || source.hasGap());
    report.onOtherLoss(
        (count < 0 ? "Any entries" : count + " " + (count == 1 ? one : many))
            + " of the log after "
            + Timeline.iso(at.stamp())
            + " (entry "
            + at.index()
            + (count == 1 ? ") is LOST. The keys that it" : ") are LOST. The keys that they")
            + " wrote cannot be named, and have their earlier values.");
  }

  /** Turns users off if their passwords or rights may be lost, so that the loss opens no access. */
  void protectUsers(RestoredState state) {
    if (areUsersInDoubt || UserRepair.mayLackDefault(lost)) {
      state.write(keyspace -> UserRepair.turnOff(keyspace, areUsersInDoubt));
      report.onOtherLoss(
          (areUsersInDoubt ? "All users are" : "The default user is")
              + " turned OFF, because passwords or rights may be lost. Start the node with --rescue-password SECRET, and log in on its machine with AUTH rescue SECRET. Then check ACL LIST, and run ACL SETUSER NAME on >PASSWORD.");
    }
  }
}
