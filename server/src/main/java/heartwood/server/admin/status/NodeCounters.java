package heartwood.server.admin.status;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.keyspace.CacheHazards;
import heartwood.engine.keyspace.script.FunctionLibraries;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.pubsub.SubscriberRegistry;
import heartwood.engine.search.vector.VectorCopy;
import heartwood.engine.tracking.TrackingTable;
import heartwood.raft.node.RaftNode;
import heartwood.server.command.ClientRegistry;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.net.NodeNetwork;
import heartwood.server.net.connection.TrafficCounters;
import heartwood.server.replication.apply.HorizonPoint;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.BackupStatus;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.MassDeletion;
import heartwood.server.report.NodeStatistics;
import heartwood.server.report.OpenFlush;
import heartwood.server.report.Repairs;
import heartwood.server.report.TlsStatus;
import heartwood.storage.history.HistoryStats;
import heartwood.storage.version.VersionedStore;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The counters of the node, for INFO and similar commands. Thread-safe.
 *
 * <p>{@link #sample} measures the rates. It is called once a second.
 */
public final class NodeCounters implements NodeStatistics {
  private static final List<BufferPoolMXBean> BUFFER_POOLS =
      ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class);

  private static final Path PROC_STATUS = Path.of("/proc/self/status");
  private static final Path PROC_STAT = Path.of("/proc/self/stat");
  private static final Pattern RESIDENT = Pattern.compile("(?m)^VmRSS:\\s*(\\d+) kB");

  /** Redis samples its resident memory as often. */
  private static final RecentReading<Long> RESIDENT_BYTES =
      new RecentReading<>(100, NodeCounters::residentBytes);

  /** The system counts CPU time in these units. */
  private static final RecentReading<Cpu> CPU = new RecentReading<>(10, NodeCounters::readCpu);

  private static final RecentReading<Long> TOTAL_BYTES =
      new RecentReading<>(10_000, NodeCounters::totalBytes);

  private final CommandEngine engine;
  private final ReplicatedKeyspace state;
  private final RaftNode node;
  private final NodeNetwork network;
  private final TrafficCounters traffic;
  private final CommandObserver commands;
  private final KeyspaceCounters keyspace;
  private final LongSupplier stateBytes;
  private final LongSupplier dataBytes;
  private final LongSupplier logLimitBytes;
  private final LongSupplier logFileBytes;
  private final Supplier<Disk> disk;
  private final Supplier<Scrub> scrub;
  private final Repairs repairs;
  private final Supplier<List<OpenFlush>> openFlushes;
  private final Supplier<Defrag> defrag;
  private final Supplier<BackupStatus> backups;
  private final boolean startedWithoutState;
  private final long startupBytes = usedBytes();
  private final AtomicLong peakBytes = new AtomicLong();

  private volatile Rates rates = new Rates(0, 0, 0);
  private long sampledCommands;
  private long sampledReadBytes;
  private long sampledWrittenBytes;
  private long sampledNanos = System.nanoTime();

  private record Rates(long commands, double readKilobytes, double writtenKilobytes) {}

  public NodeCounters(
      NodeParts parts,
      NodeNetwork network,
      CommandObserver commands,
      LongSupplier stateBytes,
      LongSupplier dataBytes,
      LongSupplier logLimitBytes,
      LongSupplier logFileBytes,
      Supplier<Disk> disk,
      Supplier<Scrub> scrub,
      Repairs repairs,
      Supplier<Defrag> defrag,
      Supplier<BackupStatus> backups,
      Supplier<List<OpenFlush>> openFlushes) {
    this.openFlushes = openFlushes;
    this.network = network;
    this.commands = commands;
    this.stateBytes = stateBytes;
    this.dataBytes = dataBytes;
    this.logLimitBytes = logLimitBytes;
    this.logFileBytes = logFileBytes;
    this.disk = disk;
    this.scrub = scrub;
    this.repairs = repairs;
    this.defrag = defrag;
    this.backups = backups;
    engine = parts.engine();
    node = parts.node();
    state = engine.state();
    traffic = network.traffic();
    keyspace = engine.counters();
    startedWithoutState = state.store().applied().isLost();
  }

  /** Called by one thread, once a second. */
  public void sample() {
    long now = System.nanoTime();
    double seconds = Math.max(1, now - sampledNanos) / 1e9;
    long newCommands = traffic.commands.sum();
    long newReadBytes = traffic.readBytes.sum();
    long newWrittenBytes = traffic.writtenBytes.sum();
    rates =
        new Rates(
            Math.max(0, Math.round((newCommands - sampledCommands) / seconds)),
            Math.max(0, (newReadBytes - sampledReadBytes) / 1024.0 / seconds),
            Math.max(0, (newWrittenBytes - sampledWrittenBytes) / 1024.0 / seconds));
    sampledCommands = newCommands;
    sampledReadBytes = newReadBytes;
    sampledWrittenBytes = newWrittenBytes;
    sampledNanos = now;
  }

  @Override
  public Traffic traffic() {
    Rates present = rates;
    return new Traffic(
        traffic.connections.sum(),
        traffic.rejectedConnections.sum(),
        traffic.disconnectionsByOutputLimit.sum(),
        traffic.disconnectionsByRequestLimit.sum(),
        traffic.commands.sum(),
        present.commands(),
        traffic.readBytes.sum(),
        traffic.writtenBytes.sum(),
        present.readKilobytes(),
        present.writtenKilobytes(),
        keyspace.hits.sum(),
        keyspace.misses.sum(),
        keyspace.parallelReads.sum(),
        keyspace.expiredKeys.sum(),
        keyspace.expiredFields.sum(),
        keyspace.evictedScripts.sum(),
        keyspace.rollbacks.sum(),
        keyspace.unloggedWrites.sum(),
        engine.waitingCount());
  }

  @Override
  public long internalErrors() {
    return keyspace.internalErrors.sum();
  }

  @Override
  public long connectionFaults() {
    return traffic.connectionFaults.sum();
  }

  @Override
  public long uncertainMessages() {
    return engine.exchange().uncertain().count();
  }

  @Override
  public PushCounts pushCounts() {
    return new PushCounts(
        network.pushMemory().bytes(),
        traffic.disconnectionsByPushLimit.sum(),
        engine.exchange().pace().delayedCount(),
        engine.exchange().missedCount(),
        network.transport().pubSub().unsentCount());
  }

  @Override
  public long missedWakeUps() {
    return keyspace.missedWakeUps.sum();
  }

  @Override
  public TlsStatus tls() {
    return network.tls().status();
  }

  @Override
  public Listeners listeners() {
    SubscriberRegistry registry = engine.exchange().registry();
    TrackingTable trackingTable = engine.trackingTable();
    ClientRegistry.Totals clients = network.clients().totals();
    return new Listeners(
        clients.subscribers(),
        clients.watching(),
        trackingTable.clientCount(),
        registry.nameCount(ChannelKind.CHANNEL),
        registry.nameCount(ChannelKind.PATTERN),
        registry.nameCount(ChannelKind.SHARD),
        trackingTable.keyCount(),
        trackingTable.readerCount(),
        trackingTable.prefixCount());
  }

  @Override
  public LongReadCounts longReads() {
    return engine.state().reads().longReadCounts();
  }

  @Override
  public VectorCopy.Usage vectorCopy() {
    return state.vectors().usage();
  }

  @Override
  public Memory memory() {
    Runtime runtime = Runtime.getRuntime();
    long used = usedBytes();
    long peak = peakBytes.accumulateAndGet(used, Math::max);
    return new Memory(
        used,
        peak,
        RESIDENT_BYTES.get(),
        runtime.maxMemory(),
        state.store().overlayBytes(),
        TOTAL_BYTES.get());
  }

  @Override
  public long usedMemoryBytes() {
    long used = usedBytes();
    peakBytes.accumulateAndGet(used, Math::max);
    return used;
  }

  private static long usedBytes() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory() + directBytes();
  }

  private static long directBytes() {
    long bytes = 0;
    for (BufferPoolMXBean pool : BUFFER_POOLS) {
      bytes += pool.getMemoryUsed();
    }
    return bytes;
  }

  private static long residentBytes() {
    try {
      return residentBytes(Files.readString(PROC_STATUS, StandardCharsets.ISO_8859_1));
    } catch (IOException | RuntimeException e) {
      return 0; // The file exists only on Linux.
    }
  }

  /** The status counts kilobytes. The file statm counts pages, whose size differs by system. */
  static long residentBytes(String status) {
    Matcher line = RESIDENT.matcher(status);
    return line.find() ? Long.parseLong(line.group(1)) << 10 : 0;
  }

  private static long totalBytes() {
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean system
        ? system.getTotalMemorySize()
        : 0;
  }

  @Override
  public Storage storage() {
    VersionedStore present = state.store();
    return new Storage(
        (node.status().isStateLost() && node.status().leader() == null)
            || state.applied().isBelowFloor(),
        present.isCheckpointPending(),
        state.applied().clockOffset().dateOfStamp(present.durable().stamp()),
        state.applied().gaps().distance(present.durable().revision(), present.applied().revision()),
        present.checkpointCount(),
        stateBytes.getAsLong(),
        present.applied().revision(),
        present.overlayLimitBytes(),
        logLimitBytes.getAsLong(),
        logFileBytes.getAsLong(),
        TimeUnit.NANOSECONDS.toMillis(present.replayNanos()));
  }

  @Override
  public Disk disk() {
    return disk.get();
  }

  @Override
  public long blockedMillis() {
    return commands.incidents().blockage().millis();
  }

  @Override
  public boolean startedAfterCrash() {
    return commands.incidents().startedAfterCrash();
  }

  @Override
  public boolean startedWithoutState() {
    return startedWithoutState;
  }

  @Override
  public SharedLimit.Values sharedLimits() {
    return state.applied().sharedLimits();
  }

  @Override
  public CacheStatus cache() {
    return state.cache().status();
  }

  @Override
  public CacheCounts cacheCounts() {
    return new CacheCounts(
        keyspace.cacheHits.sum(), keyspace.cacheMisses.sum(), keyspace.evictedKeys.sum());
  }

  @Override
  public boolean isCacheExhausted() {
    return engine.evictor().isExhausted();
  }

  @Override
  public @Nullable CacheQueue cacheQueue() {
    return engine.cacheQueue();
  }

  @Override
  public CacheSigns cacheSigns() {
    CacheHazards hazards = state.cache().hazards();
    CacheSettings settings = cache().settings();
    long nowMillis = engine.logClock().millis();
    return engine.leadership().present().isSelf()
        ? new CacheSigns(
            hazards.popped(settings, nowMillis), hazards.evictedSet(settings, nowMillis))
        : CacheSigns.NONE;
  }

  @Override
  public long oversizedRequests() {
    return commands.oversizedCount();
  }

  @Override
  public ReplicationBytes replicationBytes() {
    return new ReplicationBytes(
        network.compressor().plainBytes(), network.compressor().sentBytes());
  }

  @Override
  public LimitCounts limitCounts() {
    return new LimitCounts(
        dataBytes.getAsLong(),
        traffic.disconnectionsBeforeLogin.sum(),
        traffic.evictedClients.sum(),
        traffic.delayedCommands.sum(),
        keyspace.cuts.sum());
  }

  @Override
  public History history() {
    HistoryStats stats = state.store().historyStats();
    HorizonPoint point = state.statistics().horizon();
    return new History(
        point.revision(),
        point.stampMillis(),
        stats.runCount(),
        stats.versionCount(),
        point.storedBytes(),
        stats.mergedBytes(),
        point.writtenBytesSince(),
        point.factor().percent() / 100.0,
        state.spaceLimiter().status(),
        state.statistics().authorCount(),
        keyspace.checkpointWaits.sum(),
        TimeUnit.NANOSECONDS.toMillis(keyspace.checkpointWaitNanos.sum()),
        state.sweeper().historySettings(),
        keyspace.busiestKeys().top(),
        keyspace.busiestKeys().topPrefixes());
  }

  @Override
  public Defrag defrag() {
    return defrag.get();
  }

  @Override
  public List<OpenFlush> openFlushes() {
    return openFlushes.get();
  }

  @Override
  public List<MassDeletion> massDeletions() {
    return state.listeners().massDeletions().open(state.statistics().horizon().revision());
  }

  @Override
  public Repairs repairs() {
    return repairs;
  }

  @Override
  public Scrub scrub() {
    return scrub.get();
  }

  @Override
  public BackupStatus backups() {
    return backups.get();
  }

  @Override
  public Cpu cpu() {
    return CPU.get();
  }

  private static Cpu readCpu() {
    try {
      // Fields 14 and 15 of stat, counted after the name in brackets, in hundredths of a second.
      String[] fields = Files.readString(PROC_STAT).replaceAll("^.*\\) ", "").split(" ", -1);
      return new Cpu(Long.parseLong(fields[11]) / 100.0, Long.parseLong(fields[12]) / 100.0);
    } catch (IOException | RuntimeException e) {
      return new Cpu(0, 0); // No such file: not Linux.
    }
  }

  @Override
  public List<DatabaseStatistics> databases() {
    return state.statistics().sizes().stream()
        .map(
            size ->
                new DatabaseStatistics(
                    size.database(),
                    size.keys(),
                    size.expiring(),
                    size.expiring() == 0 ? 0 : state.statistics().averageTtlMillis(size.database()),
                    size.withExpiringFields()))
        .toList();
  }

  @Override
  public List<CommandStatistics> commands() {
    return commands.statistics();
  }

  @Override
  public Map<String, Long> errors() {
    return commands.errors();
  }

  @Override
  public long failureCount() {
    return commands.failureCount();
  }

  @Override
  public List<CommandStatistics> executedCommands() {
    return commands.executed().statistics();
  }

  @Override
  public Map<String, Long> executedErrors() {
    return commands.executed().errors();
  }

  @Override
  public Blocking blocking() {
    return engine.blocking(network.clients());
  }

  @Override
  public long cachedScripts() {
    return state.statistics().scriptCount();
  }

  @Override
  public FunctionLibraries.Counts functions() {
    return state.statistics().functions();
  }

  @Override
  public long startupBytes() {
    return startupBytes;
  }

  @Override
  public void reset() {
    traffic.reset();
    commands.reset();
    keyspace.reset();
  }
}
