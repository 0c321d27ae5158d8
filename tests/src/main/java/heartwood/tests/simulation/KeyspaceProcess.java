package heartwood.tests.simulation;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.PortKind;
import heartwood.engine.command.WaitCommand;
import heartwood.engine.command.pubsub.PubSubCommands;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.GarbageSize;
import heartwood.engine.keyspace.NotificationFlags;
import heartwood.engine.keyspace.job.Jobs;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.pubsub.NotificationPublisher;
import heartwood.engine.types.DataCommands;
import heartwood.raft.core.Role;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.Cadence;
import heartwood.raft.node.NodeClock;
import heartwood.raft.node.RaftNode;
import heartwood.server.command.NodeCommands;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.dispatch.DispatchSettings;
import heartwood.server.dispatch.EngineState;
import heartwood.server.dispatch.FreeSpace;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.consensus.EngineThreads;
import heartwood.server.net.connection.ClientQuota;
import heartwood.server.net.connection.ClientService;
import heartwood.server.net.connection.Connections;
import heartwood.server.net.connection.Dismissal;
import heartwood.server.net.connection.LoopContext;
import heartwood.server.net.connection.MemorySocket;
import heartwood.server.net.connection.PushMemory;
import heartwood.server.net.connection.StandstillDetector;
import heartwood.server.net.connection.TrafficCounters;
import heartwood.server.net.reply.Outboxes;
import heartwood.server.net.reply.ReplyMemory;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.StepBudget;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.replication.read.Readers;
import heartwood.server.replication.read.Readers.Policy;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.SlowLog;
import heartwood.server.space.SpaceStatus;
import heartwood.server.space.StateSpace;
import heartwood.server.threads.Relay;
import heartwood.server.trace.Tracer;
import heartwood.simulation.SimCrash;
import heartwood.simulation.SimNode;
import heartwood.simulation.SimThreads;
import heartwood.simulation.Simulation;
import heartwood.simulation.SimulationFailure;
import heartwood.storage.StorageException;
import heartwood.storage.version.VersionedStore;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One process of a node: the server's own {@link CommandEngine} and {@link Connections} on
 * simulated threads. Confined to the simulation.
 */
final class KeyspaceProcess {
  /** A backlog limit so small that a few clients with long values reach it. */
  private static final long BACKLOG_BYTES = 4_000;

  /** One in this many connections uses the proxy port. */
  private static final int PROXIED = 2;

  /** How long a master may be silent by default. */
  private static final long STANDSTILL_NANOS = 900_000_000;

  private static final int DISPATCHER_TICKS = 10;
  private static final int SAMPLE_TICKS = 100;

  /** A client's share of the reply memory in some processes, so that reads often wait. */
  private static final long SMALL_REPLY_SHARE_BYTES = 64;

  private final Simulation simulation;
  private final SimNode node;
  private final SimThreads threads;
  private final SimLoops loops;
  private final CommandTable table = new CommandTable();
  private final LiveConfig config = new LiveConfig(ServerConfig.defaults(), null);
  private final Clock clock;
  private final ReplyMemory replyMemory;
  private final EngineState local;
  private final long seed;
  private final SimLinks links;
  private final StandstillDetector standstills;
  private final long maxStalenessMillis;
  private final List<SimConnection> connections = new ArrayList<>();

  /** The parts that need the Raft node, which the simulator creates after the process. */
  private record Attached(
      RaftNode raft, CommandEngine engine, Connections clients, Dismissal dismissal) {}

  private final Relay<Attached> attached = new Relay<>();
  private double readerChance;
  private boolean readsAtFollowers;
  private final Cadence loopTicks = new Cadence(DISPATCHER_TICKS);
  private final Cadence samples = new Cadence(SAMPLE_TICKS);
  private long ticks;
  private long lastTickNanos;
  private long lastThawNanos = Long.MIN_VALUE;
  private int headroomLooks;
  private long quietUntilMicros;
  private boolean wasAlwaysVoter;
  private boolean wasEverAlone;
  private boolean wasEverRemoved;
  private long lastLeaderTerm;
  private boolean isAlive = true;

