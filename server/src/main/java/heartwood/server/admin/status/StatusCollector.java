package heartwood.server.admin.status;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.search.vector.VectorCopy;
import heartwood.raft.log.HardState;
import heartwood.raft.log.LogStore;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeStatus;
import heartwood.raft.node.RaftNode;
import heartwood.server.admin.fault.Faults;
import heartwood.server.cluster.health.Problem;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.replication.LogClock;
import heartwood.server.replication.apply.HiddenFeeds;
import heartwood.server.replication.apply.KeyspaceStatistics;
import heartwood.server.report.BackupStatus;
import heartwood.server.report.ClusterMember;
import heartwood.server.report.CommandObserver;
import heartwood.server.report.Days;
import heartwood.server.report.DurationMeter;
import heartwood.server.report.HealthCheck;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Load;
import heartwood.server.report.NodeReport.Percentiles;
import heartwood.server.report.NodeReporter;
import heartwood.server.report.NodeStatistics;
import heartwood.server.report.OpenFlush;
import heartwood.server.report.RaftStatus;
import heartwood.server.report.ReplicationProgress;
import heartwood.server.report.ReplicationProgress.Position;
import heartwood.server.report.StandingWarnings;
import heartwood.server.report.TlsStatus;
import heartwood.server.threads.Daemons;
import heartwood.server.threads.IdleRounds;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the data for the admin port from the running parts of the node. Thread-safe. */
public final class StatusCollector implements NodeReporter {
  private static final int MAX_TERMS = 16;
  private static final long MAX_STANDSTILL_MILLIS = 10_000;

  private static final OperatingSystemMXBean SYSTEM = ManagementFactory.getOperatingSystemMXBean();
  private static final Load NO_LOAD =
      new Load(0, 0, Percentiles.NONE, Percentiles.NONE, 0, 0, 0, 0, 0, 0, 0, -1, 0, -1, -1, -1);

  private final String cluster;
  private final String version;
  private final NodeId self;
  private final RaftNode node;
  private final LogStore log;
  private final ClusterState clusterState;
  private final NodeStatistics statistics;
  private final KeyspaceStatistics keyspace;
  private final LeadershipView leadership;
  private final PeerContacts contacts;

  private final NodeMeter probe;
  private final Faults faults;
  private final RecentEvents events;
  private final IntSupplier clientCount;
  private final IntSupplier ownAdminPort;
  private final long electionTimeoutMillis;
  private final boolean hasRescuePassword;
  private final HiddenFeeds hiddenFeeds;
  private final LiveConfig config;
  private final Clock clock;
  private final RecentLoad recent = new RecentLoad();
  private final ExecutorService daysWriter = Daemons.worker("recent-days", 5);
  private final RecentDays days;
  private final DurationMeter reads;
  private final DiskTrend diskTrend = new DiskTrend();
  private final Downtime downtime;
  private final StandingWarnings standing;
  private final PatternWarnings patternWarnings;
  private final UnusedCache unusedCache = new UnusedCache();
  private final Warnings rules;
  private final IdleRounds warningRounds = new IdleRounds(5);
  private final AtomicLong reportCount = new AtomicLong();
  private volatile boolean isServing;
  private volatile Load load = NO_LOAD;
  private volatile NodeReport.@Nullable DiskForecast diskForecast;

  /** What the rules have last found; null before the first sample. */
  private volatile @Nullable List<NodeReport.Warning> warnings;

  private volatile List<NodeReport.Warning> cacheWarnings = List.of();

  /** The writes up to the last sample; -1 before the first. Confined to the sampling thread. */
  private long sampledWriteCount = -1;

  // Likewise, the error replies, the CPU time and the monotonic clock.
  private long sampledErrorCount;
  private NodeReport.@Nullable Cache sampledCache;
  private long sampledCpuNanos = cpuNanos();
  private long loadNanos = System.nanoTime();

  /** The raft status at the last sample. The raft loop creates a new object each tick. */
  private volatile @Nullable NodeStatus sampledStatus;

