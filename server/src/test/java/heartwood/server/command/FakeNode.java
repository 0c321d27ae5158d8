package heartwood.server.command;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.command.Acknowledgements;
import heartwood.engine.command.Arguments;
import heartwood.engine.command.ClientPause;
import heartwood.engine.command.CommandAction;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.PortKind;
import heartwood.engine.command.RespText;
import heartwood.engine.command.WaitCommand;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.UserSpread;
import heartwood.engine.command.acl.Users;
import heartwood.engine.command.pubsub.PubSubCommands;
import heartwood.engine.keyspace.event.BusiestKeys;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.engine.keyspace.script.FunctionLibraries;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.pubsub.SubscriberRegistry;
import heartwood.engine.search.vector.VectorCopy;
import heartwood.engine.tracking.TrackingTable;
import heartwood.engine.types.DataCommands;
import heartwood.engine.users.PasswordChange;
import heartwood.engine.users.PasswordHash;
import heartwood.server.cluster.health.Problem;
import heartwood.server.cluster.health.Vitals;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.disk.backup.BackupCommands;
import heartwood.server.dispatch.Admission;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.report.BackupStatus;
import heartwood.server.report.ClusterMember;
import heartwood.server.report.ClusterView;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.LeaderLink;
import heartwood.server.report.MassDeletion;
import heartwood.server.report.NodeStatistics;
import heartwood.server.report.OpenFlush;
import heartwood.server.report.RaftStatus;
import heartwood.server.report.Repairs;
import heartwood.server.report.SentinelView;
import heartwood.server.report.SlowLog;
import heartwood.server.report.TlsStatus;
import heartwood.server.report.Topology;
import heartwood.server.space.SpaceStatus;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node with all its commands and no network: three members, the first of which leads and is this
 * node. A test changes what it needs and sends lines, their words divided by blanks.
 */
