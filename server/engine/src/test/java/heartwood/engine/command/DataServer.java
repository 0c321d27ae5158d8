package heartwood.engine.command;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.history.PlannedRewind;
import heartwood.engine.command.transaction.CommandQueue;
import heartwood.engine.command.transaction.TransactionCommands;
import heartwood.engine.command.transaction.TransactionRequest;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.ExpirySweep;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.StrictStore;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.search.index.Backfill;
import heartwood.engine.search.index.Indexer;
import heartwood.engine.types.DataCommands;
import heartwood.engine.types.DataTypes;
import heartwood.resp.ReplySink;
import heartwood.storage.Applied;
import heartwood.storage.ReadTxn;
import heartwood.storage.Sender;
import heartwood.storage.Store;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The data commands over a store in memory, on a clock of its own. Each command is an entry, but
 * over a store of the caller's, who then ends the entries.
 */
public final class DataServer implements Server {
  public final StrictStore store = new StrictStore();
  private final Store present;
  private final boolean isEntryEndedByCaller;

  /** Each server has its own, because the caches of scripts and libraries belong to the table. */
  public final CommandTable table;

  public final KeyspaceLifecycle lifecycle;
  public final Keyspace keyspace;
  public final CommandExecutor executor;
  private final TreeSink sink = new TreeSink();
  public long stampMillis = 1_700_000_000_000L;
  public long revision;
  public int database;

  /** Who writes the next commands. */
  public @Nullable Author author;

  /** Their connection. History records it only together with an author. */
  public Sender sender = Sender.UNKNOWN;

  private long entryIndex;
  public int sweepRows = 3;

  public DataServer() {
    table = newTable();
    lifecycle = new KeyspaceLifecycle(DataTypes.ALL, Indexer::new);
    keyspace = lifecycle.keyspace();
    executor = new CommandExecutor(lifecycle);
    present = store;
    isEntryEndedByCaller = false;
    initialize();
  }

  public DataServer(Store anyStore) {
    this(anyStore, newTable(), DataTypes.ALL);
  }

  public DataServer(Store anyStore, CommandTable table, List<DataType> types) {
    this.table = table;
    lifecycle = new KeyspaceLifecycle(types, Indexer::new);
    keyspace = lifecycle.keyspace();
    executor = new CommandExecutor(lifecycle);
    present = anyStore;
    isEntryEndedByCaller = true;
    revision = 1;
    initialize();
    endEntry();
  }

  public static CommandTable newTable() {
    CommandTable table = new CommandTable();
    DataCommands.register(table);
    return table;
  }

  /** Goes on with a store behind the last entry that it holds. */
  public static DataServer resumed(Store store) {
    return new DataServer(store, store.applied());
  }

  private DataServer(Store store, Applied applied) {
    table = newTable();
    lifecycle = new KeyspaceLifecycle(DataTypes.ALL, Indexer::new);
    keyspace = lifecycle.keyspace();
    executor = new CommandExecutor(lifecycle);
    present = store;
    isEntryEndedByCaller = true;
    revision = applied.revision();
    entryIndex = applied.index();
    stampMillis = applied.stamp();
    lifecycle.load(store);
  }

  private void initialize() {
    try (WriteTxn txn = present.write(revision)) {
      KeyspaceLifecycle.initialize(txn, new byte[16], Keyspace.DEFAULT_DATABASES);
      txn.commit();
    }
    lifecycle.load(present);
  }

  public CommandContext context() {
    return new CommandContext(stampMillis, 42, revision);
  }

  @Override
  public Object call(byte[]... command) {
    Arguments args = Arguments.of(command);
    if (args.is(0, "select")) {
      database = Integer.parseInt(args.text(1));
      return "OK";
    }
    CommandSpec spec = table.lookup(args);
    if (spec == null) {
      return "-" + table.unknown(args);
    }
    if (!spec.accepts(args.count())) {
      return "-" + spec.wrongArgumentCount();
    }
    if (spec.isRead()) {
      executor.read(spec.keyspaceCommand(), args, database, present.read(), context(), sink);
    } else {
      write(spec, args, sink);
      maybeEndEntry();
    }
    return sink.take();
  }

  /** Runs a write as the next revision, and leaves its entry open. */
  public void write(CommandSpec spec, Arguments args, ReplySink reply) {
    WriteTxn txn = present.write(++revision, spec.id());
    executor.write(
        spec.keyspaceCommand(), args, database, txn, context().by(author, sender), reply);
  }

  /** The same for the id of any command, also an internal one. Returns the reply. */
  public Object write(int commandId, Arguments args) {
    TreeSink reply = new TreeSink();
    write(table.requireId(commandId), args, reply);
    return reply.take();
  }