  private volatile long sampledNanos = System.nanoTime();

  /** The last change of the leader that was reported, by both clocks. Guarded by this. */
  private long sinceNanos;

  private long sinceMillis;

  public StatusCollector(
      NodeParts parts,
      String version,
      ClusterState clusterState,
      NodeStatistics statistics,
      Faults faults,
      CommandObserver observer,
      Path directory,
      StandingWarnings standing,
      IntSupplier clientCount,
      IntSupplier ownAdminPort) {
    this.standing = standing;
    patternWarnings = new PatternWarnings(standing);
    rules = new Warnings(parts.config().get(Directives.DIR));
    this.version = version;
    this.clusterState = clusterState;
    this.statistics = statistics;
    this.faults = faults;
    this.clientCount = clientCount;
    this.ownAdminPort = ownAdminPort;
    cluster = parts.config().get(Directives.CLUSTER_ID);
    electionTimeoutMillis = parts.config().get(Directives.ELECTION_TIMEOUT_MS);
    hasRescuePassword = !parts.config().get(Directives.RESCUE_PASSWORD).isEmpty();
    hiddenFeeds = parts.engine().state().feeds().hidden();
    self = parts.self().id();
    node = parts.node();
    log = parts.log();
    leadership = parts.engine().leadership();
    contacts = parts.contacts();

    probe = parts.probe();
    config = parts.config();
    clock = parts.clock();
    reads = observer.reads();
    days = new RecentDays(directory, clock, daysWriter);
    downtime = days.downtime().orLastEntry(log, clock.millis());
    events = new RecentEvents(self, observer.slowLog(), clock, days.days().events(), days::onEvent);
    keyspace = parts.engine().state().statistics();
    parts.engine().state().listeners().onDestructiveWrites(events::onDestructiveWrite);
    parts.engine().state().listeners().onUndo(events::onUndo);
    parts.engine().state().listeners().onPastFlushes(events::onPastFlushes);
    parts.engine().state().listeners().massDeletions().listen(events::onMassDeletion);
    leadership.onChange(this::onLeadership);
    faults.onFault(events::onFault);
    statistics.repairs().onEvent(text -> events.add("repair", text));
  }

  /** The node is about to open its ports. */
  public void onServing() {
    isServing = true;
    downtime.report(self.toString(), statistics.startedAfterCrash(), clock.millis(), events);
  }

  /** The node is about to close its ports. */
  public void onStopping() {
    events.add("stopped", self + " stopped");
  }

  /** Begins to save the events and samples. */
  public void open() {
    days.open();
  }

  /** Waits for the last save, but not for a disk that hangs. */
  public void close(boolean saves) {
    events.passDataEvents();
    days.close(saves);
    daysWriter.shutdown();
    Daemons.awaitEnd(daysWriter, 5);
  }

  /** The warnings without notices; null before the first sample. Any thread. */
  public @Nullable List<NodeReport.Warning> urgentWarnings() {
    reportCount.incrementAndGet();
    List<NodeReport.Warning> all = allWarnings();
    return all == null
        ? null
        : all.stream()
            .filter(each -> each.severity() != NodeReport.Warning.Severity.NOTICE)
            .toList();
  }

  /** The rules may be five seconds old, but a standing warning shows at once. */
  private @Nullable List<NodeReport.Warning> allWarnings() {
    // Before the first sample, a tool would otherwise take the node for healthy.
    List<NodeReport.Warning> found =
        warnings == null && NodeReport.Warning.UNHEALTHY.stream().anyMatch(this::isStanding)
            ? List.of()
            : warnings;
    return found == null
        ? null
        : Stream.concat(standing.stream(), Stream.concat(found.stream(), cacheWarnings.stream()))
            .sorted(Comparator.comparing(NodeReport.Warning::severity))
            .toList();
  }

  private boolean isStanding(String warning) {
    return standing.stream().anyMatch(each -> each.name().equals(warning));
  }

