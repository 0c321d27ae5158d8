package heartwood.server.replication.read;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandExecutor;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.HistoryRead;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.Moment;
import heartwood.engine.command.Timeline;
import heartwood.engine.keyspace.CacheAccess.Lookup;
import heartwood.engine.keyspace.CommandClock;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.engine.search.command.CursorCommand;
import heartwood.engine.search.command.Cursors;
import heartwood.engine.types.DataTypes;
import heartwood.raft.core.SplitMix64;
import heartwood.resp.ReplySink;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.ReadableState;
import heartwood.server.replication.read.Reads.Mode;
import heartwood.storage.ReadTxn;
import heartwood.storage.Sender;
import org.jspecify.annotations.Nullable;

/**
 * Runs a client's read, on the apply thread and on readers alike. It decides which revision and
 * time the read sees, which rights apply there, and whether the log's time is recent enough for the
 * reply. Confined to the thread of its state.
 *
 * <p>A reply about history is final, so it never depends on a later time. Whether a key had expired
 * depends on the requested time, which may be much later than the last write before it.
 */
final class ReadRunner {
  /**
   * The maximum age of the stamp from which TTLs are computed. So a client that keeps requesting
   * them causes at most one entry in this time, not one per request.
   */
  private static final int MAX_TTL_BASE_AGE_MILLIS = 10;

  private final ReadableState state;
  private final Cursors cursors;
  private final ReadTimes times;
  private final SplitMix64 seeds;
  private final Arguments arguments = new Arguments();

  /** Runs reads of a moment, on a keyspace of its own. Null until the first one. */
  private @Nullable CommandExecutor history;

  /** The rows that {@link #history} has loaded. Consecutive reads of one revision share them. */
  private @Nullable ReadTxn historyRows;

  private long historyRevision;

  /**
   * Whether the running read names a moment. Such a read gets no cursors, because any node may get
   * its next page.
   */
  private boolean hasMoment;

  /** Whether the last read has computed TTLs from the node's clock, and not from the log's time. */
  private boolean hasClock;

  /** The keyspace of the last read; null if that ran no command. */
  private @Nullable Keyspace last;

  private Runnable onLarge =
      () -> {
        throw new LongReadException();
      };

  ReadRunner(ReadableState state, Cursors cursors, ReadTimes times, long seed) {
    this.times = times;
    this.cursors = cursors;
    this.state = state;
    this.seeds = new SplitMix64(seed);
  }

  /** A runner for another thread. */
  ReadRunner forkTo(ReaderSnapshot snapshot) {
    return new ReadRunner(snapshot, cursors, times, seeds.nextLong());
  }

  /**
   * Sets the action that runs when a read needs much memory. The read continues if the action
   * returns. By default it throws {@link LongReadException}.
   */
  void onLarge(Runnable action) {
    onLarge = action;
  }

  /** Drops the cached rows of history, because the state or its horizon has changed. */
  void forgetHistory() {
    historyRows = null;
  }

  /**
   * Runs a read of a batch, and writes its reply.
   *
   * @param rights of its user, as of this state
   * @param clockMillis remaining times are counted from this time, if it is later than the log's
   * @throws LongReadException if it exceeds the budget of the state's keyspace. The caller must
   *     then drop the reply
   */
  void run(CommandBatch batch, int operation, Rights rights, long clockMillis, ReplySink reply) {
    last = null;
    batch.arguments(operation, arguments);
    hasMoment = batch.isPastRead(operation);
    hasClock = clockMillis != 0;
    Lookup ofClient = batch.client(operation).isNoTouch() ? Lookup.COUNTED : Lookup.USE;
    state.keyspace().participants().cache().lookups(hasMoment ? Lookup.IGNORED : ofClient);
    try {
      if (hasMoment) {
        runAtMoment(batch, operation, rights, clockMillis, reply);
      } else {
        runCurrent(batch.spec(operation), batch.database(operation), rights, clockMillis, reply);
      }
    } finally {
      state.keyspace().participants().cache().lookups(Lookup.USE);
    }
  }

  /** Runs a read of the current state that is encoded as in an entry, and writes its reply. */
  void run(CommandSpec spec, byte[] command, Rights rights, ReplySink reply) {
    CommandHeader.decodeArguments(command, 0, arguments);
    runCurrent(spec, CommandHeader.database(command, 0), rights, 0, reply);
  }

  private void runCurrent(
      CommandSpec spec, int database, Rights rights, long clockMillis, ReplySink reply) {
    requireFewArguments(spec);
    long stamp = state.stampMillis();
    CommandContext context =
        new CommandContext(
            stamp,
            seeds.nextLong(),
            state.revision(),
            Math.max(stamp, clockMillis),
            rights,
            null,
            Sender.UNKNOWN);
    state.keyspace().participants().scriptClock().countReadsIn(times);
    execute(state.executor(), spec, database, state.rows(), context, reply);
  }

  private void runAtMoment(
      CommandBatch batch, int operation, Rights rights, long clockMillis, ReplySink reply) {
    Moment moment = batch.moment(operation);
    CommandSpec spec = batch.spec(operation);
    long mark = reply.mark();
    try {
      Moment.Resolved at = resolve(moment, spec);
      if (batch.isWithRevision(operation)) {
        reply.array(spec.isRead() ? 3 : 2);
        reply.integer(at.revision());
        reply.integer(at.millis());
      }
      if (spec.isRead() && moment instanceof Moment.Now) {
        runCurrent(spec, batch.database(operation), rights, clockMillis, reply);
      } else if (spec.isRead()) {
        runInHistory(spec, batch.database(operation), at, rights, reply);
      } else if (moment instanceof Moment.Now) {
        // The client may read any key at the time that it gets here.
        last = state.keyspace();
        last.clock().dependOn(last.databases().nextExpiry());
      }
    } catch (CommandException e) {
      reply.rollback(mark);
      reply.error(e.reply());
    }
  }

