package heartwood.server.recovery;

import heartwood.server.StartException;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandExecutor;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Moment;
import heartwood.server.command.SilentSink;
import heartwood.server.command.SlicedRewind;
import heartwood.server.command.Timeline;
import heartwood.server.config.MemoryBounds;
import heartwood.server.keyspace.CommandContext;
import heartwood.server.keyspace.JobLimits;
import heartwood.server.keyspace.Jobs;
import heartwood.server.keyspace.Keyspace;
import heartwood.storage.Applied;
import heartwood.storage.WriteTxn;
import heartwood.storage.version.VersionedStore;

/**
 * Takes the keys of a state back to a moment in its history, as REWIND DB does for each database. A
 * restore needs it if no backup begins before the moment. Confined to one thread.
 */
final class StateRewind {
  private final VersionedStore store;
  private final CommandTable table;
  private final Keyspace keyspace = new Keyspace();
  private final CommandExecutor executor = new CommandExecutor(keyspace);

  /** Takes the cursor from the reply of a page. */
  private static final class PageReply extends SilentSink {
    String cursor = "0";
    String error = "";

    @Override
    public void bulk(String value) {
      cursor = value;
    }

    @Override
    public void error(String message) {
      error = message;
    }
  }

  StateRewind(VersionedStore store, CommandTable table) {
    this.store = store;
    this.table = table;
    keyspace.meter().afford(MemoryBounds.AFFORDABLE_BUDGET_BYTES);
    keyspace.load(store);
  }

  /**
   * Finds a moment in the state's history.
   *
   * @param mayMissKeys whether to go on if the history may lack keys
   * @throws StartException if the history does not have the moment
   */
  Timeline.Point find(Moment moment, boolean mayMissKeys) {
    Applied base = store.applied();
    keyspace.begin(store.read(), new CommandContext(base.stamp(), 0, base.revision()));
    String tooEarly =
        "the moment is before @"
            + base.revision()
            + " ("
            + Timeline.iso(base.stamp())
            + "), where the backup begins";
    Timeline.Point point;
    try {
      point = new Timeline(keyspace).find(moment, base.stamp());
    } catch (CommandException e) {
      throw new StartException(tooEarly + ", and not in its history: " + e.reply());
    }
    if (point.revision() == 0) {
      throw new StartException("the moment is before the cluster's first write");
    }
    if (!mayMissKeys && keyspace.at(point.revision(), point.stampMillis()).mayHideKeys()) {
      throw new StartException(
          tooEarly
              + ". Its history has the moment, but may lack keys that were excluded, trimmed or purged."
              + " To restore all others, use --allow-missing.");
    }
    return point;
  }

  void rewindTo(Timeline.Point point) {
    keyspace.load(store); // Entries may have been applied since the moment was found.
    for (int database = 0; database < keyspace.databases().count(); database++) {
      String cursor = "0";
      do {
        cursor = rewindPage(database, point.revision(), cursor);
      } while (!cursor.equals("0"));
    }
  }

  private String rewindPage(int database, long revision, String cursor) {
    long seen = store.applied().revision();
    long job = seen + 1;
    Arguments rewind =
        Arguments.of("REWIND", "DB", "TO", "@" + revision, "CONFIRM", "@" + seen, "CURSOR", cursor);
    PageReply reply =
        step(SlicedRewind.BEGIN, SlicedRewind.begin(rewind, JobLimits.DEFAULT), database);
    while (Jobs.isRunning(store.read(), job, store.applied().stamp())) {
      reply = step(SlicedRewind.SLICE, SlicedRewind.slice(job), database);
    }
    return reply.cursor;
  }

  /** Applies a command as an entry of its own. */
  private PageReply step(int commandId, Arguments arguments, int database) {
    Applied at = store.applied();
    long revision = at.revision() + 1;
    PageReply reply = new PageReply();
    executor.write(
        table.requireId(commandId).keyspaceCommand(),
        arguments,
        database,
        store.write(revision, commandId),
        new CommandContext(at.stamp(), 0, revision),
        reply);
    if (!reply.error.isEmpty()) {
      throw new StartException("cannot rewind database " + database + ": " + reply.error);
    }
    try (WriteTxn counts = store.write(revision + 1)) {
      keyspace.endEntry(counts, 0, store.horizon() + 1);
      counts.commit();
    }
    store.applied(
        new Applied(
            at.index() + 1,
            at.term(),
            revision + 1,
            at.stamp(),
            store.digest(),
            at.configuration()));
    if (store.isFull()) {
      store.checkpoint();
    }
    return reply;
  }
}
