package heartwood.server;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.pubsub.PubSubCommands;
import heartwood.engine.pubsub.SubscriberRegistry;
import heartwood.engine.types.DataCommands;
import heartwood.raft.core.Quorum;
import heartwood.raft.core.Role;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeClock;
import heartwood.raft.node.NodeExecutors;
import heartwood.raft.node.NodeListener;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ThreadCheck;
import heartwood.raft.node.Ticker;
import heartwood.raft.node.Transport;
import heartwood.server.admin.status.LiveProgress;
import heartwood.server.admin.status.MasterChoice;
import heartwood.server.admin.status.NodeMeter;
import heartwood.server.admin.status.NodeParts;
import heartwood.server.admin.status.PeerContacts;
import heartwood.server.clock.MachineClock;
import heartwood.server.cluster.founding.ProbeResponder;
import heartwood.server.cluster.founding.Side;
import heartwood.server.cluster.health.Watchdog;
import heartwood.server.cluster.leadership.LeaderPriority;
import heartwood.server.cluster.leadership.LeadershipTransfer;
import heartwood.server.command.ConfirmTimeCommand;
import heartwood.server.command.DefragCommand;
import heartwood.server.command.TrackingCommands;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.Sizing;
import heartwood.server.disk.DiskUpkeep;
import heartwood.server.disk.backup.BackupCommands;
import heartwood.server.disk.backup.BackupService;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.RedisFiles;
import heartwood.server.disk.export.DropInDumps;
import heartwood.server.disk.export.NodeExports;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.dispatch.EngineState;
import heartwood.server.dispatch.consensus.EngineThreads;
import heartwood.server.net.NodeNetwork;
import heartwood.server.net.PeerTransport;
import heartwood.server.net.connection.ClientService;
import heartwood.server.net.reply.Outboxes;
import heartwood.server.net.socket.Sockets;
import heartwood.server.reconcile.NotificationFeed;
import heartwood.server.replication.apply.AppliedView;
import heartwood.server.replication.read.Readers;
import heartwood.server.report.BuildInfo;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.LatencyEvents;
import heartwood.server.report.SlowLog;
import heartwood.server.threads.NodeThreads;
import heartwood.server.threads.Relay;
import heartwood.server.trace.Tracer;
import java.time.Clock;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that replicate and run commands: threads, Raft, the command engine, the
 * network and the checks of the disk. The owner starts and stops it on one thread.
 *
 * <p>The parts are built in this order, and a part reaches a later one only through a relay:
 *
 * <pre>
 *   threads, state machine, peer transport, Raft, disk upkeep, engine, services, servers
 * </pre>
 */
