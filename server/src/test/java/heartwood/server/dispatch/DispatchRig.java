package heartwood.server.dispatch;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Login;
import heartwood.engine.command.PortKind;
import heartwood.engine.command.pubsub.PubSubCommands;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.engine.types.DataCommands;
import heartwood.engine.version.ClusterVersion;
import heartwood.engine.version.NodeLimits;
import heartwood.raft.core.CoreOptions;
import heartwood.raft.core.Role;
import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.log.SnapshotStore;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import heartwood.raft.node.LeaderLease;
import heartwood.raft.node.NodeClock;
import heartwood.raft.node.NodeExecutors;
import heartwood.raft.node.NodeListener;
import heartwood.raft.node.NodeOptions;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.StandInExecutor;
import heartwood.server.command.ConnectionFamilies;
import heartwood.server.command.ScriptKill;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.dispatch.client.PendingBytes;
import heartwood.server.dispatch.consensus.EngineThreads;
import heartwood.server.net.connection.ClientQuota;
import heartwood.server.net.connection.ClientService;
import heartwood.server.net.connection.Connections;
import heartwood.server.net.connection.LoopContext;
import heartwood.server.net.connection.PushMemory;
import heartwood.server.net.connection.StandstillDetector;
import heartwood.server.net.connection.SteppedLoop;
import heartwood.server.net.connection.TrafficCounters;
import heartwood.server.net.reply.Outboxes;
import heartwood.server.net.reply.Recipient;
import heartwood.server.net.reply.ReplyAccount;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryProposal;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.replication.read.Readers;
import heartwood.server.replication.read.Readers.Policy;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.NodeStatistics.LongReadCounts;
import heartwood.server.report.SlowLog;
import heartwood.server.space.StateSpace;
import heartwood.server.trace.Tracer;
import heartwood.storage.Applied;
import heartwood.storage.Tables;
import heartwood.storage.TablesReader;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.Proxies;
import heartwood.testsupport.TestLog;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Node 1 of three, with everything between its clients and its state. Its sockets are in memory.
 * Its threads are queues that {@link #settle} empties; clients, peers and time are the test's.
 *
 * <p>Node 2 grants and confirms whatever it is asked while {@link #isPeerUp}. Node 3 says what the
 * test has it say.
 */
public final class DispatchRig implements NodeListener {
  public static final String CROSS_SLOT =
      "-CROSSSLOT Keys in request don't hash to the same slot. This port is for cluster clients; others use port 7101";

  /** The limit for pushes, as with a heap of 64 MB. */
  public static final int PUSH_BYTES = 16 << 20;

  private static final int MAX_PAUSES = 100_000;

  private static final NodeId SELF = new NodeId(1);
  public static final NodeId PEER = new NodeId(2);
  public static final NodeId RIVAL = new NodeId(3);
  private static final int UNKNOWN_AFTER_TICKS = 150;
  private static final int MAX_TICKS = 100;
  private static final int CLIENT_REPLY_BYTES = (int) MemoryBounds.MAX_CLIENT_REPLY_BYTES;
  public static final int OVERLAY_BYTES = 1 << 24;
  public static final long LEASE_NANOS = 1_000_000_000;

  public final ArrayDeque<Runnable> loop = new ArrayDeque<>();
  private final ArrayDeque<Runnable> apply = new ArrayDeque<>();
  private final ArrayDeque<Runnable> raftLoop = new ArrayDeque<>();
  private final ArrayDeque<Runnable> logWork = new ArrayDeque<>();
  public final PendingBytes pendingBytes;
  private final SteppedLoop clientLoop = new SteppedLoop(loop::addLast, () -> this.monotonicNanos);
  private final ArrayDeque<Runnable> snapshotWork = new ArrayDeque<>();
  public final ArrayDeque<Runnable> readers = new ArrayDeque<>();
  public final ArrayDeque<Runnable> batchReaders = new ArrayDeque<>();
  private final List<Member> members = new ArrayList<>();
  private final List<Message> sent = new ArrayList<>();

  public final MemoryLog log = new MemoryLog(new NodeIdentity(1, SELF, 1));
  public final CommandObserver observer =
      new CommandObserver(
          new SlowLog(new LiveConfig(ServerConfig.defaults(), null), Clock.systemUTC()));
  public final PlayedLeader leader = new PlayedLeader(this);
  public final PushMemory pushMemory = new PushMemory(PUSH_BYTES);
  public final Outboxes replies;
  public final LiveConfig config;
  public final LoopContext context;

  /** It counts nothing until a test ticks it. */
  public final StandstillDetector standstills;

  public final Connections connections;
  public final CommandEngine engine;
  public final ReplicatedKeyspace state;
  public final RaftNode node;
  public final LoopDispatcher dispatcher;

  /** Gets each bug that has closed a connection. */
  public Consumer<Throwable> onFault =
      fault -> {
        throw new AssertionError("a connection has failed", fault);
      };

  /** Whether TIME has a bug. Otherwise it replies with {@link #clockMillis}. */
  public boolean isTimeBroken = true;

  public boolean isPeerUp = true;
  public boolean areHeartbeatsLost;
  public boolean areEntriesLost;
  public boolean isLoopStuck;
  public boolean isDiskStuck;
  public boolean isApplyStuck;

  /** Whether the apply thread ends Raft's tasks before the raft loop goes on. */
  public boolean isApplyEager;

  /** Whether the raft loop may run quick tasks in place of the idle apply thread. */
  public boolean mayStandIn;

  /** Runs before each look at the monotonic clock, so that time can pass within a task. */
  public Runnable onClockRead = () -> {};

  public boolean areReadersStuck;
  public boolean areBatchReadersStuck;

  /** What commands hear that may add data, if they must not. */
  public @Nullable String refusalOfData;

  /** The same, for {@code max-data-bytes}. */
  public @Nullable String refusalOfQuota;

  public @Nullable StateSpace stateSpace;
  public long headroomBytes = Long.MAX_VALUE;

  public boolean allowsCrossSlot;
  public boolean triesScripts = true;
  public boolean readsAtFollower;
  public boolean repliesZeroIfUncertain;
  public boolean isLeaseWanted;
  public long maxStalenessMillis;
  public long leaderWaitMillis;
  public long monotonicNanos;
  public long clockMillis = 1_700_000_000_000L;
  public long microsOfMilli;
  public long momentWaitMillis;
  public long longReadMaxMillis = Long.MAX_VALUE;
  public long maxTrackedKeys;
  public Policy parallelReads = Policy.valueOf(System.getProperty("rig.readers", "COLD"));

  /** The command budget that this node accepts, and that {@link #upgrade} reports for its peers. */
  public long budgetBytes = MemoryBounds.AFFORDABLE_BUDGET_BYTES;

  /** How many lookups of rows have missed the overlay. */
  public long rowReadCount;

  /** The cluster version: that of a new state, of what peers accept, and of node 3's entries. */
  private int version;

  private int clientCount;

  /** The monotonic clock is the test's; the time of day is as far as {@link #clockMillis}. */
  private final NodeClock clock =
      new NodeClock() {
        @Override
        public long monotonicNanos() {
          onClockRead.run();
          return monotonicNanos;
        }

        @Override
        public long wallMillis() {
          return clockMillis;
        }

        @Override
        public long wallMicros() {
          return clockMillis * 1000 + microsOfMilli;
        }
      };

  public DispatchRig() {
    this(1_000_000);
  }

  public DispatchRig(long leaderWaitMillis) {
    this(ClusterVersion.LATEST, leaderWaitMillis, 1 << 30);
  }

  /** The flags configure the commands about the connection. */
  public static DispatchRig withFlags(String... flags) {
    return new DispatchRig(ClusterVersion.LATEST, 1_000_000, 1 << 30, flags);
  }

  /**
   * A cluster that keeps a version until {@link #upgrade}. All others have the latest. Below the
   * floor it serves no client: {@link OldCluster} fills such a state.
   */
  public static DispatchRig atVersion(int version) {
    return new DispatchRig(version, 1_000_000, 1 << 30);
  }

  public static DispatchRig withBacklog(long bytes) {
    return new DispatchRig(ClusterVersion.LATEST, 1_000_000, bytes);
  }

  /** The same, and its node has these values in its configuration. */
  public static DispatchRig atVersion(int version, Map<SharedSetting, String> firstValues) {
    return new DispatchRig(version, 1_000_000, 1 << 30, firstValues);
  }

  private DispatchRig(int version, long leaderWaitMillis, long backlogBytes, String... flags) {
    this(version, leaderWaitMillis, backlogBytes, Map.of(), flags);
  }

  private DispatchRig(
      int version,
      long leaderWaitMillis,
      long backlogBytes,
      Map<SharedSetting, String> firstValues,
      String... flags) {
    this.version = version;
    TestLog.current().failOnErrors();
    this.leaderWaitMillis = leaderWaitMillis;
    for (int number = 1; number <= 3; number++) {
      NodeId id = new NodeId(number);
      members.add(new Member(id, "host" + number, 7000 + number, 7100 + number, 0, 0));
    }
    Configuration configuration = Configuration.of(members);
    CommandTable table = new CommandTable();
    DataCommands.register(table);
    table.connection(
        "time",
        (args, connection, reply) -> {
          if (isTimeBroken) {
            throw new IllegalStateException("as planned");
          }
          reply.integer(clockMillis);
        });
    ScriptKill.register(table, observer.incidents().scripts());
    replies = new Outboxes(apply::addLast);
    EngineState local =
        new EngineState(
            SELF,
            table,
            store(new Applied(0, 0, 0, 0, 0, ConfigurationCodec.encode(configuration))),
            replies,
            observer,
            clock,
            new EngineThreads(
                raftLoop::addLast,
                apply::addLast,
                readers::addLast,
                batchReaders::addLast,
                new Readers.Pool(readers::addLast, 2)),
            new DispatchSettings(
                () -> allowsCrossSlot,
                () -> readsAtFollower,
                () -> this.leaderWaitMillis,
                () -> momentWaitMillis,
                () -> maxStalenessMillis,
                () -> longReadMaxMillis,
                () -> triesScripts,
                () -> parallelReads,
                () -> maxTrackedKeys,
                () -> Long.MAX_VALUE,
                () -> ClusterVersion.LATEST,
                () -> budgetBytes,
                firstValues,
                DataTraits.NONE,
                7101,
                () -> repliesZeroIfUncertain),
            failure -> {
              throw new AssertionError("the state has failed", failure);
            });
    state = local.keyspace();
    PubSubCommands.register(table, local.exchange.registry());
    node =
        new RaftNode(
            SELF,
            NodeOptions.DEFAULT.toBuilder()
                .core(CoreOptions.DEFAULT.withTimes(10, 2).withMaxUncommittedBytes(1 << 20))
                .unknownAfterTicks(UNKNOWN_AFTER_TICKS)
                .build(),
            7,
            log,
            new Snapshots(configuration),
            state,
            configuration,
            this::onSent,
            new NodeExecutors(
                raftLoop::addLast, logWork::addLast, new ApplyThread(), snapshotWork::addLast),
            this,
            new LeaderLease(clock, LEASE_NANOS, () -> isLeaseWanted));
    FreeSpace space =
        new FreeSpace(
            () -> refusalOfData,
            () -> refusalOfQuota,
            () -> headroomBytes < 4L << 30,
            () -> headroomBytes,
            () -> stateSpace);
    engine = new CommandEngine(local, node, space, 1);
    config = ConnectionFamilies.register(table, engine, this::clients, flags);
    standstills = new StandstillDetector(() -> monotonicNanos, engine.leadership(), 900);
    LoopContext.Shared shared =
        new LoopContext.Shared(
            engine,
            replies.replyMemory(),
            pushMemory,
            backlogBytes,
            new Tracer(config),
            standstills,
            fault -> onFault.accept(fault));
    context = new LoopContext(shared, clientLoop, leader, 4711);
    dispatcher = context.dispatcher();
    pendingBytes = dispatcher.pendingBytes();
    connections =
        new Connections(
            shared,
            new ClientService(table, engine.exchange().registry()),
            config,
            ((InstantSource) () -> Instant.ofEpochMilli(clockMillis)).withZone(ZoneOffset.UTC),
            new TrafficCounters(),
            new ClientQuota(1L << 30, 4711));
    node.start();
    settle();
  }

  private Connections clients() {
    return connections;
  }

  private VersionedStore store(Applied applied) {
    MemoryTables tables = new MemoryTables();
    VersionedStore.initialize(tables, applied);
    Supplier<TablesReader> counting =
        () -> Proxies.before(TablesReader.class, tables.read(), "get", () -> rowReadCount++);
    VersionedStore opened =
        VersionedStore.openStepped(
            Proxies.answering(Tables.class, tables, "read", counting),
            KeyspaceLifecycle.rowKinds(),
            OVERLAY_BYTES,
            () -> Long.MAX_VALUE);
    opened.takeRules(version);
    opened.stopCachingRows(); // The cache would hide lookups from the count.
    return opened;
  }

  // ---- Clients ----

  /** A client of the redirect port. */
  public ScriptedClient client() {
    return client(PortKind.REDIRECT);
  }

  public ScriptedClient client(PortKind port) {
    ScriptedClient client = new ScriptedClient(this, ++clientCount, port);
    client.state().logIn(Login.DEFAULT);
    return client;
  }

  /** A client that has not logged in. */
  public ScriptedClient unknownClient() {
    ScriptedClient client = client();
    client.state().logOut();
    return client;
  }

  /** A client of the proxy port. */
  public ScriptedClient proxiedClient() {
    return client(PortKind.PROXY);
  }

  /** A client of the proxy port that has logged in as a user without a password. */
  public ScriptedClient loggedIn(String user) {
    ScriptedClient client = proxiedClient();
    ask(client, "AUTH " + user + " x");
    return client;
  }

  public void tick(int count) {
    for (int i = 0; i < count; i++) {
      tick();
    }
  }

  /** Sends commands, and returns the reply to the last one. */
  public String ask(ScriptedClient client, String... commands) {
    client.heard.clear();
    client.send(commands);
    settle();
    return client.heard.get(commands.length - 1);
  }

  /** The commands that node 3 has got once everything is done, as {@code client 1 set}. */
  public List<String> forwarded() {
    settle();
    return leader.senders();
  }

  /** The same, as the words of each command. */
  public List<String> forwardedRequests() {
    settle();
    return leader.requests();
  }

  /** Lets unread replies fill a client's share of the memory, or frees that share. */
  public void fillReplyMemory(ScriptedClient client, boolean isFull) {
    ReplyAccount account = ((Recipient) client.atNode()).account();
    if (isFull) {
      account.onArrived(CLIENT_REPLY_BYTES);
    } else {
      account.onTaken(CLIENT_REPLY_BYTES);
    }
  }

  // ---- Threads and time ----

  /** Moves both clocks, or the node would hold back what looks like a jump. Runs nothing. */
  public void advance(long millis) {
    monotonicNanos += millis * 1_000_000;
    clockMillis += millis;
  }

  /** Lets time pass on the event loop, with its tick and the check of the connections. */
  public void elapse(long millis) {
    advance(millis);
    clientLoop.fireTimers();
    context.tick();
    connections.check(monotonicNanos);
    settle();
  }

  /** Ends the pauses of the event loop, until it has none left. */
  public void drainLoop() {
    settle();
    for (int i = 0; i < MAX_PAUSES && clientLoop.hasTimers(); i++) {
      endPause();
    }
  }

  /** Lets a millisecond pass on the event loop, without a tick. */
  public void endPause() {
    monotonicNanos += 1_000_000;
    clientLoop.fireTimers();
    settle();
  }

  /** Runs what all threads have to do, until nothing is left but for what is stuck. */
  public void settle() {
    boolean ran = true;
    while (ran) {
      ran = runAll(raftLoop);
      ran |= runAll(snapshotWork);
      ran |= !isLoopStuck && runAll(loop);
      ran |= !isDiskStuck && runAll(logWork);
      ran |= !isApplyStuck && runAll(apply);
      ran |= !areReadersStuck && runAll(readers);
      ran |= !areBatchReadersStuck && runAll(batchReaders);
    }
  }

  /** Runs what there is to do, but leaves answers and hand-overs on the event loop. */
  public void settleButLoop() {
    runAll(loop); // What clients have sent by now.
    isLoopStuck = true;
    settle();
    isLoopStuck = false;
  }

  /** Applies what is committed by now. Later entries wait, because the apply thread stays stuck. */
  public void applyOnce() {
    isApplyStuck = true;
    settle();
    runAll(apply);
  }

  private final class ApplyThread implements StandInExecutor {
    @Override
    public void execute(Runnable task) {
      apply.addLast(task);
      if (isApplyEager) {
        runAll(apply);
      }
    }

    @Override
    public boolean tryStandIn(Runnable task) {
      boolean isFree = mayStandIn && apply.isEmpty();
      if (isFree) {
        task.run();
      }
      return isFree;
    }
  }

  private static boolean runAll(ArrayDeque<Runnable> work) {
    boolean ran = !work.isEmpty();
    while (!work.isEmpty()) {
      work.removeFirst().run();
    }
    return ran;
  }

  /** Has so much time pass that the fate of what is open cannot be waited for. */
  public void giveUpOnOpenProposals() {
    for (int i = 0; i <= UNKNOWN_AFTER_TICKS; i++) {
      node.tick();
      settle();
    }
  }

  // ---- Peers ----

  private void onSent(NodeId to, Message message) {
    sent.add(message);
    boolean isLost =
        (areHeartbeatsLost && message instanceof Message.Heartbeat)
            || (areEntriesLost && message instanceof Message.AppendEntries);
    Message reply = to.equals(PEER) && isPeerUp && !isLost ? confirmation(message) : null;
    if (reply != null) {
      raftLoop.addLast(() -> node.receive(PEER, reply));
    }
  }

  private static @Nullable Message confirmation(Message message) {
    if (message instanceof Message.RequestVote vote) {
      return new Message.RequestVoteReply(vote.term(), vote.preVote(), true);
    } else if (message instanceof Message.AppendEntries append) {
      return new Message.AppendEntriesAccepted(
          append.term(), append.prevLogIndex() + append.entries().size());
    } else if (message instanceof Message.Heartbeat heartbeat) {
      return new Message.HeartbeatReply(heartbeat.term(), heartbeat.round());
    }
    return null;
  }

  /** Node 2 is there again, and hears what was lost. */
  public void reconnectPeer() {
    isPeerUp = true;
    node.unreachable(PEER);
    settle();
    tick();
  }

  /** A unit of time passes, once everything is done, and all that comes of it. */
  public void tick() {
    settle();
    node.tick();
    engine.tick(1);
    settle();
  }

  /** Becomes leader after the peers have reported, and logs the time and the command budget. */
  public DispatchRig lead() {
    hearPeers();
    return elect().report();
  }

  /** Becomes leader, by the vote of node 2. */
  public DispatchRig elect() {
    isPeerUp = true;
    for (int i = 0; i < MAX_TICKS && !node.isLeader(); i++) {
      node.tick();
      settle();
    }
    return this;
  }

  /** All members say that they know the latest version of the cluster, and it is raised. */
  public DispatchRig upgrade() {
    version = ClusterVersion.LATEST;
    return report();
  }

  /** The peers report the version and the budget that they accept. */
  public DispatchRig report() {
    hearPeers();
    tick();
    return this;
  }

  private void hearPeers() {
    hear(PEER, budgetBytes);
    hear(RIVAL, budgetBytes);
  }

  /** One peer reports the rig's version, and this budget. */
  public void hear(NodeId peer, long peerBudgetBytes) {
    engine.onGossip(
        peer,
        clockMillis,
        new NodeLimits(version, peerBudgetBytes, Long.MAX_VALUE, NodeLimits.OldData.RAISES));
  }

  /** Node 3 shows itself as leader of a later term. */
  public DispatchRig follow() {
    node.receive(RIVAL, new Message.Heartbeat(node.core().currentTerm() + 1, 0, 0));
    settle();
    return this;
  }

  /** Node 3, as leader of a later term, has replaced this entry by its own and committed that. */
  public void followCommitOf(long index) {
    followEntry(index, index);
  }

  /** The present leader, node 3, adds an entry of time to the log and commits it. */
  public void followNext() {
    followNext(List.of());
  }

  /** The present leader, node 3, adds an entry with these writes to the log and commits it. */
  public void followNext(List<CommandBatch> batches) {
    followNext(batches, clockMillis);
  }

  public void followNext(List<CommandBatch> batches, long stampMillis) {
    followNext(new EntryProposal(batches, 0, version, stampMillis, 1, outcome -> {}).payload());
  }

  /** The present leader, node 3, adds this entry to the log and commits it. */
  public void followNext(byte[] payload) {
    long term = node.core().currentTerm();
    long last = node.core().lastIndex();
    LogEntry entry = new LogEntry(last + 1, term, EntryKind.COMMANDS, payload);
    node.receive(
        RIVAL,
        new Message.AppendEntries(term, last, node.core().termAt(last), last + 1, List.of(entry)));
    settle();
  }

  /** Node 3, as leader of a later term, replaces this entry and all behind it by one. */
  public void followEntry(long index, long leaderCommit) {
    long term = node.core().currentTerm() + 1;
    byte[] time = new EntryProposal(List.of(), 0, version, clockMillis, 1, outcome -> {}).payload();
    LogEntry entry = new LogEntry(index, term, EntryKind.COMMANDS, time);
    node.receive(
        RIVAL,
        new Message.AppendEntries(
            term, index - 1, node.core().termAt(index - 1), leaderCommit, List.of(entry)));
    settle();
  }

  /** Node 3 brings its snapshot, up to where the state is about to be replaced. */
  public void pullSnapshot(long lastIncludedIndex) {
    isApplyStuck = true;
    long term = node.core().currentTerm() + 1;
    SnapshotId snapshot = new SnapshotId(RIVAL, lastIncludedIndex, term, 1, 0);
    node.receive(RIVAL, new Message.InstallSnapshot(term, snapshot));
    settle();
    node.receive(RIVAL, new Message.SnapshotChunk(term, snapshot, 0, new byte[1]));
    settle();
  }

  /** The present leader, node 3, tells how far is committed. */
  public void learnCommit(long leaderCommit) {
    node.receive(RIVAL, new Message.Heartbeat(node.core().currentTerm(), leaderCommit, 0));
    settle();
  }

  /** Node 3 answers the last question for a read index. */
  public void answerReadIndex(long readIndex, long leaderCommit) {
    Message.ReadIndexRequest asked = last(Message.ReadIndexRequest.class);
    node.receive(
        RIVAL,
        new Message.ReadIndexReply(asked.term(), asked.requestId(), readIndex, leaderCommit));
    settle();
  }

  /** How many messages of a kind were sent. */
  public long sentCount(Class<? extends Message> kind) {
    return sent.stream().filter(kind::isInstance).count();
  }

  private <M extends Message> M last(Class<M> kind) {
    List<M> all = sent.stream().filter(kind::isInstance).map(kind::cast).toList();
    return all.get(all.size() - 1);
  }

  /** How many rounds were asked of node 2 to make sure of the leadership. */
  public long readRounds() {
    return sent.stream()
        .filter(message -> message instanceof Message.Heartbeat heartbeat && heartbeat.round() > 0)
        .map(message -> ((Message.Heartbeat) message).round())
        .distinct()
        .count();
  }

  // ---- What the node reports ----

  @Override
  public void onRoleChanged(Role role, long term, @Nullable NodeId leaderId) {
    engine.onRoleChanged(role, term, leaderId);
  }

  @Override
  public void onConfigurationChanged(Configuration configuration) {
    engine.onConfigurationChanged(configuration);
  }

  @Override
  public void onProposalSlot() {
    engine.onProposalSlot();
  }

  @Override
  public void onTimeRequest() {
    engine.onTimeRequest();
  }

  @Override
  public void onFailure(Throwable failure) {
    throw new AssertionError("the node has failed", failure);
  }

  /** Receives any snapshot in one piece, and installs a state without keys in its place. */
  private final class Snapshots implements SnapshotStore {
    private final Configuration configuration;
    private long receivedBytes;

    Snapshots(Configuration configuration) {
      this.configuration = configuration;
    }

    @Override
    public SnapshotId stage() {
      throw new AssertionError("nobody lags");
    }

    @Override
    public @Nullable SnapshotId offered() {
      return null;
    }

    @Override
    public @Nullable SnapshotId receiving() {
      return null;
    }

    @Override
    public boolean checkOffered() {
      return true;
    }

    @Override
    public void withdraw() {}

    @Override
    public void discardReceived() {}

    @Override
    public byte @Nullable [] read(SnapshotId snapshot, long offset, int maxBytes) {
      return null;
    }

    @Override
    public long receivedBytes(SnapshotId snapshot) {
      return receivedBytes;
    }

    @Override
    public void receive(SnapshotId snapshot, long offset, byte[] bytes) {
      receivedBytes = offset + bytes.length;
    }

    @Override
    public Configuration install(SnapshotId snapshot) {
      VersionedStore former = state.store();
      state.reads().stopReaders();
      former.close();
      state.load(
          store(
              new Applied(
                  snapshot.lastIncludedIndex(),
                  snapshot.lastIncludedTerm(),
                  1000,
                  clockMillis,
                  0,
                  ConfigurationCodec.encode(configuration))));
      return configuration;
    }
  }

  public LongReadCounts longReads() {
    return state.reads().longReadCounts();
  }
}