  private NodeReport.Health health() {
    HealthSummary summary = new HealthSummary(clusterState.diagnosis());
    if (isStanding(NodeReport.Warning.RIVAL_CLUSTER)) {
      return summary.besideRival(isServing);
    }
    if (isStanding(NodeReport.Warning.FOREIGN_VOTER) && statistics.blockedMillis() == 0) {
      return summary.besideForeignVoter();
    }
    if (statistics.blockedMillis() > 0) {
      return summary.whileBlocked();
    }
    if (isStanding(NodeReport.Warning.BELOW_FLOOR)) {
      return summary.belowFloor();
    }
    if (isStanding(NodeReport.Warning.PEER_REFUSED)) {
      return summary.withRefusedPeer();
    }
    return isStanding(NodeReport.Warning.PATTERN_MISREAD)
        ? summary.withMisreadPattern()
        : summary.health();
  }

  /** The flushes that can be undone, the newest first. Any thread. */
  public List<OpenFlush> openFlushes() {
    return OpenFlush.among(events.dataEvents(), keyspace.horizon().revision());
  }

  /** Adds an event. Any thread. */
  public void onEvent(String kind, String text) {
    events.add(kind, text);
  }

  private double roundTripMillis(NodeId peer) {
    long nanos = node.roundTripNanos(peer);
    return nanos < 0 ? -1 : Math.round(nanos / 1e4) / 100.0;
  }

  private void onLeadership() {
    Leadership present = leadership.present();

    Member leader = present.leader();
    String name = leader == null ? null : leader.id().toString();
    recent.onLeader(name, present.term(), clock.millis());
    Member last = present.lastLeader();
    events.onLeader(name, present.term(), last == null ? 0 : heardMillis(last.id()));
  }

  @Override
  public void sample() {
    NodeStatus status = node.status();
    probe.sample();
    load = load(status, clusterState.raft());
    recent.add(load, clock.millis());
    days.onSecond(load, Objects.toString(status.leader(), ""), leadership.present().term());
    Set<NodeId> members = new TreeSet<>();
    status.configuration().members().forEach(member -> members.add(member.id()));
    Set<NodeId> silent = new TreeSet<>(members);
    silent.removeIf(clusterState::answers);
    events.refresh(members, silent, status.configuration().voters(), status.diskStalledTicks());
    if (!isSampled(status)) {
      sampledStatus = status;
      sampledNanos = System.nanoTime();
    }
    diskForecast =
        diskTrend.add(
            statistics.disk().headroomBytes() + statistics.history().space().reclaimableBytes());
    // The rules need a whole report. Without readers or changes, that is rarely worth its cost.
    if (!warningRounds.isDue(
        List.of(reportCount.get(), status.lastIndex(), silent, statistics.disk().isLow()))) {
      rules.skipSecond();
      return;
    }
    // A node without a leader may have missed the last settings.
    cacheWarnings = leadership.present().isKnown() ? checkSettings() : List.of();
    warnings =
        rules.check(
            newReport(),
            Warnings.Facts.of(
                clusterState.raft(),
                statistics,
                recent,
                config.get(Directives.LEADER_WAIT_MS),
                hasRescuePassword,
                hiddenFeeds.isAny()));
  }

  private List<NodeReport.Warning> checkSettings() {
    CacheStatus cache = statistics.cache();
    patternWarnings.follow(
        cache.settings().patterns(), statistics.history().settings().excludePatterns());
    return Stream.concat(
            CacheWarnings.of(statistics).stream(),
            unusedCache.check(cache, UnusedCache.Sample.of(statistics)).stream())
        .toList();
  }

  /**
   * Whether this is still the status of the last sample, so the raft loop has not run since.
   * Compares by identity, because a later status may be equal.
   */
  @SuppressWarnings("ReferenceEquality")
  private boolean isSampled(NodeStatus status) {
    return status == sampledStatus;
  }

  @Override
  public NodeReport.Past past() {
    return recent.past();
  }

  @Override
  public Days days() {
    return days.days();
  }

  @Override
  public void watch(boolean isWatched) {
    probe.watch(isWatched);
  }

