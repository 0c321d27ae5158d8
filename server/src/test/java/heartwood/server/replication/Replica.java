package heartwood.server.replication;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DataServer;
import heartwood.engine.command.OnceRequest;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.OnceToken;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.engine.version.ClusterVersion;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.resp.Request;
import heartwood.resp.RespVersion;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.net.connection.SteppedLoop;
import heartwood.server.net.reply.Outboxes;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.replication.read.ReadClock;
import heartwood.server.replication.read.Readers;
import heartwood.server.replication.read.Reads;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.SlowLog;
import heartwood.server.threads.Loop;
import heartwood.storage.Tables;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A state machine over tables in memory, by a clock of its own. Confined. */
final class Replica {
  private static final long OVERLAY_BYTES = 1 << 20;

  /** What was answered, in order, as {@code client reply}. */
  final List<String> answers = new ArrayList<>();

  /** The most answers that one wake-up of the event loop has carried. */
  int largestFlush;

  private final Outboxes replies = new Outboxes(Runnable::run);
  private final Loop loop = new SteppedLoop(this::runOnLoop, () -> 0);
  final MemoryTables tables;
  final VersionedStore store;
  final ReplicatedKeyspace state;
  final KeyspaceCounters counters = new KeyspaceCounters();
  final CommandTable table;
  private final Map<String, TestClient> clients = new HashMap<>();
  final List<Runnable> readers = new ArrayList<>();
  final List<Throwable> failures = new ArrayList<>();
  Readers.Policy policy = Readers.Policy.NEVER;
  long clockMillis;
  int timeRequests;
  @Nullable RuntimeException loopFailure;
  private long index;

  Replica() {
    this(new MemoryTables(), DataServer.newTable());
  }

  Replica(MemoryTables tables, CommandTable table) {
    this(tables, tables, table);
  }

  /**
   * @param decorated what the store uses in place of the tables
   */
  Replica(MemoryTables tables, Tables decorated, CommandTable table) {
    this(
        tables,
        VersionedStore.openStepped(
            decorated, KeyspaceLifecycle.rowKinds(), OVERLAY_BYTES, () -> Long.MAX_VALUE),
        table);
  }

  Replica(MemoryTables tables, VersionedStore store, CommandTable table) {
    this.tables = tables;
    this.table = table;
    this.store = store;

    CommandObserver observer =
        new CommandObserver(
            new SlowLog(new LiveConfig(ServerConfig.defaults(), null), Clock.systemUTC()));
    state =
        new ReplicatedKeyspace(
            store,
            table,
            replies,
            new ReadClock(() -> clockMillis, () -> 0, atLeastMillis -> timeRequests++),
            observer,
            counters,
            new Readers(
                longRead -> {
                  longRead.run();
                  assertThat(failures).isEmpty();
                },
                new Readers.Pool(Runnable::run, 1),
                readers::add,
                Runnable::run,
                () -> Long.MAX_VALUE,
                () -> policy,
                failures::add));
    index = state.appliedIndex();
  }

  /** What a new process finds: the tables, as of the last checkpoint. */
  Replica restarted() {
    return new Replica(tables.restart(), DataServer.newTable());
  }

  private void runOnLoop(Runnable delivery) {
    int before = answers.size();
    delivery.run();
    largestFlush = Math.max(largestFlush, answers.size() - before);
    if (loopFailure != null) {
      throw loopFailure;
    }
  }

  TestClient client(String name) {
    return clients.computeIfAbsent(
        name, same -> new TestClient(name, loop, replies.replyMemory(), answers));
  }

  /** A batch of operations, each {@code client command argument…}. */
  CommandBatch batch(String... operations) {
    CommandBatch batch = new CommandBatch();
    for (String operation : operations) {
      String[] words = operation.split(" ", 2);
      TestClient client = client(words[0]);
      Request sent = Arguments.of(words[1].split(" "));
      OnceToken token =
          words[1].startsWith("ONCE ") ? OnceRequest.parseToken(sent, 0, RespVersion.RESP2) : null;
      Request command = token == null ? sent : OnceRequest.commandOf(sent);
      CommandSpec spec = requireNonNull(table.lookup(command), operation);
      if (spec.isWrite()) {
        batch.addWrite(client, spec, OnceRequest.of(token, command));
      } else {
        batch.addRead(client, spec, command);
      }
    }
    return batch;
  }

  static EntryProposal entry(long stampMillis, CommandBatch... batches) {
    return new EntryProposal(
        List.of(batches), 0, ClusterVersion.LATEST, stampMillis, 42, outcome -> {});
  }

  static EntryProposal sweep(long stampMillis) {
    return new EntryProposal(
        List.of(), EntryFormat.SWEEP, ClusterVersion.LATEST, stampMillis, 42, outcome -> {});
  }

  /** Applies an entry of these operations that was proposed here. */
  void write(long stampMillis, String... operations) {
    lead(entry(stampMillis, batch(operations)));
  }

  /** Applies an entry that was proposed here. */
  void lead(EntryProposal entry) {
    apply(entry.payload(), entry);
  }

  /** Applies an entry that came from elsewhere. */
  void follow(EntryProposal entry) {
    apply(entry.payload(), null);
  }

  void apply(byte[] payload, @Nullable EntryProposal proposal) {
    state.apply(new LogEntry(++index, 1, EntryKind.COMMANDS, payload), proposal);
  }

  void configure(byte[] configuration) {
    state.apply(new LogEntry(++index, 1, EntryKind.CONFIGURATION, configuration), null);
  }

  /** What was answered since the last call. */
  List<String> takeAnswers() {
    List<String> taken = List.copyOf(answers);
    answers.clear();
    return taken;
  }

  void read(CommandBatch batch) {
    state.reads().execute(batch, Reads.Mode.LEADER);
  }

  void beginTerm(long term) {
    state.apply(new LogEntry(++index, term, EntryKind.NOOP, new byte[0]), null);
  }
}