  KeyspaceProcess(
      Simulation simulation,
      Function<NodeId, @Nullable KeyspaceProcess> processes,
      SimNode node,
      WrongDate wrongDate,
      SimThreads threads,
      VersionedStore store,
      long seed,
      long leaderWaitMillis,
      IntSupplier maxClusterVersion,
      long maxBudgetBytes,
      Map<SharedSetting, String> firstValues) {
    this.simulation = simulation;
    this.node = node;
    this.seed = seed;
    this.threads = threads;
    this.loops = new SimLoops(simulation, node, threads);
    clock =
        ((InstantSource) () -> Instant.ofEpochMilli(node.monotonicNanos() / 1_000_000))
            .withZone(ZoneOffset.UTC);
    DataCommands.register(table);
    boolean isShareSmall = simulation.plan().hasFaults() && (seed & 3) == 0;
    replyMemory =
        new ReplyMemory(
            threads.apply(), isShareSmall ? SMALL_REPLY_SHARE_BYTES : 1 << 24, 1 << 30, 1 << 24);
    // A node's batches go to the readers never, always, or now and then.
    readerChance = simulation.random().below(4) / 3.0;
    readsAtFollowers = simulation.random().chance(0.6);
    maxStalenessMillis = simulation.random().chance(0.5) ? simulation.random().between(20, 200) : 0;
    local =
        new EngineState(
            node.id(),
            table,
            store,
            new Outboxes(replyMemory),
            new CommandObserver(new SlowLog(config, clock)),
            new LateClock(node, wrongDate, 999 - Math.floorMod(seed, 5)),
            new EngineThreads(
                threads.loop(),
                task -> threads.apply().execute(() -> runOrCrash(task)),
                this::runOnSlowReader,
                threads.readers(),
                new Readers.Pool(this::runOnSlowReader, 2)),
            new DispatchSettings(
                () -> true,
                () -> readsAtFollowers,
                () -> leaderWaitMillis,
                () -> 0,
                this::maxStalenessMillis,
                () -> Long.MAX_VALUE,
                () -> Math.floorMod(seed, 11) != 0,
                () -> simulation.random().chance(readerChance) ? Policy.ALWAYS : Policy.NEVER,
                () -> 0,
                () -> Long.MAX_VALUE,
                maxClusterVersion,
                () -> maxBudgetBytes,
                firstValues,
                DataTraits.ofBits((byte) seed),
                0,
                this::repliesZeroIfUncertain),
            failure -> {
              throw new SimulationFailure(node.id() + " cannot read its state", failure);
            });
    standstills =
        new StandstillDetector(
            node::monotonicNanos, local.leadership(), STANDSTILL_NANOS / 1_000_000);
    links = new SimLinks(simulation, this, processes, leaderWaitMillis);
  }

  /** Stands at the end of each millisecond, so that an entry's scripts often need the next one. */
  private record LateClock(SimNode node, WrongDate date, int microsOfMilli) implements NodeClock {
    @Override
    public long monotonicNanos() {
      return node.monotonicNanos();
    }

    @Override
    public long wallMillis() {
      return date.clockMillis(node);
    }

    @Override
    public long wallMicros() {
      return wallMillis() * 1000 + microsOfMilli;
    }
  }

  /** In half of the processes, it falls at most looks, which starves a trial at its first tick. */
  private long headroomBytes() {
    return (seed & 16) == 0 ? Long.MAX_VALUE >> (2 * (headroomLooks++ % 8)) : Long.MAX_VALUE;
  }

  static boolean hasSmallBudget(Simulation simulation) {
    return Math.floorMod(simulation.seed(), 7) < 3;
  }

  boolean repliesZeroIfUncertain() {
    return Math.floorMod(simulation.seed(), 5) < 2;
  }

  /** Some trials last long enough for kills, departures and elections to meet them. */
  private void runOnSlowReader(Runnable task) {
    if (hasSmallBudget(simulation) && !simulation.isCalm()) {
      simulation
          .events()
          .schedule(
              simulation.random().skewedUpTo(100_000), () -> threads.snapshot().execute(task));
    } else {
      threads.snapshot().execute(task);
    }
  }

  /** Runs a task and crashes the node if its storage fails, as the real server would stop. */
  private static void runOrCrash(Runnable task) {
    try {
      task.run();
    } catch (StorageException failure) {
      throw new SimCrash();
    }
  }

  /** In three runs of 16, history outgrows the disks, whose free space keeps changing. */
  private @Nullable StateSpace stateSpace() {
    if (Math.floorMod(simulation.seed(), 16) < 13) {
      return null;
    }
    if (state().spaceLimiter().status().limitedBy().equals(SpaceStatus.DISK)) {
      simulation.coverage().hit("history limited by a disk");
    }
    long maxBytes = (64L << 10) << Math.floorMod(seed + ticks / 300, 3);
    return new StateSpace(GarbageSize.bytes(state().store().read()), maxBytes, 48 << 10, true);
  }