  @Override
  public List<NodeReport.Message> takeMessages() {
    return probe.takeMessages();
  }

  @Override
  public NodeReport report() {
    reportCount.incrementAndGet();
    return newReport();
  }

  private NodeReport newReport() {
    RaftStatus raft = clusterState.raft();
    Leadership present = leadership.present();
    return new NodeReport(
        clock.millis(),
        self.toString(),
        cluster,
        clusterState.shardId(),
        version,
        health(),
        raft(raft, present),
        log(raft),
        members(),
        load,
        history(),
        data(),
        cache(),
        upkeep(),
        allWarnings(),
        probe.entries(),
        events.events(),
        faults.present());
  }

  private NodeReport.Raft raft(RaftStatus raft, Leadership present) {
    HardState voted = log.hardState();
    NodeId votedFor = voted.currentTerm() == raft.term() ? voted.votedFor() : null;
    Member leader = present.leader();
    return new NodeReport.Raft(
        raft.role(),
        raft.term(),
        leader == null ? null : leader.id().toString(),
        votedFor == null ? null : votedFor.toString(),
        sinceMillis(present.sinceNanos()),
        leader == null ? 0 : TimeUnit.NANOSECONDS.toMillis(contacts.silentNanos(leader.id())),
        electionTimeoutMillis,
        raft.vitals().problem().word());
  }