  /** Finds the revision of a moment, and the time that decides which keys have expired. */
  private Moment.Resolved resolve(Moment moment, CommandSpec spec) {
    Timeline timeline = new Timeline(state.reading());
    if (moment instanceof Moment.Resolved resolved) {
      // This throws if the revision is no longer kept.
      timeline.resolve(new Moment.Revision(resolved.revision()), 0);
      return resolved;
    }
    Timeline.Point found = timeline.find(moment, 0);
    // A relative time may mean another revision than it did when the scan began.
    boolean isTime = moment instanceof Moment.Now || moment instanceof Moment.Time;
    if (isTime && HistoryRead.goesOn(spec, arguments)) {
      throw new CommandException("ASOF use @" + found.revision() + " to continue this scan");
    }
    return new Moment.Resolved(found.revision(), found.stampMillis());
  }

  private void runInHistory(
      CommandSpec spec, int database, Moment.Resolved at, Rights rights, ReplySink reply) {
    requireFewArguments(spec);
    if (history == null) {
      history = new CommandExecutor(new KeyspaceLifecycle(DataTypes.ALL), state.internalErrors());
      history.lifecycle().keyspace().budget().copyLimitsOf(state.keyspace().budget());
    }
    if (historyRows == null || historyRevision != at.revision()) {
      ReadTxn rows = state.past().at(at.revision());
      history.lifecycle().loadPast(state.keyspace(), rows, at.revision());
      historyRows = rows;
      historyRevision = at.revision();
    }
    CommandContext context =
        new CommandContext(at.millis(), seeds.nextLong(), at.revision()).as(rights.inHistory());
    execute(history, spec, database, historyRows, context, reply);
  }

  private void execute(
      CommandExecutor executor,
      CommandSpec spec,
      int database,
      ReadTxn rows,
      CommandContext context,
      ReplySink reply) {
    Keyspace keyspace = executor.lifecycle().keyspace();
    last = keyspace;
    KeyspaceCommand command = spec.keyspaceCommand();
    if (command instanceof CursorCommand paged && !hasMoment) {
      command = paged.with(cursors);
    }
    keyspace.meter().watchLargeRead(onLarge);
    try {
      executor.read(command, arguments, database, rows, context, reply);
    } finally {
      keyspace.meter().watchLargeRead(null);
    }
  }

  /**
   * Makes a read with very many arguments a long read. Each argument counts as a row, because
   * commands such as MGET read one for each.
   */
  private void requireFewArguments(CommandSpec spec) {
    CarriedCommands carried = spec.carried();
    long count = arguments.count();
    if (carried != null) {
      long[] inner = {0};
      carried.forEach(arguments, (command, its, database) -> inner[0] += its.count());
      count += inner[0];
    }
    if (count > state.keyspace().budget().maxRows()) {
      throw new LongReadException();
    }
  }

  /** The arguments of the last read. */
  Arguments arguments() {
    return arguments;
  }

  /** How many lookups of the last read found a key. */
  int foundCount() {
    return last == null ? 0 : last.command().foundCount();
  }

  int missedCount() {
    return last == null ? 0 : last.command().missedCount();
  }

  /** How many lookups of the last read found a cache key. */
  int cacheFoundCount() {
    return last == null ? 0 : last.participants().cache().foundCount();
  }

  int cacheMissedCount() {
    return last == null ? 0 : last.participants().cache().missedCount();
  }

  /** Adds the lookups of the last read to the node's counters. */
  void countIn(KeyspaceCounters counters) {
    counters.onRead(foundCount(), missedCount());
    counters.onCacheRead(cacheFoundCount(), cacheMissedCount());
  }

  /**
   * Whether the last read must be repeated at a later log time: the log's time is before the read's
   * arrival, and the reply involves a key that had expired by then, or a time that is too old. A
   * timestamp after the arrival is always late enough, however long the read has waited.
   */
  boolean isOutdated(ReadBatch batch) {
    long sinceMillis = batch.sinceMillis;
    CommandClock clock = state.keyspace().clock();
    return last == state.keyspace()
        && state.stampMillis() < sinceMillis
        && (clock.soonestExpiryMet() <= sinceMillis
            || (clock.hasToldTime() && !hasClock && isTooOldForTtls(sinceMillis)));
  }

  /**
   * Whether {@link #isOutdated} might be true at the end of a read that is not finished. The read
   * may still find a key that expires, reply with a remaining time, or name a recent moment.
   *
   * @param hasBegun whether this runner has just run a part of the read. A plain command has
   *     resolved its moments by then
   */
  boolean mayBeOutdated(PendingRead read, boolean hasBegun) {
    CommandBatch commands = read.batch.commands;
    int operation = read.operation;
    long sinceMillis = read.batch.sinceMillis;
    boolean needsOnlyExpiries =
        read.batch.mode == Mode.ALONE
            && hasBegun
            && last != null
            && PreparedReads.isPlain(commands, operation);
    return state.stampMillis() < sinceMillis
        && (!commands.isPastRead(operation) || commands.moment(operation) instanceof Moment.Now)
        && ((hasBegun && isOutdated(read.batch))
            || (!needsOnlyExpiries && isTooOldForTtls(sinceMillis))
            || state.reading().databases().nextExpiry() <= sinceMillis);
  }

  private boolean isTooOldForTtls(long sinceMillis) {
    return sinceMillis - state.stampMillis() >= MAX_TTL_BASE_AGE_MILLIS;
  }
}