  /** Runs commands as one revision, and leaves its entry open. */
  public Object exec(List<byte[][]> commands) {
    CommandQueue queued = new CommandQueue();
    for (byte[][] command : commands) {
      Arguments args = Arguments.of(command);
      queued.add(requireNonNull(table.lookup(args)), args);
    }
    return write(
        TransactionCommands.of(table).run().id(),
        TransactionRequest.of(ByteBuffer.allocate(0), queued));
  }

  /**
   * Logs the slices that a leader would log for a REWIND, and returns the reply of the last one.
   *
   * @param goesOn is asked between two slices, and between a plan and its patch, with the number of
   *     earlier such calls
   */
  public Object rewind(String line, JobLimits limits, IntPredicate goesOn) {
    long job = revision + 1;
    Object reply =
        write(
            SlicedRewind.BEGIN, SlicedRewind.begin(Arguments.of(CommandLine.parse(line)), limits));
    endEntry();
    lifecycle.begin(present.read(), context());
    PlannedRewind planned =
        PlannedRewind.isPlanned(keyspace, job)
            ? new PlannedRewind(table, Arguments.of(CommandLine.parse(line)), job)
            : null;
    for (int slices = 0; reply.equals("UNFINISHED"); slices++) {
      Author operator = author;
      Arguments step =
          planned == null
              ? SlicedRewind.slice(job)
              : planned.nextStep(executor, present.read(), database, context());
      if (!goesOn.test(slices)) {
        break;
      }
      author = planned == null ? author : operator;
      reply = write(planned == null ? SlicedRewind.SLICE : SlicedRewind.PATCH, step);
      endEntry();
    }
    return reply;
  }

  /** Runs a read as of a revision of the past. */
  public Object callAt(long pastRevision, byte[]... command) {
    Arguments args = Arguments.of(command);
    CommandSpec spec = requireNonNull(table.lookup(args));
    ReadTxn view = present.past().at(pastRevision);
    KeyspaceLifecycle ofView = new KeyspaceLifecycle(keyspace.types().all());
    ofView.loadPast(keyspace, view, pastRevision);
    CommandContext of =
        new CommandContext(keyspace.history().stampOf(pastRevision), 42, pastRevision);
    new CommandExecutor(ofView).read(spec.keyspaceCommand(), args, database, view, of, sink);
    return sink.take();
  }

  /** Runs a command that then fails through our own fault. */
  public Object callAndFail(byte[]... command) {
    Arguments args = Arguments.of(command);
    CommandSpec spec = table.lookup(args);
    if (spec == null || !spec.isWrite()) {
      return "OK";
    }
    KeyspaceCommand failing =
        (arguments, commandKeyspace, reply) -> {
          spec.keyspaceCommand().run(arguments, commandKeyspace, reply);
          throw new IllegalStateException("as planned");
        };
    revision++;
    executor.write(failing, args, database, present.write(revision), context(), sink);
    maybeEndEntry();
    Object reply = sink.take();
    return reply.toString().startsWith("-") ? "-ERR internal error" : reply;
  }

  /** Deletes expired keys, as the leader proposes it from time to time. */
  public void sweepExpired(int budgetKeys) {
    revision++;
    lifecycle.begin(present.write(revision, RevisionCauses.EXPIRED), context());
    new ExpirySweep(keyspace).run(budgetKeys);
    lifecycle.commit();
    maybeEndEntry();
  }

  /** Does a slice of a backfill, as a sweep entry does. Returns whether more is left. */
  public boolean backfill(long maxRows) {
    revision++;
    lifecycle.begin(present.write(revision), context());
    new Backfill(keyspace).run(maxRows);
    lifecycle.commit();
    maybeEndEntry();
    return new Backfill(keyspace).isDue();
  }

  /** Sets the memory that one command may hold, as an entry of the leader does. */
  public void setBudget(long bytes) {
    try (WriteTxn txn = present.write(++revision)) {
      keyspace.meter().writeBudget(txn, bytes);
      txn.commit();
    }
    endEntry();
  }

  private void maybeEndEntry() {
    if (!isEntryEndedByCaller) {
      endEntry();
    }
  }

  /** In a revision of its own if the caller ends entries, as in the log. */
  public void endEntry() {
    long horizon = Long.MAX_VALUE;
    if (isEntryEndedByCaller) {
      revision++;
      entryIndex++;
      horizon = present.past().horizon() + 1;
    } else if (revision == present.applied().revision()) {
      revision++; // The entry has no command.
    }
    try (WriteTxn txn = present.write(revision)) {
      lifecycle.endEntry(txn, sweepRows, horizon);
      txn.commit();
    }
    present.applied(
        new Applied(entryIndex, 0, revision, stampMillis, present.digest(), new byte[0]));
  }

  /** Forgets what is in memory, as after a start. */
  public void reload() {
    lifecycle.load(present);
  }

  @Override
  public void close() {}
}