  /** Builds the parts that need the Raft node. */
  void attach(RaftNode raft) {
    CommandEngine engine =
        new CommandEngine(
            local,
            raft,
            new FreeSpace(
                () -> null, () -> null, () -> false, this::headroomBytes, this::stateSpace),
            seed);
    engine.limitJobs(RewindRequests.LIMITS);
    if (hasSmallBudget(simulation)) {
      // Budgets of one command, of a few and of a few dozen make cuts, turns and trials common.
      engine.limitSteps(new StepBudget(1 + Math.floorMod(seed, 3)));
    }
    wasAlwaysVoter = raft.core().configuration().voters().contains(id());
    wasEverAlone = raft.core().configuration().members().size() == 1;
    NotificationFlags flags =
        ServerConfig.defaults().get(Directives.NOTIFY_KEYSPACE_EVENTS).flags();
    state()
        .listeners()
        .onEvents(new NotificationPublisher(engine.exchange(), state()::revision, flags));
    registerCommands(engine);
    LoopContext.Shared shared =
        new LoopContext.Shared(
            engine,
            replyMemory,
            new PushMemory(MemoryBounds.MAX_PUSH_BYTES),
            simulation.plan().hasFaults() ? BACKLOG_BYTES : Long.MAX_VALUE,
            new Tracer(config),
            standstills,
            this::onConnectionFault);
    ClientService service = new ClientService(table, engine.exchange().registry());
    Connections clients =
        new Connections(
            shared, service, config, clock, new TrafficCounters(), new ClientQuota(1L << 30, seed));
    loops.attach(shared, links::transportOf, seed);
    attached.connect(
        new Attached(raft, engine, clients, new Dismissal(engine.leadership(), clients)));
  }

  private void registerCommands(CommandEngine engine) {
    NodeCommands.registerLogins(table, engine.logins(), config, clock, () -> raft().isLeader());
    WaitCommand.register(table);
    PubSubCommands.register(table, engine.exchange().registry());
    // The table finds the command for a shared setting only if it has CONFIG SET.
    table.connection(
        "config|set", (args, client, reply) -> reply.error("ERR not a shared setting"));
    // The server's CONFIG GET needs a whole node. This one shows when the dispatcher runs it.
    table.connection(
        "config|get",
        (args, client, reply) ->
            reply.bulk(
                Long.toString(state().applied().sharedLimits().get(SharedLimit.ONCE_MAX_TOKENS))));
  }

  /**
   * A client's check or a crash may end the node's code too, which takes that for its own fault.
   */
  private void onConnectionFault(Throwable fault) {
    if (fault instanceof SimulationFailure || fault instanceof SimCrash) {
      throw (Error) fault;
    }
    throw new SimulationFailure("connection fault at " + id() + ": " + fault.getMessage(), fault);
  }

  void onRoleChanged(Role role, long term, @Nullable NodeId leader) {
    if (role == Role.LEADER) {
      lastLeaderTerm = term;
    }
    engine().onRoleChanged(role, term, leader);
  }

  void onConfigurationChanged(Configuration configuration) {
    wasAlwaysVoter &= configuration.voters().contains(id());
    wasEverAlone |= configuration.members().size() == 1;
    engine().onConfigurationChanged(configuration);
  }

  /** Replaces the drawn settings of reads: sets {@code follower-reads}, and uses no readers. */
  void setReads(boolean isAtFollowers) {
    readsAtFollowers = isAtFollowers;
    readerChance = 0;
  }

  boolean wasAlwaysVoter() {
    return wasAlwaysVoter;
  }

  /** Whether it may close its clients' connections, because it has left the cluster. */
  boolean wasEverRemoved() {
    return wasEverRemoved;
  }

  /** The latest time from which it may have counted a TTL without an entry, or 0. */
  long ttlClockMillis() {
    return wasEverAlone ? engine().logClock().millis() : 0;
  }

  void die() {
    isAlive = false;
    links.closeAll();
    connections.forEach(SimConnection::onClosed);
  }

  boolean isAlive() {
    return isAlive;
  }

  /** The last term in which this process has led, or 0. */
  long lastLeaderTerm() {
    return lastLeaderTerm;
  }

  /** Its {@code read-staleness-max}; 0 for no limit. */
  long maxStalenessMillis() {
    return maxStalenessMillis;
  }

  NodeId id() {
    return node.id();
  }

  SimThreads threads() {
    return threads;
  }

  RaftNode raft() {
    return attached.get().raft();
  }

  SimLinks links() {
    return links;
  }

  CommandEngine engine() {
    return attached.get().engine();
  }

  ReplicatedKeyspace state() {
    return local.keyspace();
  }

  SimLoops loops() {
    return loops;
  }

  String name() {
    return node.id().toString();
  }

