package heartwood.server;

import heartwood.raft.core.Role;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.DivergenceException;
import heartwood.raft.node.NodeClock;
import heartwood.raft.node.NodeExecutors;
import heartwood.raft.node.NodeListener;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadCounters;
import heartwood.server.admin.AdminServer;
import heartwood.server.auth.PasswordSharing;
import heartwood.server.command.CommandTable;
import heartwood.server.command.data.DataCommands;
import heartwood.server.command.node.NodeCommands;
import heartwood.server.command.node.NodeIdentity;
import heartwood.server.command.node.NodeServices;
import heartwood.server.command.pubsub.PubSubCommands;
import heartwood.server.command.tracking.TrackingCommands;
import heartwood.server.config.ClusterVersion;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.PasswordChange;
import heartwood.server.config.ServerConfig;
import heartwood.server.directory.DiskSpace;
import heartwood.server.directory.NodeData;
import heartwood.server.directory.StateScrub;
import heartwood.server.directory.UnusableDirectoryException;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.dispatch.EngineThreads;
import heartwood.server.dispatch.FreeSpace;
import heartwood.server.fault.Faults;
import heartwood.server.net.NodeNetwork;
import heartwood.server.net.Outboxes;
import heartwood.server.net.ProxyCaller;
import heartwood.server.net.TrafficCounters;
import heartwood.server.net.peer.PeerGossip;
import heartwood.server.net.socket.Sockets;
import heartwood.server.replication.ReplicatedKeyspace;
import heartwood.server.report.CommandMeter;
import heartwood.server.report.RaftStatus;
import heartwood.server.report.SlowLog;
import heartwood.server.status.ClusterState;
import heartwood.server.status.IsolationDetector;
import heartwood.server.status.ListenerCounts;
import heartwood.server.status.MasterChoice;
import heartwood.server.status.NodeCounters;
import heartwood.server.status.NodeProbe;
import heartwood.server.status.OwnAddress;
import heartwood.server.status.PeerContacts;
import heartwood.server.status.StatusCollector;
import heartwood.storage.DiskFault;
import heartwood.storage.FileFault;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A complete Heartwood node. Creates and connects its parts: data, threads, Raft and listeners. Any
 * thread may call the public methods.
 */