  /**
   * The wall-clock time of a change of the leader. It is counted back from now, because the clock
   * may have been set since the start. It is kept, so that all reports have the same value.
   */
  private synchronized long sinceMillis(long nanos) {
    if (sinceMillis == 0 || nanos != sinceNanos) {
      sinceNanos = nanos;
      sinceMillis = clock.millis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
    return sinceMillis;
  }

  private NodeReport.Log log(RaftStatus raft) {
    List<NodeReport.TermStart> terms = new ArrayList<>();
    log.termStarts()
        .forEach(start -> terms.add(new NodeReport.TermStart(start.term(), start.firstIndex())));
    // Raft publishes its indexes a moment after an entry was applied.
    long applied = raft.appliedIndex();
    return new NodeReport.Log(
        raft.firstLogIndex(),
        Math.max(raft.lastLogIndex(), applied),
        raft.durableIndex(),
        Math.max(raft.commitIndex(), applied),
        applied,
        raft.logBytes(),
        List.copyOf(terms.subList(Math.max(0, terms.size() - MAX_TERMS), terms.size())));
  }

  @Override
  public List<NodeReport.Member> members() {
    NodeStatus status = node.status();
    Leadership present = leadership.present();
    ReplicationProgress progress = clusterState.progress();
    List<NodeReport.Member> members = new ArrayList<>();
    for (ClusterMember member : clusterState.topology().members()) {
      NodeId id = new NodeId(member.number());
      Position position = progress == null ? null : progress.members().get(id);
      boolean owesSigns = present.isSelf() || isLeader(id, present);
      members.add(
          new NodeReport.Member(
              id.toString(),
              member.vote().word(),
              member.host(),
              member.redirectPort(),
              member.proxyPort(),
              member.peerPort(),
              id.equals(self) ? ownAdminPort.getAsInt() : adminPort(id, status),
              member.isConnected(),
              member.health().name().toLowerCase(Locale.ROOT),
              id.equals(self) ? 0 : owesSigns && contacts.wasHeard(id) ? heardMillis(id) : -1,
              position == null ? -1 : position.matchIndex(),
              progress == null || position == null
                  ? -1
                  : progress.lastIndex() - position.matchIndex(),
              id.equals(self) ? 0 : present.isSelf() ? roundTripMillis(id) : -1));
    }
    return members;
  }

  private static boolean isLeader(NodeId id, Leadership present) {
    Member leader = present.leader();
    return leader != null && leader.id().equals(id);
  }

  private long heardMillis(NodeId id) {
    return TimeUnit.NANOSECONDS.toMillis(contacts.silentNanos(id));
  }

  private static int adminPort(NodeId id, NodeStatus status) {
    @Nullable Member member = status.configuration().member(id);
    return member == null ? 0 : member.adminPort();
  }

  /** Called on the sampling thread. */
  private Load load(NodeStatus status, RaftStatus raft) {
    // Skip a matchIndex of 0: a new leader does not know what a silent member has.
    long slowest =
        status.matchIndexes().values().stream()
            .mapToLong(Long::longValue)
            .filter(matchIndex -> matchIndex > 0)
            .min()
            .orElse(-1);
    long applyQueue = Math.max(0, raft.commitIndex() - raft.appliedIndex());
    long writeCount = keyspace.writeCount() + statistics.traffic().unloggedWrites();
    // CONFIG RESETSTAT lowers the count of unlogged writes.
    long writes = sampledWriteCount < 0 ? 0 : Math.max(0, writeCount - sampledWriteCount);
    sampledWriteCount = writeCount;
    long errorsBefore = sampledErrorCount;
    sampledErrorCount = statistics.failureCount();
    reads.sample();
    NodeReport.Cache cacheBefore = sampledCache;
    NodeReport.Cache cache = cache();
    sampledCache = cache;
    return new Load(
        statistics.traffic().commandsPerSecond(),
        writes,
        probe.writes().lastSecond(),
        probe.syncs().lastSecond(),
        slowest < 0 ? applyQueue : Math.max(0, status.lastIndex() - slowest),
        applyQueue,
        clientCount.getAsInt(),
        statistics.usedMemoryBytes(),
        statistics.storage().stateBytes() + raft.logBytes(),
        statistics.history().bytes(),
        Math.max(0, sampledErrorCount - errorsBefore),
        reads.lastSecond().p99(),
        sampleCpuPercent(),
        cache == null ? -1 : cache.bytes(),
        growth(cacheBefore, cache, NodeReport.Cache::hits),
        growth(cacheBefore, cache, NodeReport.Cache::misses));
  }

  private static long growth(
      NodeReport.@Nullable Cache before,
      NodeReport.@Nullable Cache now,
      ToLongFunction<NodeReport.Cache> count) {
    return before == null || now == null
        ? -1
        : Math.max(0, count.applyAsLong(now) - count.applyAsLong(before));
  }

  private double sampleCpuPercent() {
    long usedNanos = cpuNanos() - sampledCpuNanos;
    long elapsedNanos = System.nanoTime() - loadNanos;
    sampledCpuNanos += usedNanos;
    loadNanos += elapsedNanos;
    // After a pause, the missed samples follow at once, and CPU time advances in steps of 10 ms.
    return Math.rint(100.0 * usedNanos / Math.max(1e9, (double) elapsedNanos));
  }

  private static long cpuNanos() {
    return SYSTEM instanceof com.sun.management.OperatingSystemMXBean system
        ? system.getProcessCpuTime()
        : 0;
  }

  @Override
  public Map<String, DurationMeter.Totals> durations() {
    Map<String, DurationMeter.Totals> durations = new HashMap<>(probe.stages().totals());
    durations.put("raft_fsync", probe.syncs().totals());
    durations.put("raft_apply", probe.applies().totals());
    durations.put("write", probe.writes().totals());
    return durations;
  }

  @Override
  public List<HealthCheck> checks() {
    NodeStatus status = node.status();
    RaftStatus raft = clusterState.raft();
    long stoodMillis =
        isSampled(status) ? TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sampledNanos) : 0;
    return List.of(
        new HealthCheck(
            "raft-loop",
            true,
            stoodMillis > MAX_STANDSTILL_MILLIS
                ? "has done nothing for " + stoodMillis + " ms"
                : ""),
        new HealthCheck("member", false, memberFailure(status.configuration())),
        new HealthCheck(
            "leader", false, leadership.present().isKnown() ? "" : "no leader is known"),
        new HealthCheck("state", false, stateFailure(raft)),
        new HealthCheck("progress", false, progressFailure(raft)),
        new HealthCheck("links", false, linksFailure(raft)),
        new HealthCheck(
            "disk",
            false,
            raft.diskStalledMillis() > 0 && raft.vitals().problem().isLimping()
                ? "a write to the log has waited for " + raft.diskStalledMillis() + " ms"
                : ""),
        // Never fails: commands use log time, so a node with a wrong clock serves like any other.
        // And after all clocks were set back, all nodes would be unready at once.
        new HealthCheck(
            "clock",
            false,
            "",
            LogClock.isOff(raft.clockOffsetMillis())
                ? "differs from log time by " + raft.clockOffsetMillis() + " ms"
                : ""));
  }

