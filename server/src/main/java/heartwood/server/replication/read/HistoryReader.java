package heartwood.server.replication.read;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandExecutor;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.HistoryRead;
import heartwood.server.command.Moment;
import heartwood.server.command.Timeline;
import heartwood.server.keyspace.CommandContext;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.Rights;
import heartwood.server.keyspace.limit.LongReadException;
import heartwood.server.replication.CurrentState;
import heartwood.server.types.DataTypes;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Runs reads of the past, with a keyspace of its own. Confined to the apply thread.
 *
 * <p>An answer about the past is final. It depends on no clock, future entry or leader, so these
 * reads never wait. Whether a key had expired depends on the requested time, which may be much
 * later than the last write before it.
 */
final class HistoryReader {
  private final Keyspace keyspace = new Keyspace(DataTypes.ALL);
  private final CommandExecutor executor;

  HistoryReader(LongAdder internalErrors) {
    executor = new CommandExecutor(keyspace, internalErrors);
    keyspace.budget().limitRows(CurrentState.MAX_SHORT_ROWS);
  }

  /** The view that the keyspace has loaded; consecutive reads of one revision share it. */
  private @Nullable ReadTxn view;

  private long viewRevision;

  /** Drops the view, after the state was replaced or its horizon has moved. */
  void forget() {
    view = null;
  }

  /** Finds the revision of a moment, and the time that decides which keys have expired. */
  static Moment.Resolved resolve(Moment moment, Timeline timeline) {
    if (moment instanceof Moment.Resolved resolved) {
      timeline.resolve(
          new Moment.Revision(resolved.revision()), 0); // Throws if the revision is no longer kept.
      return resolved;
    }
    Timeline.Point found = timeline.find(moment, 0);
    return new Moment.Resolved(found.revision(), found.stampMillis());
  }

  /** Refuses to continue a scan at a relative time, because it may now mean another revision. */
  static void requireLasting(
      Moment moment, Moment.Resolved resolved, CommandSpec spec, Arguments args) {
    boolean isTime = moment instanceof Moment.Now || moment instanceof Moment.Time;
    if (isTime && HistoryRead.goesOn(spec, args)) {
      throw new CommandException("ASOF use @" + resolved.revision() + " to continue this scan");
    }
  }

  /**
   * Runs a command on the state of a moment.
   *
   * @throws LongReadException when it must run on another thread
   */
  void read(
      CommandSpec spec,
      Arguments args,
      int database,
      Past past,
      Keyspace present,
      Moment.Resolved at,
      long seed,
      Rights rights,
      ReplySink reply) {
    ReadTxn txn = view;
    if (txn == null || viewRevision != at.revision()) {
      txn = past.at(at.revision());
      keyspace.loadPast(present, txn, at.revision());
      view = txn;
      viewRevision = at.revision();
    }
    executor.read(
        spec.keyspaceCommand(),
        args,
        database,
        txn,
        new CommandContext(at.millis(), seed, at.revision()).as(rights.inHistory()),
        reply);
  }

  int foundCount() {
    return keyspace.foundCount();
  }

  int missedCount() {
    return keyspace.missedCount();
  }
}