public final class FakeNode
    implements ClusterView, ClientRegistry, NodeStatistics, SharedPassword, SentinelView {
  static final String FIRST = "1".repeat(40);
  static final String SECOND = "2".repeat(40);
  static final String THIRD = "3".repeat(40);
  static final String SHARD = "a".repeat(40);
  static final int MAX_LISTENER_BYTES = 100_000;
  static final long NOW_MILLIS = 1_700_000_000_123L;

  public final LiveConfig config;
  final SlowLog slowLog;
  public final CommandTable table = new CommandTable();
  final NodeServices ports;
  final NodeControls controls;
  final List<String> shutdowns = new ArrayList<>();
  private final CommandTable sentinelTable = CommandTable.ofSentinel();
  final List<Connection> connections = new ArrayList<>();
  final Map<String, Long> errors = new TreeMap<>(Map.of("ERR", 4L));
  final List<CommandStatistics> commandStatistics = new ArrayList<>();
  final List<DatabaseStatistics> databases = new ArrayList<>();

  /** The connections of another rig; null for {@link #connections}. */
  @Nullable Supplier<ClientRegistry> registry;

  Topology topology = topology(FIRST, FIRST);
  CacheStatus cache = CacheStatus.NONE;
  boolean isCutOff;
  String raftRole = "leader";
  int master = 1;
  int failovers;
  int resets;

  public FakeNode(String... flags) throws ConfigException {
    this(null, flags);
  }

  /**
   * @param shared the engine of another rig, for its logins and pauses; null for a node whose users
   *     never change
   */
  FakeNode(@Nullable CommandEngine shared, String[] flags) throws ConfigException {
    config = new LiveConfig(ConfigReader.read(List.of(flags)), null);
    Logins logins = shared == null ? new Logins(new Users(table)) : shared.logins();
    logins.attachTo(
        new Logins.Sources(
            () ->
                new PasswordChange(
                    0, 0, 0, PasswordHash.hashed(config.get(Directives.REQUIREPASS))),
            () -> config.get(Directives.RESCUE_PASSWORD),
            UserSpread.ALONE));
    Clock clock = Clock.fixed(Instant.ofEpochMilli(NOW_MILLIS), ZoneOffset.UTC);
    slowLog = new SlowLog(config, clock);
    NodeIdentity identity =
        new NodeIdentity(FIRST, SHARD, "c".repeat(40), "0.1.0", NOW_MILLIS - 90_000_000);
    DataCommands.register(table);
    controls =
        new NodeControls(
            new CommandObserver(slowLog),
            shared == null ? new ClientPause(() -> 0) : shared.pause(),
            shared == null ? () -> CompletableFuture.completedFuture(true) : shared.drain()::begin,
            (client, options) -> shutdowns.add(client));
    controls.observer().latency().follow(config);
    ports =
        new NodeServices(
            identity,
            this,
            this,
            this,
            config,
            slowLog,
            controls,
            new NoExports(),
            this,
            logins,
            () -> new NodeServices.Warnings(List.of(), false),
            clock);
    PubSubCommands.register(table, new SubscriberRegistry(MAX_LISTENER_BYTES));
    TrackingCommands.register(
        table, new TrackingTable(() -> 0, () -> 0, new KeptMemory(MAX_LISTENER_BYTES)), this);
    BackupCommands.register(table, new FakeBackups());
    ReportCommand.register(table, logins.users(), Map.of());
    DefragCommand.register(table, new Users(table), shortens -> true);
    DefragCommand.registerErase(
        table,
        new Users(table),
        (index, isForced, takesOrphans, shortens) -> "done",
        List::of,
        () -> CompletableFuture.completedFuture(List.of()));
    ConfirmTimeCommand.register(table, () -> true);
    NodeCommands.register(table, ports);
    PubSubCommands.registerSubscribing(sentinelTable, new SubscriberRegistry());
    NodeCommands.registerAtSentinel(sentinelTable, ports, this, () -> failovers++ == 0);
  }

  static Topology topology(String self, String leader) {
    return new Topology(
        self,
        leader,
        true,
        true,
        7,
        List.of(member(1, FIRST), member(2, SECOND), member(3, THIRD)));
  }

  static ClusterMember member(int number, String id) {
    return new ClusterMember(
        id,
        number,
        ClusterMember.Vote.VOTER,
        "127.0.0." + number,
        "",
        7000 + number,
        7100 + number,
        7200 + number,
        ClusterMember.Health.ONLINE,
        true,
        100 - number,
        number - 1,
        0,
        NOW_MILLIS);
  }

  public FakeConnection connect(PortKind portKind) {
    boolean isOpen = config.current().text(Directives.REQUIREPASS).isEmpty();
    FakeConnection connection = new FakeConnection(connections.size() + 1, portKind, isOpen);
    connection.createdMillis = NOW_MILLIS - 5000;
    connections.add(connection);
    return connection;
  }

  /** What the connection hears, as it goes over the wire. */
  public String send(FakeConnection connection, String line) {
    return send(connection, line.split(" ", -1));
  }

  public String send(FakeConnection connection, String... words) {
    Arguments args = Arguments.of(words);
    boolean isAtSentinel = connection.portKind() == PortKind.SENTINEL;
    CommandTable commands = isAtSentinel ? sentinelTable : table;
    CommandSpec command = commands.lookup(args);
    RespText reply = new RespText(connection.state()::version);
    if (command == null) {
      reply.error(commands.unknown(args));
      return reply.toString();
    }
    String refusal =
        Admission.refusal(
            command, args.count(), connection.state(), connection.portKind().isProxied());
    if (refusal != null) {
      reply.error(refusal);
      return reply.toString();
    }
    connection.lastCommand = command;
    connection.state().beginCommand();
    if (command.action() instanceof CommandAction.AwaitNodes wait) {
      endWait(wait.command(), args, reply);
    } else {
      command.run(args, connection, reply);
    }
    return connection.state().wantsReply() ? reply.toString() : "";
  }

  /** Both followers, and this node's disk, hold everything at once. */
  private static void endWait(WaitCommand command, Arguments args, RespText reply) {
    try {
      command.wanted(args);
      command.timeoutMillis(args);
      command.reply(new Acknowledgements(1, 2), reply);
    } catch (CommandException e) {
      reply.error(e.reply());
    }
  }

  @Override
  public boolean isCutOff() {
    return isCutOff;
  }

  @Override
  public boolean isSilent(int member) {
    return false;
  }

  @Override
  public int master() {
    return master;
  }

  @Override
  public int port(int member) {
    return member == 3 ? 0 : 26_378 + member;
  }

  @Override
  public int replicaPort(int member) {
    return member == 3 ? 7503 : 0;
  }

  @Override
  public LeaderLink leaderLink() {
    return new LeaderLink(topology.isLed(), topology.leader() != null, 12, 30);
  }

  @Override
  public Topology topology() {
    return topology;
  }

  @Override
  public boolean isAwaited(Connection connection) {
    return false;
  }

  @Override
  public void requireEverywhere(Connection connection) {}

  @Override
  public boolean isImporting() {
    return false;
  }

  @Override
  public String explain() {
    return "n1 leads.";
  }

  @Override
  public RaftStatus raft() {
    return new RaftStatus(
        raftRole,
        7,
        1,
        120,
        110,
        109,
        0xfeedL,
        120,
        0,
        4096,
        10,
        2,
        3,
        0,
        0,
        false,
        false,
        1,
        256 << 20,
        -3,
        0,
        0,
        1_700_000_000_000L,
        250,
        new Vitals(Problem.NONE, true, 109, 0, 0),
        List.of(),
        new RaftStatus.Reads("lease", 5, 90, 7, 1));
  }

  @Override
  public int count() {
    return connections.size();
  }

  @Override
  public void forEach(Consumer<Connection> consumer) {
    if (registry == null) {
      connections.forEach(consumer);
    } else {
      registry.get().forEach(consumer);
    }
  }

  @Override
  public ClientRegistry.Totals totals() {
    return new ClientRegistry.Totals(2, 3, 4, 15, 7, 8, blocking());
  }

  @Override
  public Traffic traffic() {
    return new Traffic(11, 1, 2, 3, 1234, 56, 7000, 8000, 1.5, 2.25, 30, 4, 20, 5, 6, 0, 9, 13, 1);
  }

  @Override
  public long internalErrors() {
    return 0;
  }

  @Override
  public long uncertainMessages() {
    return 0;
  }

  @Override
  public long missedWakeUps() {
    return 0;
  }

  @Override
  public long connectionFaults() {
    return 0;
  }

  @Override
  public TlsStatus tls() {
    return new TlsStatus(List.of(), 0, 0, null, "");
  }

  @Override
  public Listeners listeners() {
    return new Listeners(2, 3, 1, 4, 5, 6, 7, 8, 9);
  }

  @Override
  public LongReadCounts longReads() {
    return new LongReadCounts(2, 7, 45);
  }

  @Override
  public VectorCopy.Usage vectorCopy() {
    return new VectorCopy.Usage(1 << 19, 1 << 28, 0);
  }

  @Override
  public Memory memory() {
    return new Memory(3 << 20, 4 << 20, 6 << 20, 1L << 30, 1 << 20, 24L << 30);
  }

  @Override
  public Storage storage() {
    return new Storage(
        false, false, NOW_MILLIS - 3000, 17, 9, 65_536, 321, 1 << 27, 1 << 28, 1 << 26, 40);
  }

  @Override
  public Defrag defrag() {
    return new Defrag(4096, false, 0, 0, "");
  }

  @Override
  public Disk disk() {
    return new Disk(1 << 30, 1 << 29, false);
  }

  @Override
  public long blockedMillis() {
    return 0;
  }

  @Override
  public boolean startedAfterCrash() {
    return false;
  }

  @Override
  public boolean startedWithoutState() {
    return false;
  }

  @Override
  public CacheStatus cache() {
    return cache;
  }

  @Override
  public CacheCounts cacheCounts() {
    return new CacheCounts(30, 10, 7);
  }

  @Override
  public boolean isCacheExhausted() {
    return false;
  }

  @Override
  public CacheSigns cacheSigns() {
    return CacheSigns.NONE;
  }

  @Override
  public long oversizedRequests() {
    return 0;
  }

  @Override
  public @Nullable CacheQueue cacheQueue() {
    return null;
  }

  @Override
  public SharedLimit.Values sharedLimits() {
    return SharedLimit.Values.DEFAULT;
  }

  @Override
  public ReplicationBytes replicationBytes() {
    return new ReplicationBytes(900, 300);
  }

  @Override
  public PushCounts pushCounts() {
    return new PushCounts(0, 0, 0, 0, 0);
  }

  @Override
  public LimitCounts limitCounts() {
    return new LimitCounts(1 << 19, 3, 0, 4, 2);
  }

  @Override
  public History history() {
    return new History(
        12,
        NOW_MILLIS - 60_000,
        3,
        40,
        4096,
        8192,
        5000,
        1.5,
        SpaceStatus.UNKNOWN,
        2,
        1,
        7,
        HistorySettings.DEFAULT,
        List.of(new BusiestKeys.Key(2, "queue:mail", 65_536)),
        List.of(new BusiestKeys.Key(2, "queue:", 98_304)));
  }

  @Override
  public BackupStatus backups() {
    return new BackupStatus(NOW_MILLIS - 3_600_000, NOW_MILLIS - 4000, 90);
  }

  @Override
  public List<MassDeletion> massDeletions() {
    return List.of();
  }

  @Override
  public List<OpenFlush> openFlushes() {
    return List.of();
  }

  @Override
  public Repairs repairs() {
    return new Repairs("n1", "/data on /dev/sdb1");
  }

  @Override
  public Scrub scrub() {
    return new Scrub(true, 500, 25_000, 2, 12_345, NOW_MILLIS - 60_000, 1500, 0);
  }

  @Override
  public Cpu cpu() {
    return new Cpu(1.5, 0.25);
  }

  @Override
  public List<DatabaseStatistics> databases() {
    return databases;
  }

  @Override
  public List<CommandStatistics> executedCommands() {
    return commands();
  }

  @Override
  public Map<String, Long> executedErrors() {
    return errors();
  }

  @Override
  public Blocking blocking() {
    return new Blocking(1, 2, 0);
  }

  @Override
  public FunctionLibraries.Counts functions() {
    return FunctionLibraries.Counts.NONE;
  }

  @Override
  public long startupBytes() {
    return 0;
  }

  @Override
  public long cachedScripts() {
    return 3;
  }

  @Override
  public List<CommandStatistics> commands() {
    return commandStatistics;
  }

  @Override
  public Map<String, Long> errors() {
    return errors;
  }

  @Override
  public long failureCount() {
    return 0;
  }

  @Override
  public void reset() {
    resets++;
  }
}