  /**
   * A joining node is not ready before it votes. Otherwise a rolling restart would stop the next
   * node while the cluster has no voter to spare.
   */
  private String memberFailure(Configuration configuration) {
    if (!isServing) {
      return self + " holds its clients back, because another cluster claims the same nodes";
    }
    if (!configuration.isMember(self)) {
      return self + " is not a member of a cluster";
    }
    boolean isBecomingVoter =
        configuration.isJoint()
            && configuration.isVoter(self)
            && !configuration.outgoing().contains(self);
    return isBecomingVoter || configuration.joining().contains(self)
        ? self + " is joining and does not vote yet"
        : "";
  }

  private String stateFailure(RaftStatus raft) {
    if (raft.isStateLost()) {
      return "is lost, and the node is waiting for a snapshot";
    }
    if (statistics.storage().isLoading()) {
      return "has cluster version " + raft.clusterVersion() + ", which this release does not serve";
    }
    Problem problem = raft.vitals().problem();
    // Without a leader there is nothing to compare with, and the check "leader" fails.
    boolean isBehind = problem == Problem.BEHIND && leadership.present().isKnown();
    return isBehind || problem == Problem.DAMAGED_LOG || problem == Problem.UNREADABLE
        ? problem.describe(self)
        : "";
  }

  private String linksFailure(RaftStatus raft) {
    Problem problem = raft.vitals().problem();
    return problem == Problem.UNLINKED ? problem.describe(self) : "";
  }

  private String progressFailure(RaftStatus raft) {
    Problem problem = raft.vitals().problem();
    return problem.isLimping() ? problem.describe(self) : "";
  }

  private NodeReport.History history() {
    NodeStatistics.History past = statistics.history();
    return new NodeReport.History(
        statistics.storage().revision(),
        past.horizonRevision(),
        past.horizonMillis(),
        past.settings().retentionMillis(),
        keyspace.horizon().oldestMillis(),
        past.space().limitedBy());
  }

  private NodeReport.Data data() {
    NodeStatistics.Disk disk = statistics.disk();
    long keys =
        statistics.databases().stream().mapToLong(NodeStatistics.DatabaseStatistics::keys).sum();
    NodeStatistics.Traffic traffic = statistics.traffic();
    VectorCopy.Usage copy = statistics.vectorCopy();
    return new NodeReport.Data(
        keys,
        disk.freeBytes(),
        disk.isLow(),
        traffic.keyspaceHits(),
        traffic.keyspaceMisses(),
        copy.bytes(),
        copy.missingBytes());
  }

  private NodeReport.@Nullable Cache cache() {
    CacheStatus cache = statistics.cache();
    if (!cache.settings().namesKeys()) {
      return null;
    }
    NodeStatistics.CacheCounts counts = statistics.cacheCounts();
    return new NodeReport.Cache(
        cache.bytes(),
        cache.settings().maxBytes(),
        cache.keys(),
        cache.isCounted(),
        counts.hits(),
        counts.misses(),
        counts.evictedKeys());
  }

  private NodeReport.Upkeep upkeep() {
    BackupStatus backups = statistics.backups();
    TlsStatus.Certificate certificate = statistics.tls().certificate();
    return new NodeReport.Upkeep(
        statistics.disk().headroomBytes(),
        diskForecast,
        backups.backupMillis(),
        backups.archiveMillis(),
        certificate == null ? 0 : certificate.expiresMillis());
  }
}