final class NodeCore {
  private static final int TICK_MILLIS = NodeSettings.TICK_MILLIS;
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS);

  /** The additional time that requests wait for a leader after a start, in election timeouts. */
  private static final long START_ELECTION_TIMEOUTS = 3;

  private static final int MAX_UPGRADE_TICKS = 500;

  final LiveConfig config;
  final Clock clock;
  final NodeData data;
  final Member self;
  final Sockets sockets;
  final NodeThreads threads;
  final Executor raftLoop;
  final CommandTable table = new CommandTable();
  final ClientService sentinel =
      new ClientService(CommandTable.ofSentinel(), new SubscriberRegistry());
  final SlowLog slowLog;
  final CommandObserver observer;
  final DiskUpkeep disk;
  final CommandEngine engine;
  final NodeNetwork network;
  final RaftNode node;
  final PeerContacts contacts;
  final NodeMeter probe;
  final Tracer tracer;
  final LeadershipTransfer transfer;
  final Watchdog watchdog;
  final LeaderPriority priority;
  final BackupService backups;
  final NodeExports exports;

  /** Null unless the node replaces one Redis. */
  final @Nullable DropInDumps dumps;

  final Outboxes replies;

  /** Lets the threads, the state machine and the transport report their failures to Raft. */
  private final Relay<RaftNode> toRaft = new Relay<>();

  /** Lets Raft request checks of the state. */
  private final Relay<DiskUpkeep> toDisk = new Relay<>();

  /**
   * Lets Raft report its events to the engine, and the transport ask the engine which peers to
   * refuse.
   */
  private final Relay<CommandEngine> toEngine = new Relay<>();

  private final EngineState state;
  private final PeerTransport transport;
  private final NotificationFeed notifications;

  private final Consumer<Throwable> onFailure;
  private volatile boolean hasFailed;
  private volatile boolean isStopping;

  /** Null until the start has ended. Confined to the raft loop. */
  private @Nullable Ticker ticker;

  private boolean hadExpiryListeners;

  /**
   * @param gossip must be connected before {@link #start}
   * @param side how the node describes its cluster to a peer that looks for a rival cluster
   * @param onFailure called on the raft loop when the node cannot go on
   */
  NodeCore(
      LiveConfig config,
      Clock clock,
      NodeData data,
      Relay<GossipExchange> gossip,
      Supplier<@Nullable Side> side,
      Consumer<Throwable> onFailure) {
    this.config = config;
    this.clock = clock;
    this.data = data;
    this.onFailure = onFailure;
    self = data.self(config.current());
    String name = self.id().toString();
    sockets = Sockets.ofThisMachine(NodeSettings.pollTime(config.current()));
    Sizing sizing = Sizing.of(config.current());
    threads =
        NodeThreads.start(
            name,
            sockets::group,
            sizing.clientLoops(),
            sizing.batchReaders(),
            sizing.parallelSearches(),
            this::onStateFailure);
    Executor loop = threads.raftLoop();
    raftLoop =
        ThreadCheck.checked(
            "the raft loop", task -> loop.execute(() -> runOrFail(task)), threads::isOnRaftLoop);
    contacts = new PeerContacts(self.id(), data.configuration());
    tracer = new Tracer(config);
    slowLog = new SlowLog(config, clock);
    observer = new CommandObserver(slowLog);
    observer.latency().follow(config);
    probe = new NodeMeter(self.id(), clock, tracer, observer.latency());
    replies = new Outboxes(threads.applying());
    DataCommands.register(table);
    NodeClock nodeClock = new MachineClock(clock, MachineClock.UPTIME);
    long seed = System.nanoTime() ^ data.identity().incarnation();

    state = newState(nodeClock);
    transport = newTransport(gossip);
    node = newRaftNode(nodeClock, seed);

    toRaft.connect(node);
    transfer =
        new LeadershipTransfer(self.id(), node, state.leadership(), raftLoop, 1000 / TICK_MILLIS);
    disk = new DiskUpkeep(config, clock, data, state, node, raftLoop, threads.apply(), transfer);
    toDisk.connect(disk);
    engine = new CommandEngine(state, node, disk.freeSpace(), seed);
    toEngine.connect(engine);

    backups =
        new BackupService(
            data,
            node,
            raftLoop,
            threads.apply(),
            engine.state(),
            engine.logins(),
            disk.space,
            config,
            engine.logClock()::cappedWallTime,
            () -> disk.scrub.checkNow(() -> {}));
    node.setLogHold(backups);
    watchdog = newWatchdog();
    priority = new LeaderPriority(node, this::leaderPriority, watchdog::isFit, 1000 / TICK_MILLIS);
    exports = newExports();
    dumps =
        config.current().isDropIn()
            ? new DropInDumps(
                exports,
                config,
                clock,
                data.warnings(),
                this::isAlone,
                () -> node.status().lastIndex())
            : null;
    notifications =
        new NotificationFeed(engine.state(), engine.leadership(), engine.exchange(), node, config);

    network = newNetwork(gossip, side);
    registerCommands();
  }

  private EngineState newState(NodeClock nodeClock) {
    return new EngineState(
        self.id(),
        table,
        data.store(),
        replies,
        observer,
        nodeClock,
        new EngineThreads(
            raftLoop,
            threads.applying(),
            threads.readers(),
            threads.batchReaders(),
            new Readers.Pool(threads.searchers(), Sizing.of(config.current()).parallelSearches())),
        NodeSettings.dispatch(config, self, this::leaderWaitMillis),
        this::onStateFailure);
  }

  private PeerTransport newTransport(Relay<GossipExchange> gossip) {
    return new PeerTransport(
        data.identity(),
        self,
        data.log(),
        sockets,
        threads,
        config,
        toRaft,
        (peer, version) -> toEngine.get().peerAdmission().refusalAtHandshake(peer, version),
        () -> gossip.get().make());
  }

  private RaftNode newRaftNode(NodeClock nodeClock, long seed) {
    return new RaftNode(
        self.id(),
        NodeSettings.raft(config.current()),
        seed,
        probe.log(data.log()),
        data.snapshots(config, state.keyspace(), failure -> toDisk.get().onCopyFailure(failure)),
        probe.state(state.keyspace()),
        data.configuration(),
        new AdmittingTransport(probe.transport(transport.links())),
        new NodeExecutors(
            raftLoop, threads.log(), threads.apply(), threads.snapshot(), threads.logReads()),
        new Listener(),
        NodeSettings.lease(config, nodeClock));
  }

  private Watchdog newWatchdog() {
    return new Watchdog(
        node,
        new LiveProgress(threads, engine.state(), disk::isInDoubt),
        System::nanoTime,
        TICK_MILLIS,
        NodeSettings.watchdogSampleTicks(config.current()),
        transport.links()::sendGossip);
  }

  private NodeExports newExports() {
    return new NodeExports(
        data.directory(),
        engine.state(),
        threads.apply(),
        disk.space,
        disk.defrag::exportAdvice,
        BuildInfo.CURRENT.version(),
        clock,
        data.files(),
        disk::onCopyFailure);
  }

  private NodeNetwork newNetwork(Relay<GossipExchange> gossip, Supplier<@Nullable Side> side) {
    NodeNetwork.PeerHandlers handlers =
        new NodeNetwork.PeerHandlers(
            peer -> node.core().configuration().isMember(peer),
            node::receivePart,
            this::onMessage,
            (from, received) -> {
              gossip.get().receive(from, received);
              if (ticker != null) {
                ticker.wake(); // Many parts act on gossip in their next tick.
              }
            },
            new ProbeResponder(
                node,
                data.identity().clusterId(),
                MemberAddress.of(self),
                data.log(),
                ListenAddress.hasPeers(config.current()),
                side));
    long maxSilenceMillis =
        (long) MasterChoice.SILENT_TIMEOUTS * config.get(Directives.ELECTION_TIMEOUT_MS);
    return new NodeNetwork(
        transport,
        handlers,
        engine,
        sentinel,
        threads,
        config,
        clock,
        replies,
        tracer,
        maxSilenceMillis);
  }

  private void registerCommands() {
    PubSubCommands.register(table, engine.exchange().registry());
    BackupCommands.register(table, backups);
    DefragCommand.register(table, engine.state().users(), disk.defrag::tryBegin);
    DefragCommand.registerErase(
        table,
        engine.state().users(),
        disk.erasure::advance,
        disk.erasure::orphans,
        disk.erasure::oldFolders);
    ConfirmTimeCommand.register(table, engine.logClock()::tryConfirmJump);
    TrackingCommands.register(table, engine.trackingTable(), network.clients());
  }

  /** The parts that reports read. */
  NodeParts parts() {
    return new NodeParts(self, node, data.log(), engine, contacts, watchdog, probe, config, clock);
  }

  /** Starts Raft, and applies the entries that are known to be committed. Opens no port. */
  void start() {
    // A command may take minutes to replay, and only the log can name it until the ports are open.
    ScheduledExecutorService loops = threads.clients();
    Future<?> watch = loops.scheduleAtFixedRate(observer.incidents()::tick, 1, 1, TimeUnit.SECONDS);
    try {
      startParts();
    } finally {
      watch.cancel(false);
    }
  }

  private void startParts() {
    if (dumps != null) {
      dumps.open();
      disk.erasure.rewriteDumpsWith(dumps::rewriteAll);
    }
    await(threads.apply(), notifications::open);
    await(threads.raft(), () -> follow(node.core().configuration()));
    // A node that is alone soon commits the rest of its log. A long command there must not keep the
    // ports closed, so the raft loop queues the inspection before it can commit.
    CompletableFuture<Future<?>> inspection = new CompletableFuture<>();
    await(
        threads.raft(),
        () -> {
          node.start();
          node.allowEarlyVotes();
          inspection.complete(threads.apply().submit(this::inspectState));
        });
    await(threads.raft(), disk::observeRepairs);
    await(inspection.join());
    boolean hasKeys =
        engine.state().statistics().sizes().stream().anyMatch(size -> size.keys() > 0);
    RedisFiles.warnAbout(data, config.current(), hasKeys);
    data.noteServing();
    await(threads.raft(), engine::beginLeaderWait);

    disk.start();
    awaitVersionIfAlone();
  }

  private void inspectState() {
    engine.state().statistics().sample();
    engine.state().listeners().maybeReportPastFlushes();
  }

  /**
   * Lets the only member of a cluster found or raise its state before clients can connect, so that
   * INFO and CONFIG GET show the result to the first of them.
   */
  private void awaitVersionIfAlone() {
    AppliedView applied = engine.state().applied();
    int wanted = config.get(Directives.CLUSTER_VERSION_MAX);
    AtomicInteger ticks = new AtomicInteger();
    if (isAlone()) {
      tickUntil(
          () ->
              (applied.isAtFloor() && applied.clusterVersion() >= wanted)
                  || ticks.incrementAndGet() > MAX_UPGRADE_TICKS);
    }
  }

  /** Whether this node is the only member. */
  boolean isAlone() {
    return NodeData.isAlone(node.status().configuration(), self.id());
  }

  /**
   * Ticks a node that is alone during its start, until a condition holds on the raft loop or the
   * node has failed.
   */
  void tickUntil(BooleanSupplier condition) {
    AtomicBoolean holds = new AtomicBoolean();
    while (true) {
      await(threads.raft(), () -> holds.set(condition.getAsBoolean()));
      if (holds.get() || hasFailed) {
        return;
      }
      await(
          threads.raft(),
          () ->
              runOrFail(
                  () -> {
                    node.tick();
                    tick(1);
                  }));
      LockSupport.parkNanos(TICK_NANOS);
    }
  }

  boolean hasFailed() {
    return hasFailed;
  }

  static void await(ExecutorService executor, Runnable task) {
    await(executor.submit(task));
  }

  private static void await(Future<?> task) {
    try {
      task.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /**
   * Sends gossip at once when this node gets its first client that listens for expiries, so that
   * the leader stops delaying its sweeps.
   */
  private void maybeAnnounceListeners() {
    boolean hasListeners = engine.expiryListeners().areLocal();
    if (hasListeners && !hadExpiryListeners) {
      sendGossip();
    }
    hadExpiryListeners = hasListeners;
  }

  /**
   * Starts the regular ticks of Raft and of the other parts.
   *
   * @param ownerTick called after the parts have ticked, with the number of ticks that have passed
   */
  void startTicks(IntConsumer ownerTick, BooleanSupplier ownerNeedsTicks) {
    Ticker started = new Ticker(node, TICK_NANOS, new Ticks(ownerTick, ownerNeedsTicks));
    Runnable review = started::review;
    raftLoop.execute(
        () -> {
          ticker = started;
          started.start();
          Sockets.afterEachTurn(threads.raft(), () -> runOrFail(review));
        });
  }

  void stopTicks() {
    network.stopTicks();
    isStopping = true;
  }

  /**
   * Ticks the other parts after Raft. A part that needs every tick must say so in {@link
   * Ticks#idleTicks}.
   */
  private void tick(int count) {
    node.setSnapshotBytesPerTick(NodeSettings.snapshotBytesPerTick(config.current()));
    node.setDiskHeadroomBytes(disk.space.disk().headroomBytes());

    engine.tick(count);
    maybeAnnounceListeners();
    notifications.tick();
    network.tick(count);
    backups.tick(count, network.clients());
    noteWhetherLogIsRepairable();
    disk.observeRepairs();
    contacts.refresh(transport.links()::isConnected);
    transfer.giveWay(disk.space.isLow());
    watchdog.tick(count);

    priority.tick(count);
  }

  /**
   * The configured priority, or 0 while the disk is low or is being defragmented, because the node
   * could not keep up with writes then.
   */
  int leaderPriority() {
    int configured = config.get(Directives.LEADER_PRIORITY);
    return configured == 0 || disk.space.isLow() || disk.defrag.present().isRunning()
        ? 0
        : configured;
  }

  /**
   * Tells the log whether the other voters form a majority, so that they can repair it. Does
   * nothing until the state is loaded, because the members may be unknown before that.
   */
  private void noteWhetherLogIsRepairable() {
    if (engine.state().applied().isAtFloor()) {
      data.log()
          .setRepairable(
              Quorum.agrees(node.core().configuration(), voter -> !voter.equals(self.id())));
    }
  }

  /**
   * How long requests wait for a leader. After a start they may have to wait longer, because voters
   * do not vote for one election timeout, and the election takes up to two.
   */
  private long leaderWaitMillis() {
    long usual = config.get(Directives.LEADER_WAIT_MS);
    boolean isFirst = state.leadership().present().lastLeader() == null && usual > 0;
    return isFirst
        ? usual + START_ELECTION_TIMEOUTS * config.get(Directives.ELECTION_TIMEOUT_MS)
        : usual;
  }

  Set<NodeId> otherMembers() {
    Set<NodeId> others = new TreeSet<>();
    node.status().configuration().members().forEach(member -> others.add(member.id()));
    others.remove(data.identity().nodeId());
    return others;
  }

  /** Any thread. */
  void sendGossip() {
    raftLoop.execute(transport.links()::sendGossip);
  }

  private void follow(Configuration configuration) {
    transport.links().follow(configuration);
    contacts.follow(configuration);
  }

  private void onMessage(NodeId from, Message message) {
    contacts.heard(from);
    probe.received(from, message);
    node.receive(from, message);
    engine.onPeerHeard();
  }

  /**
   * Runs a task on the raft loop, and stops the node if it fails. Otherwise a leader that only half
   * works could stay in office, because its heartbeats would continue.
   */
  void runOrFail(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error failure) {
      toRaft.get().fail(failure);
    }
  }

  /** Stops the node, because its state cannot be read any longer. Any thread. */
  void onStateFailure(Throwable failure) {
    raftLoop.execute(() -> toRaft.get().fail(failure));
  }

  /**
   * Starts an election on this node, as if the leader had transferred leadership to it. Does
   * nothing on a leader.
   */
  void askForVotes() {
    raftLoop.execute(
        () -> {
          NodeId leader = node.core().leader();
          // Raft drops a message from the node itself, so without a leader any peer stands in.
          NodeId sender =
              leader != null ? leader : otherMembers().stream().findFirst().orElse(null);
          if (sender != null && !node.isLeader()) {
            long term = Math.max(1, node.core().currentTerm()); // Term 0 has no leader.
            node.receive(sender, new Message.TimeoutNow(term));
          }
        });
  }

  /** Stops the sockets and threads. Only the data stays open. */
  void stop() {
    if (dumps != null) {
      dumps.close();
    }
    exports.close();
    disk.close();
    network.close();
    threads.close();
    backups.close();
    engine.state().reads().stopReaders();
    threads.closeReaders();
  }

  /**
   * Drops the messages that a peer cannot accept: see {@code PeerAdmission}. Called on the raft
   * loop.
   */
  private final class AdmittingTransport implements Transport {
    private final Transport links;

    AdmittingTransport(Transport links) {
      this.links = links;
    }

    @Override
    public void send(NodeId to, Message message) {
      if (toEngine.get().peerAdmission().maySend(to, message)) {
        links.send(to, message);
      }
    }

    @Override
    public void flush() {
      links.flush();
    }
  }

  private final class Ticks implements Ticker.Host {
    private final IntConsumer ownerTick;
    private final BooleanSupplier ownerNeedsTicks;

    Ticks(IntConsumer ownerTick, BooleanSupplier ownerNeedsTicks) {
      this.ownerTick = ownerTick;
      this.ownerNeedsTicks = ownerNeedsTicks;
    }

    @Override
    public long monotonicNanos() {
      return System.nanoTime();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
      ScheduledExecutorService loop = threads.raft();
      Runnable guarded =
          () -> {
            if (!isStopping) {
              runOrFail(task);
            }
          };
      Future<?> timer = loop.schedule(guarded, delayNanos, TimeUnit.NANOSECONDS);
      return () -> timer.cancel(false);
    }

    @Override
    public int idleTicks() {
      boolean seeksSuccessor = disk.space.isLow() && node.isLeader() && !node.core().leadsAlone();
      // A sleep would hide the stalls that LATENCY must report.
      boolean timesStalls = observer.latency().isOn();
      boolean hasNewListeners =
          !node.isLeader() && !hadExpiryListeners && engine.expiryListeners().areLocal();
      return seeksSuccessor || hasNewListeners || timesStalls || ownerNeedsTicks.getAsBoolean()
          ? 0
          : Math.min(engine.idleTicks(), Math.min(network.idleTicks(), watchdog.idleTicks()));
    }

    @Override
    public void tick(int count) {
      NodeCore.this.tick(count);
      ownerTick.accept(count);
    }

    @Override
    public void onMissed(long count) {
      observer.latency().record(LatencyEvents.Event.RAFT_LOOP_STALL, count * TICK_NANOS);
      node.ticksMissed((int) Math.min(count, Short.MAX_VALUE));
    }
  }

  /** Called on the raft loop. */
  private final class Listener implements NodeListener {
    @Override
    public void onRoleChanged(Role role, long term, @Nullable NodeId leaderId) {
      Member leader =
          leaderId == null ? null : toRaft.get().core().configuration().member(leaderId);
      boolean isNew = leader != null && !leader.equals(state.leadership().present().lastLeader());
      probe.onRoleChanged(role, isNew);
      toEngine.get().onRoleChanged(role, term, leaderId);
    }

    @Override
    public void onConfigurationChanged(Configuration configuration) {
      follow(configuration);
      toEngine.get().onConfigurationChanged(configuration);
    }

    @Override
    public void onProposalSlot() {
      toEngine.get().onProposalSlot();
    }

    @Override
    public void checkState(Runnable onSound) {
      toDisk.get().scrub.checkNow(() -> raftLoop.execute(onSound));
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
      ScheduledExecutorService loop = threads.raft();
      loop.schedule(() -> runOrFail(task), delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean awaitsEntries() {
      return network.hasWaitingClients() || toEngine.get().hasListeners();
    }

    @Override
    public void onTimeRequest() {
      toEngine.get().onTimeRequest();
    }

    @Override
    public void onFailure(Throwable failure) {
      hasFailed = true;
      try {
        toEngine.get().onFailure();
      } finally {
        onFailure.accept(failure);
      }
    }
  }
}