public final class ServerNode implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(ServerNode.class);

  /** The length of a Raft tick. */
  private static final int TICK_MILLIS = NodeSettings.TICK_MILLIS;

  /** The additional time that requests wait for a leader after a start, in election timeouts. */
  private static final long START_ELECTION_TIMEOUTS = 3;

  private static final int MAX_UPGRADE_TICKS = 500;
  private static final int SAMPLE_MILLIS = 1000;
  private static final int FINISH_MILLIS = 1000;
  private static final String VERSION = BuildInfo.CURRENT.version();

  private final LiveConfig config;
  private final NodeData data;
  private final NodeThreads threads;
  private final Executor raftLoop;
  private final PasswordSharing password;
  private final DiskSpace diskSpace;
  private final CommandEngine engine;
  private final RaftNode node;
  private final LeadershipTransfer handOver;
  private final PeerContacts contacts;
  private final ClusterState clusterState;
  private final StateScrub scrub;
  private final NodeCounters counters;
  private final NodeNetwork network;
  private final NotificationFeed keyEvents;
  private final MasterChoice masterChoice;
  private final SentinelService sentinel;
  private final AdminServer admin;
  private final NodeProbe probe;
  private final Faults faults;
  private final CountDownLatch ended = new CountDownLatch(1);
  private @Nullable ScheduledFuture<?> ticker;
  private @Nullable ScheduledFuture<?> sampler;
  private volatile boolean hasFailed;
  private volatile String whyFailed = "";
  private boolean isClosed;

  /** The monotonic time of the last tick. Confined to the raft loop. */
  private long lastTickNanos = System.nanoTime();

  /**
   * Opens data, threads and listeners. Returns when the node accepts connections. Waits while the
   * node's own host name does not resolve; an interrupt ends that wait.
   *
   * @param configFile the file that CONFIG REWRITE writes, or null
   * @throws StartException if the node must not or cannot start. Its data is unchanged then
   */
  public static ServerNode start(ServerConfig config, @Nullable Path configFile) {
    return start(config, configFile, Clock.systemUTC());
  }

  /** Like {@link #start(ServerConfig, Path)}, but with a given clock, for tests. */
  public static ServerNode start(ServerConfig config, @Nullable Path configFile, Clock clock) {
    requireUsableNetwork(config);
    try {
      return start(config, configFile, clock, NodeData.open(config));
    } catch (UnusableDirectoryException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  private static ServerNode start(
      ServerConfig config, @Nullable Path configFile, Clock clock, NodeData data) {
    ServerNode node = null;
    try {
      Member self = data.self(config); // Without cluster-members, only the data has the name.
      awaitOwnName(config, self.host(), self.peerPort());
      node = new ServerNode(new LiveConfig(data.complete(config), configFile), clock, data);
      node.open();
      return node;
    } catch (RuntimeException | Error e) {
      boolean isDamaged = false;
      try {
        isDamaged = data.noteDamage(e);
      } catch (RuntimeException unnoted) {
        e.addSuppressed(unnoted);
      }
      if (node == null) {
        data.close();
      } else {
        node.hasFailed |= isDamaged;
        node.closeNow();
      }
      throw e;
    }
  }

  /**
   * Checks the addresses and ports of a configuration, without starting a node. Waits while the
   * node's own host name does not resolve to an address of this machine.
   *
   * @throws StartException if they are not allowed or not free
   */
  public static void requireUsableNetwork(ServerConfig config) {
    List<String> reasons = NetworkRules.reasonsNotToStart(config);
    if (!reasons.isEmpty()) {
      throw new StartException(String.join(" ", reasons));
    }
    MemberAddress own = ListenAddress.own(config);
    if (own != null) {
      awaitOwnName(config, own.host(), own.peerPort());
    }
    PortCheck.requireFree(config);
  }

  /** Only the peer port needs the name. */
  private static void awaitOwnName(ServerConfig config, String host, int peerPort) {
    if (peerPort != 0 || config.get(Directives.CLUSTER_PORT) != 0) {
      HostNameWait.await(host);
    }
  }

  private ServerNode(LiveConfig config, Clock clock, NodeData data) {
    this.config = config;
    this.data = data;
    NodeId self = data.identity().nodeId();
    Sockets sockets = Sockets.ofThisMachine(NodeSettings.pollTime(config.current()));
    threads =
        NodeThreads.start(
            self.toString(),
            sockets,
            NodeSettings.clientLoops(config.current()),
            this::onStateFailure);
    Executor loop = threads.raftLoop();
    raftLoop = task -> loop.execute(() -> runOrFail(task));
    long seed = System.nanoTime() ^ data.identity().incarnation();

    diskSpace =
        new DiskSpace(
            self.toString(),
            data.directory(),
            () -> this.config.get(Directives.DISK_MIN_FREE),
            data.files()::room,
            data::logRoom,
            this::unwrittenBytes,
            this::onDiskSpaceChange,
            this::requestCheckpoint);
    Member selfMember = data.self(config.current());
    contacts = new PeerContacts(self, data.configuration());
    CommandTable table = new CommandTable();
    DataCommands.register(table);
    NodeClock nodeClock = NodeClock.of(System::nanoTime, clock::millis);
    password =
        new PasswordSharing(
            self,
            this.config,
            data.directory(),
            clock::millis,
            this::otherMembers,
            () -> raftLoop.execute(this::sendGossip));
    SlowLog slowLog = new SlowLog(this.config, clock);
    CommandMeter meter = new CommandMeter(slowLog);
    TrafficCounters traffic = new TrafficCounters();
    Outboxes replies = new Outboxes(threads.applying());
    engine =
        new CommandEngine(
            self,
            table,
            data.store(),
            replies,
            meter,
            nodeClock,
            new EngineThreads(raftLoop, threads.apply(), threads.readers()),
            NodeSettings.dispatch(config, this::leaderWaitMillis),
            new FreeSpace(diskSpace::refusal, diskSpace::isTight),
            seed,
            this::onStateFailure);
    ReplicatedKeyspace state = engine.state();
    data.log().keepInJournal(() -> state.applied().clusterVersion() >= 2);
    network =
        new NodeNetwork(
            data.identity(),
            selfMember,
            data.log(),
            sockets,
            threads.raft(),
            threads.clients(),
            threads.apply(),
            this.config,
            engine::clusterVersion);
    probe = new NodeProbe(self, clock);
    node =
        new RaftNode(
            self,
            NodeSettings.raft(config.current()),
            seed,
            probe.log(data.log()),
            data.snapshots(state, this::onStateFailure),
            probe.state(state),
            data.configuration(),
            probe.transport(network.transport(this::onUnreachable, () -> gossip(clock))),
            new NodeExecutors(
                raftLoop, threads.log(), threads.apply(), threads.snapshot(), threads.logReads()),
            new Listener(),
            NodeSettings.lease(config, nodeClock));
    engine.attachTo(node);
    handOver = new LeadershipTransfer(self, node, engine.leadership(), raftLoop);
    clusterState =
        new ClusterState(
            data.identity().clusterId(),
            selfMember,
            new OwnAddress(config.current(), this::port, this::proxyPort),
            node,
            data.log(),
            state,
            engine.leadership(),
            contacts,
            clock,
            engine.logClock(),
            config.get(Directives.ELECTION_TIMEOUT_MS),
            TICK_MILLIS,
            this::leaderWaitMillis,
            this::readsSoFar);
    masterChoice =
        new MasterChoice(
            self,
            () -> new MasterChoice.Ports(network.sentinelPort(), network.replicaPort()),
            engine.leadership(),
            contacts,
            config.get(Directives.ELECTION_TIMEOUT_MS));
    sentinel =
        new SentinelService(
            this.config,
            masterChoice,
            new IsolationDetector(self, this::isolationGraceTicks),
            network);
    scrub =
        new StateScrub(
            self.toString(),
            data.files(),
            data.wasInterrupted(),
            () -> this.config.get(Directives.SCRUB_INTERVAL),
            clock::millis,
            this::onStateFailure);
    counters =
        new NodeCounters(
            traffic,
            state::store,
            state::sizes,
            state::averageTtlMillis,
            state::horizon,
            state::historySettings,
            meter,
            engine.counters(),
            engine::waitingCount,
            () -> ListenerCounts.of(network.clients(), engine.exchange().hub(), engine.copies()),
            engine.longReads(),
            data::stateBytes,
            diskSpace::disk,
            scrub::present,
            () -> node.status().isStateLost() && node.status().leader() == null);
    network.prepare(
        engine,
        table,
        sentinel.clients(),
        this::leaderWaitMillis,
        clock,
        traffic,
        replies,
        peer -> node.core().configuration().isMember(peer),
        this::onPart,
        this::onMessage,
        this::onGossip);
    PubSubCommands.register(table, engine.exchange().hub());
    TrackingCommands.register(table, engine.copies(), network.clients());
    keyEvents = new NotificationFeed(engine, node, this.config);
    NodeServices ports =
        new NodeServices(
            new NodeIdentity(
                ClusterState.redisId(data.identity().clusterId(), self.toString()),
                ClusterState.redisId(data.identity().clusterId(), "shard"),
                UUID.randomUUID().toString().replace("-", "") + "00000000",
                VERSION,
                clock.millis()),
            clusterState,
            counters,
            network.clients(),
            this.config,
            slowLog,
            password,
            clock);
    NodeCommands.register(table, ports);
    sentinel.register(ports.withClients(network.sentinelClients()));
    faults =
        new Faults(
            config.get(Directives.DEV), self.toString(), network.faults(), this::askForVotes);
    StatusCollector watch =
        new StatusCollector(
            config.get(Directives.CLUSTER_ID),
            VERSION,
            self,
            node,
            data.log(),
            clusterState,
            counters,
            engine.leadership(),
            contacts,
            probe,
            faults,
            slowLog,
            network.clients()::count,
            this::adminPort,
            config.get(Directives.ELECTION_TIMEOUT_MS),
            clock);
    admin =
        new AdminServer(
            self.toString(),
            config.current(),
            sockets,
            watch,
            clusterState,
            counters,
            faults,
            new ProxyCaller(sockets, config.current(), network::plainPort));
  }

  /**
   * How long requests wait for a leader. After a start they may have to wait longer, because voters
   * do not vote for one election timeout, and the election takes up to two.
   */
  private long leaderWaitMillis() {
    long usual = config.get(Directives.LEADER_WAIT_MS);
    boolean isFirst = engine.leadership().present().lastLeader() == null && usual > 0;
    return isFirst
        ? usual + START_ELECTION_TIMEOUTS * config.get(Directives.ELECTION_TIMEOUT_MS)
        : usual;
  }

  /**
   * How long a node without a leader keeps its Sentinel clients. Their commands have stopped
   * waiting by then, and the other nodes have had time to name another master.
   */
  private long isolationGraceTicks() {
    long choiceMillis =
        (long) MasterChoice.SILENT_TIMEOUTS * config.get(Directives.ELECTION_TIMEOUT_MS);
    return (leaderWaitMillis() + choiceMillis) / TICK_MILLIS;
  }

  private RaftStatus.Reads readsSoFar() {
    ReadCounters reads = node.readCounters();
    return new RaftStatus.Reads(
        config.get(Directives.READ_MODE),
        reads.rounds(),
        reads.leaseReads(),
        reads.followerReads(),
        engine.refusedStaleReads());
  }

  private void open() {
    await(threads.apply(), keyEvents::open);
    onRaftLoop(() -> follow(node.core().configuration()));
    onRaftLoop(node::start);
    // Apply all entries that are known to be committed, before clients can connect.
    await(threads.apply(), engine.state()::sample);
    data.noteServing();
    onRaftLoop(engine::beginLeaderWait);
    Member self = data.self(config.current());
    diskSpace.start();
    scrub.start();
    awaitVersionIfAlone();
    network.listen(self, config.current());
    admin.open();
    ticker = apart(TICK_MILLIS, threads.raft(), () -> runOrFail(this::tick));
    sampler = every(SAMPLE_MILLIS, threads.clients(), this::sample);
    logger.info(
        "{} listens on {} redirect={} proxy={} peer={} applied={}",
        self.id(),
        self.host(),
        port(),
        proxyPort(),
        peerPort(),
        engine.state().appliedIndex());
    PortGuide.lines(
            config.current(),
            peerPort() == 0,
            port(),
            proxyPort(),
            sentinelPort(),
            network.replicaPort())
        .forEach(logger::info);
  }

  /**
   * Lets the only member of a cluster raise the cluster version before clients can connect.
   * Otherwise the first client of a new server would be told that MULTI needs an upgrade.
   */
  private void awaitVersionIfAlone() {
    int wanted = Math.min(config.get(Directives.CLUSTER_VERSION_MAX), ClusterVersion.LATEST);
    boolean isAlone =
        node.status().configuration().isVoter(data.identity().nodeId()) && otherMembers().isEmpty();
    for (int i = 0; isAlone && i < MAX_UPGRADE_TICKS; i++) {
      if (hasFailed || engine.state().applied().clusterVersion() >= wanted) {
        return;
      }
      onRaftLoop(() -> runOrFail(this::tick));
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS));
    }
  }

  /**
   * Runs a task with at least this delay between two runs. After a pause of the process, the missed
   * runs must not follow at once, because the promises of voters are counted in ticks.
   */
  private static ScheduledFuture<?> apart(
      int millis, ScheduledExecutorService thread, Runnable task) {
    return thread.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
  }

  private static ScheduledFuture<?> every(
      int millis, ScheduledExecutorService thread, Runnable task) {
    return thread.scheduleAtFixedRate(task, millis, millis, TimeUnit.MILLISECONDS);
  }

  private void follow(Configuration configuration) {
    network.follow(configuration);
    contacts.follow(configuration);
  }

  private void onMessage(NodeId from, Message message) {
    contacts.heard(from);
    probe.received(from, message);
    node.receive(from, message);
    engine.onPeerHeard();
  }

  private PeerGossip gossip(Clock clock) {
    return new PeerGossip(
        clock.millis(),
        password.told(),
        config.get(Directives.CLUSTER_VERSION_MAX),
        clusterState.failedMembers(),
        network.sentinelPort(),
        masterChoice.told(),
        NodeSettings.maxBudgetBytes(config.current()),
        network.replicaPort());
  }

  private void onGossip(NodeId from, PeerGossip gossip) {
    engine.onGossip(from, gossip.clockMillis(), gossip.clusterVersion(), gossip.budgetBytes());
    sentinel.heard(from, gossip);
    if (gossip.failed() != null) {
      clusterState.heard(gossip.failed());
    }
    PasswordChange change = gossip.password();
    if (change != null) {
      password.heard(from, change);
    }
  }

  private void sendGossip() {
    network.sendGossip();
  }

  private Set<NodeId> otherMembers() {
    Set<NodeId> others = new TreeSet<>();
    node.status().configuration().members().forEach(member -> others.add(member.id()));
    others.remove(data.identity().nodeId());
    return others;
  }

  private void onPart(NodeId from) {
    node.receivePart(from);
  }

  /**
   * Runs a task on the raft loop, and stops the node if it fails. Otherwise a leader that only half
   * works could stay in office, because its heartbeats would continue.
   */
  private void runOrFail(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error failure) {
      node.fail(failure);
    }
  }

  private void tick() {
    long now = System.nanoTime();
    long missed = TimeUnit.NANOSECONDS.toMillis(now - lastTickNanos) / TICK_MILLIS - 1;
    lastTickNanos = now;
    if (missed > 0) {
      node.ticksMissed((int) Math.min(missed, Short.MAX_VALUE));
    }
    node.tick();
    engine.tick();
    keyEvents.tick();
    network.tick();
    contacts.look(network::isConnected);
    sentinel.tick(node.core().configuration(), engine.leadership().present());
    handOver.giveWay(diskSpace.isLow());
  }

  private long unwrittenBytes() {
    return engine.state().store().overlayBytes();
  }

  private void requestCheckpoint() {
    engine.state().requestDurable();
  }

  private void onDiskSpaceChange() {
    boolean isLow = diskSpace.isLow();
    raftLoop.execute(
        () -> {
          node.setDiskLow(isLow);
          handOver.giveWay(isLow);
        });
    data.log().setDiskLow(isLow);
  }

  private void sample() {
    counters.sample();
    engine.sample();
  }

  /** Stops the node, because its state cannot be read any longer. Any thread. */
  private void onStateFailure(Throwable failure) {
    raftLoop.execute(() -> node.fail(failure));
  }

  private void onUnreachable(NodeId peer) {
    node.unreachable(peer);
  }

  /**
   * Calls the listener with the new configuration after each CONFIG SET, on the thread that runs
   * the command.
   */
  public void onConfigChange(Consumer<ServerConfig> listener) {
    config.onChange(listener);
  }

  /**
   * Makes whole-node faults available on the admin port, if the {@code dev} directive is on.
   *
   * @param offered actions named kill, pause and restart, which get a node's number and may block
   */
  public void offerFaults(Map<String, IntConsumer> offered) {
    faults.offer(offered);
  }

  /**
   * Starts an election on this node, as if the leader had handed over to it. Does nothing on a
   * leader.
   */
  private void askForVotes() {
    raftLoop.execute(
        () -> {
          NodeId leader = node.core().leader();
          NodeId sender = leader == null ? data.identity().nodeId() : leader;
          if (!node.isLeader()) {
            node.receive(sender, new Message.TimeoutNow(node.core().currentTerm()));
          }
        });
  }

  /** Stops the node as a crash does: without a hand-over and without a last checkpoint. */
  public void crash() {
    raftLoop.execute(() -> node.fail(new IllegalStateException("it was killed on request")));
    try {
      awaitEnd();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  public int port() {
    return network.redirectPort();
  }

  public int proxyPort() {
    return network.proxyPort();
  }

  public int peerPort() {
    return network.peerPort();
  }

  /** The port that answers like Redis Sentinel, or 0 if there is none. */
  public int sentinelPort() {
    return network.sentinelPort();
  }

  /** The port of status, metrics and dashboard, or 0 if there is none. */
  public int adminPort() {
    return admin.port();
  }

  public boolean isLeader() {
    return engine.leadership().present().isSelf();
  }

  /** Whether the node has stopped because of a failure. */
  public boolean hasFailed() {
    return hasFailed;
  }

  /** Blocks until the node has stopped, by {@link #close} or because of a failure. */
  public void awaitEnd() throws InterruptedException {
    ended.await();
  }

  /**
   * Hands leadership to another node, answers the accepted requests, and stops. Clients whose
   * requests cannot be answered within a second do not learn the result, as after a crash.
   */
  @Override
  public void close() {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
    }
    if (!hasFailed) {
      if (!handOver.beforeTheEnd()) {
        logger.warn(
            "{} is stopping while still the leader, because no other node took over",
            data.identity().nodeId());
      }
      network.finish(FINISH_MILLIS);
    }
    closeNow();
  }

  /** Stops the node after a failure. Damage is recorded first, for the next start. */
  private void stopAfter(Throwable failure) {
    try {
      if (failure instanceof DivergenceException) {
        data.condemnState(String.valueOf(failure.getMessage()));
      }
      String disk = DiskFault.told(data.directory(), failure);
      if (disk != null) {
        whyFailed = disk;
      }
      data.noteDamage(failure);
    } finally {
      close();
    }
  }

  private void closeNow() {
    for (ScheduledFuture<?> task : new ScheduledFuture<?>[] {ticker, sampler}) {
      if (task != null) {
        task.cancel(false);
      }
    }
    diskSpace.close();
    scrub.close();
    password.close();
    admin.close();
    network.close();
    threads.close();
    engine.state().endLongReads();
    threads.closeReaders();
    if (!hasFailed) {
      try {
        engine.state().store().checkpoint(); // So the next start has nothing to replay.
      } catch (RuntimeException e) {
        logger.warn("the final checkpoint failed; the next start will replay the log", e);
      }
    }
    data.close();
    if (hasFailed) {
      logger.error("{} has stopped: {}", data.identity().nodeId(), whyFailed);
    } else {
      logger.info("{} has stopped", data.identity().nodeId());
    }
    ended.countDown();
  }

  private void onRaftLoop(Runnable task) {
    await(threads.raft(), task);
  }

  private static void await(ExecutorService executor, Runnable task) {
    try {
      executor.submit(task).get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Called on the raft loop. */
  private final class Listener implements NodeListener {
    @Override
    public void onRoleChanged(Role role, long term, @Nullable NodeId leaderId) {
      if (role == Role.CANDIDATE) {
        clusterState.onElection();
      }
      Member leader = leaderId == null ? null : node.core().configuration().member(leaderId);
      if (leader != null && !leader.equals(engine.leadership().present().lastLeader())) {
        clusterState.onLeaderChange();
      }
      engine.onRoleChanged(role, term, leaderId);
    }

    @Override
    public void onConfigurationChanged(Configuration configuration) {
      follow(configuration);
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
      hasFailed = true;
      engine.onFailure();
      whyFailed = FileFault.told(failure);
      Thread stopper = new Thread(() -> stopAfter(failure), "stopper");
      stopper.setDaemon(true);
      stopper.start();
    }
  }
}