  int nodeNumber() {
    return node.id().number();
  }

  // ---- Connections ----

  SimConnection accept(long id, SimPeer peer) {
    return accept(id, peer, id % PROXIED == 0 ? PortKind.PROXY : PortKind.REDIRECT);
  }

  SimConnection accept(long id, SimPeer peer, PortKind portKind) {
    SimConnection connection = new SimConnection(simulation, this, id, peer, portKind);
    connections.removeIf(each -> !each.isOpenAtNode());
    connections.add(connection);
    return connection;
  }

  SimConnection acceptProxied(LongSupplier ids, SimPeer peer) {
    long id = ids.getAsLong();
    return id % PROXIED == 0 ? accept(id, peer) : acceptProxied(ids, peer);
  }

  DispatchedClient connect(MemorySocket socket, SimLoop loop, PortKind portKind) {
    return socket.connect(attached.get().clients(), loop.context(), portKind);
  }

  long tickCount() {
    return ticks;
  }

  /** Whether a freeze that was long enough for a new master has lasted until about this time. */
  boolean hasStoodStillSince(long nanos) {
    return node.monotonicNanos() - lastTickNanos >= STANDSTILL_NANOS
        || nanos - STANDSTILL_NANOS / 4 <= lastThawNanos;
  }

  /**
   * Lets all clients of this process only read for a while. A leader that wakes from a freeze and
   * finds one write puts all reads into a new entry with it, which hides a stale read.
   */
  void keepQuietFor(long micros) {
    quietUntilMicros = simulation.events().nowMicros() + micros;
  }

  /** How long the clients must still hold back their writes. */
  long quietMicros() {
    return Math.max(0, quietUntilMicros - simulation.events().nowMicros());
  }

  /**
   * Describes a connection that lacks a reply, one that the node keeps although its client has
   * left, or bytes that the dispatcher has not released. Null if there is none of these.
   */
  @Nullable String unanswered() {
    boolean isAnyWaiting = links.hasWaitingClient();
    for (SimConnection connection : connections) {
      if (!connection.isOpenAtNode() || !(connection.isGone() || connection.awaitsReplies())) {
        continue;
      }
      if (!waitsRightly(connection)) {
        return connection.describe();
      }
      isAnyWaiting = true;
    }
    return isAnyWaiting || loops.isIdle() ? null : "account of clients that are answered or gone";
  }

  /** Whether a client waits rightly: for an element that no queue has, or for a job that runs. */
  private boolean waitsRightly(SimConnection connection) {
    KeyspaceRequest request = connection.peer().waitingIn(connection);
    Member leader = engine().leadership().present().leader();
    if (leader != null && simulation.isBlocked(node.id(), leader.id())) {
      // The command never reached the leader. A SimWire has no timeout, unlike TCP.
      return request != null || connection.isGone();
    }
    if (connection.isGone()) {
      // A rewind outlives its client, and the jobs of many retries may take a minute.
      return connection.atNode().lane() == Lane.WAIT
          && Jobs.lowestPinned(state().store().read(), state().stampMillis()) != Long.MAX_VALUE;
    }
    if (request == null || !connection.atNode().isWaitingForElements()) {
      return false;
    }
    CommandBatch batch = new CommandBatch();
    Arguments arguments = request.arguments();
    batch.addWrite(connection.atNode(), requireNonNull(table.lookup(arguments)), arguments);
    return !engine().state().blocking().isReady(batch, false);
  }

  /** Handles a Raft tick. Called on the raft loop. */
  void onTick(int count) {
    if (ticks > 0 && node.monotonicNanos() - lastTickNanos >= STANDSTILL_NANOS) {
      lastThawNanos = node.monotonicNanos();
    }
    lastTickNanos = node.monotonicNanos();
    standstills.tick();
    engine().tick(count);
    if (engine().counters().missedWakeUps.sum() > 0) {
      throw new SimulationFailure("missed wake-up at " + id());
    }
    ticks += count;
    wasEverRemoved |= engine().leadership().isRemoved();
    attached.get().dismissal().tick();
    if (loopTicks.advance(count)) {
      loops.tick();
    }
    if (samples.advance(count)) {
      engine().sample();
      attached.get().clients().check(node.monotonicNanos());
      if (engine().counters().parallelReads.sum() > 0) {
        simulation.coverage().hit("read answered by a reader");
      }
    }
  }

  int idleTicks() {
    if (attached.get().dismissal().needsTicks()) {
      return 0;
    }
    return Math.min(engine().idleTicks(), (loops.needsTicks() ? loopTicks : samples).idleTicks());
  }
}
