package heartwood.server.admin.http;

import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.search.vector.VectorCopy;
import heartwood.server.admin.http.MetricFamilies.Samples;
import heartwood.server.cluster.health.Problem;
import heartwood.server.report.ClusterMember.Vote;
import heartwood.server.report.ClusterView;
import heartwood.server.report.DurationMeter;
import heartwood.server.report.LogOutput;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Warning;
import heartwood.server.report.NodeReporter;
import heartwood.server.report.NodeStatistics;
import heartwood.server.report.NodeStatistics.CommandStatistics;
import heartwood.server.report.NodeStatistics.PushCounts;
import heartwood.server.report.RaftStatus;
import heartwood.server.space.SpaceStatus;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;

/**
 * A node's metrics, for Prometheus. Every metric family is listed in {@code
 * docs/reference/metrics.md}.
 *
 * <p>Labels have few values: commands by name, members, databases. Keys, users and client addresses
 * are never used as labels.
 */
final class Metrics {
  private static final List<String> ROLES =
      List.of("leader", "follower", "candidate", "pre-candidate");

  /** The bucket bounds for command latency are powers of four, from 16 µs to 4 s. */
  private static final long[] BOUNDS_MICROS =
      LongStream.iterate(16, last -> 4 * last).limit(10).toArray();

  private final NodeReporter reporter;
  private final ClusterView view;
  private final NodeStatistics statistics;

  Metrics(NodeReporter reporter, ClusterView view, NodeStatistics statistics) {
    this.reporter = reporter;
    this.view = view;
    this.statistics = statistics;
  }

  String text() {
    MetricFamilies families = new MetricFamilies("heartwood_");
    NodeReport report = reporter.report();
    raft(families, report);
    peers(families, report);
    durations(families);
    clients(families, report);
    commands(families);
    storage(families, report);
    families.gauge(
        "mass_deletion_timestamp_seconds",
        "When the latest mass deletion that is not undone began; 0 if there is none",
        statistics.massDeletions().stream()
            .mapToLong(each -> each.atMillis() / 1000)
            .max()
            .orElse(0));
    CacheMetrics.write(families, statistics.cache(), statistics.cacheCounts());
    families.gauge(
        "cache_over_limit",
        "1 while the cache is over its limit, and too few keys can be evicted",
        warningCount(report, Warning.CACHE_OVER_LIMIT));
    families.gauge(
        "cache_has_queue",
        "1 on the leader for an hour after a client has blocked on a cache key, or popped from it",
        warningCount(report, Warning.CACHE_HAS_QUEUE));
    families.gauge(
        "pattern_misread",
        "1 while a lone * in cache-keys or history-exclude-pattern matches every key",
        warningCount(report, Warning.PATTERN_MISREAD));
    TlsMetrics.write(families, statistics.tls());
    families.gauge(
        "rescue_password_set",
        "1 while the node has a rescue password",
        warningCount(report, "RescuePassword"));
    families.gauge(
        "feed_hidden", "1 while a key hides a change feed", warningCount(report, "FeedHidden"));
    families.gauge(
        "rival_cluster",
        "1 while another cluster claims the same nodes",
        warningCount(report, Warning.RIVAL_CLUSTER));
    families.gauge(
        "foreign_voter",
        "1 while another cluster answers at a voter's address",
        warningCount(report, Warning.FOREIGN_VOTER));
    ProcessMetrics.write(families.withoutPrefix());
    return families.text();
  }

  private static long warningCount(NodeReport report, String name) {
    return Objects.requireNonNullElse(report.warnings(), List.<Warning>of()).stream()
        .filter(each -> each.name().equals(name))
        .count();
  }

  private void raft(MetricFamilies families, NodeReport report) {
    RaftStatus raft = view.raft();
    families
        .gauges("build_info", "The versions of Heartwood and Java; always 1")
        .add(
            1,
            "version",
            report.version(),
            "java",
            Runtime.version().toString(),
            "node",
            report.node(),
            "cluster",
            report.cluster());
    families.gauge("raft_term", "The node's term", raft.term());
    Samples roles = families.gauges("raft_role", "1 for the node's present role, 0 for the others");
    ROLES.forEach(role -> roles.add(role.equals(raft.role()) ? 1 : 0, "role", role));
    families.gauge(
        "raft_has_leader",
        "1 while the node knows a leader",
        report.raft().leader() == null ? 0 : 1);
    families.gauge(
        "raft_voters_spare", "Voters that may fail before writes stop", report.health().mayFail());
    families.counter(
        "raft_elections_total", "Elections that the node has started", raft.elections());
    families.counter("raft_leader_changes_total", "Changes of the leader", raft.leaderChanges());
    families.gauge("raft_log_first_index", "The first entry in the log", raft.firstLogIndex());
    families.gauge("raft_log_last_index", "The last entry in the log", raft.lastLogIndex());
    families.gauge("raft_log_durable_index", "The last entry on disk", raft.durableIndex());
    families.gauge(
        "raft_commit_index",
        "The last entry that the node knows to be committed",
        raft.commitIndex());
    families.gauge("raft_applied_index", "The last applied entry", raft.appliedIndex());
    families.gauge(
        "raft_apply_queue_entries",
        "Entries that are committed but not applied yet",
        Math.max(0, raft.commitIndex() - raft.appliedIndex()));
    families.gauge(
        "raft_proposals_pending",
        "Entries that are proposed but not committed yet",
        raft.pendingProposals());
    Samples learnerLag =
        families.gauges(
            "raft_learner_lag_seconds",
            "The node has every write that is older than this; only on a learner");
    if (view.topology().own().vote() == Vote.LEARNER) {
      learnerLag.add(raft.replicationLagMillis() / 1000.0);
    }
    families.gauge("raft_log_bytes", "The size of the log", raft.logBytes());
    families.gauge(
        "raft_log_damaged_entries",
        "Damaged entries that are being repaired",
        raft.damagedEntries());
    families.gauge(
        "raft_disk_stalled_seconds",
        "How long the oldest unfinished write to the log's disk has been overdue",
        raft.diskStalledMillis() / 1000.0);
    Problem problem = raft.vitals().problem();
    families.gauge(
        "raft_unfit",
        "1 if the node is slow or stuck, or lacks data or its first links, so that it is neither ready nor spare",
        problem == Problem.NONE ? 0 : 1);
    families.gauge(
        "raft_broken_links",
        "The directions between live voters in which one does not hear the other",
        raft.brokenLinks().size());
    families.gauge(
        "raft_work_wait_seconds",
        "The age of the oldest unfinished log write, apply or late checkpoint slice",
        raft.vitals().waitMillis() / 1000.0);
    families.gauge(
        "node_blocked_seconds",
        "For how long a command, or a series of long ones, has kept all others waiting; 0 until one has run for 3 seconds",
        statistics.blockedMillis() / 1000.0);
    LogOutput output = LogOutput.present();
    families.gauge(
        "log_output_wait_seconds",
        "The age of the oldest log line that is not written yet",
        output.waitMillis() / 1000.0);
    families.counter(
        "log_lines_dropped_total",
        "Log lines that were dropped because the output was too slow",
        output.droppedLines());
    families.counter(
        "audit_lines_dropped_total",
        "Dropped log lines that belong to the audit log",
        output.droppedAuditLines());
    families.gauge(
        "clock_offset_seconds",
        "How far the wall clock is ahead of the log's time",
        raft.clockOffsetMillis() / 1000.0);
    families.gauge(
        "log_time_ahead_seconds",
        "The logged offset by which commands convert the dates of clients",
        raft.loggedOffsetMillis() / 1000.0);
    families.gauge(
        "clock_jump_held_seconds",
        "The jump of the voters' clocks that the log's time does not follow yet",
        raft.heldJumpMillis() / 1000.0);
    Samples reads = families.counters("raft_reads_total", "Linearizable reads, by method");
    reads.add(raft.reads().rounds(), "way", "round");
    reads.add(raft.reads().leased(), "way", "lease");
    reads.add(raft.reads().atFollower(), "way", "follower");
    reads.add(raft.reads().refusedStale(), "way", "refused");
  }

  /** Writes this node's view of its peers. Some of these metrics exist only on the leader. */
  private static void peers(MetricFamilies families, NodeReport report) {
    List<NodeReport.Member> peers =
        report.members().stream().filter(each -> !each.node().equals(report.node())).toList();
    Samples connected =
        families.gauges("raft_peer_connected", "1 while there is a connection to the member");
    peers.forEach(peer -> connected.add(peer.isConnected() ? 1 : 0, "peer", peer.node()));
    Samples heard =
        families.gauges("raft_peer_heard_seconds", "Time since the last message from the member");
    peers.stream()
        .filter(peer -> peer.heardMillis() >= 0)
        .forEach(peer -> heard.add(peer.heardMillis() / 1000.0, "peer", peer.node()));
    Samples lag =
        families.gauges(
            "raft_peer_lag_entries", "Entries that the member lacks; only on the leader");
    peers.stream()
        .filter(peer -> peer.behind() >= 0 && report.raft().role().equals("leader"))
        .forEach(peer -> lag.add(peer.behind(), "peer", peer.node()));
    Samples roundTrip =
        families.gauges(
            "raft_peer_round_trip_seconds",
            "Time between a heartbeat and its reply; only on the leader");
    peers.stream()
        .filter(peer -> peer.roundTripMillis() >= 0)
        .forEach(peer -> roundTrip.add(peer.roundTripMillis() / 1000, "peer", peer.node()));
  }

  private void durations(MetricFamilies families) {
    Map<String, DurationMeter.Totals> durations = reporter.durations();
    histogram(families, durations, "raft_fsync", "Duration of writes to the log's disk");
    histogram(families, durations, "raft_apply", "Duration of applying an entry");
    histogram(
        families,
        durations,
        "write",
        "Time from the proposal of a write to its reply; only on the leader");
    histogram(
        families,
        durations,
        "write_queue",
        "First stage of each write on the leader: until it is proposed");
    histogram(
        families,
        durations,
        "write_commit",
        "Second stage of each write on the leader: until it is committed and its entry runs");
    histogram(
        families,
        durations,
        "write_apply",
        "Third stage of each write on the leader: until its reply is ready");
  }

  private static void histogram(
      MetricFamilies families,
      Map<String, DurationMeter.Totals> durations,
      String name,
      String help) {
    DurationMeter.Totals totals = durations.get(name);
    if (totals != null) {
      families
          .add(HistogramSnapshot.builder(), name + "_duration_seconds", help)
          .dataPoint(
              MetricFamilies.buckets(
                  DurationMeter.boundsSeconds(),
                  totals.upTo(),
                  totals.count(),
                  totals.sumSeconds()));
    }
  }

  private void clients(MetricFamilies families, NodeReport report) {
    NodeStatistics.Traffic traffic = statistics.traffic();
    families.gauge(
        "connected_clients", "Connected clients of the Redis ports", report.load().clients());
    families.gauge(
        "blocked_clients",
        "Clients that are blocked, for example in WAIT",
        traffic.blockedClients());
    families.counter("connections_total", "Accepted connections", traffic.connectionsReceived());
    families.counter(
        "connections_rejected_total", "Rejected connections", traffic.rejectedConnections());
    families.counter(
        "login_limit_disconnections_total",
        "Clients that exceeded login-timeout or login-buffer-limit",
        statistics.limitCounts().loginDisconnections());
    families.counter(
        "evicted_clients_total",
        "Clients that were disconnected to free the memory of their requests or replies",
        statistics.limitCounts().evictedClients());
    families.counter(
        "output_limit_disconnections_total",
        "Clients that exceeded client-output-buffer-limit",
        traffic.disconnectionsByOutputLimit());
    families.counter(
        "oversized_requests_total",
        "Requests that were refused as too large",
        statistics.oversizedRequests());
    PushCounts pushes = statistics.pushCounts();
    families.gauge(
        "push_pending_bytes",
        "Memory of the messages and invalidations that clients have not received",
        pushes.pendingBytes());
    families.counter(
        "push_limit_disconnections_total",
        "Clients that were disconnected at one of the node's own limits for pushes",
        pushes.disconnections());
    families.counter(
        "delayed_publishes_total",
        "Times that a publisher waited because a node was behind",
        pushes.delayedPublishers());
    families.counter(
        "missed_messages_total",
        "Published messages that this node has dropped or has never got",
        pushes.missedMessages());
    families.counter(
        "unsent_messages_total",
        "Published messages that this node, as leader, could not send to a slow or unreachable peer",
        pushes.unsentMessages());
    families.counter(
        "rate_limited_commands_total",
        "Commands that waited because of user-rate-limit",
        statistics.limitCounts().delayedCommands());
    families.counter(
        "step_budget_cuts_total",
        "Entries that have passed their step budget, so that later writes were logged again",
        statistics.limitCounts().cuts());
    families.counter(
        "net_input_bytes_total", "Bytes received from clients", traffic.netInputBytes());
    families.counter("net_output_bytes_total", "Bytes sent to clients", traffic.netOutputBytes());
    families.counter(
        "replication_output_bytes_total",
        "Bytes of entries and snapshots sent to peers",
        statistics.replicationBytes().sent());
    families.counter(
        "replication_uncompressed_bytes_total",
        "Bytes of entries and snapshots for peers, before compression",
        statistics.replicationBytes().plain());
    families.counter("keyspace_hits_total", "Reads of existing keys", traffic.keyspaceHits());
    families.counter("keyspace_misses_total", "Reads of missing keys", traffic.keyspaceMisses());
    families.counter("expired_keys_total", "Expired keys", traffic.expiredKeys());
    families.counter(
        "rollbacks_total",
        "Failed scripts and transactions that rollback-on-error has discarded. Each node counts all that it applies",
        traffic.rollbacks());
    families.counter(
        "unlogged_writes_total",
        "Writes that changed nothing, and that this leader answered without a log entry",
        traffic.unloggedWrites());
    Samples errors =
        families.counters(
            "errors_total",
            "Error replies, by their first word, without those to the probes of client libraries");
    statistics.executedErrors().forEach((word, count) -> errors.add(count, "error", word));
    Samples keys = families.gauges("keys", "Keys, by database");
    statistics
        .databases()
        .forEach(each -> keys.add(each.keys(), "db", String.valueOf(each.database())));
  }

  private void commands(MetricFamilies families) {
    families.counter(
        "internal_errors_total",
        "Commands that have failed on this node because of a bug",
        statistics.internalErrors());
    families.counter(
        "connection_faults_total",
        "Client connections that this node has closed because of a bug",
        statistics.connectionFaults());
    families.counter(
        "missed_wakeups_total",
        "Times that blocked clients were served late, because a bug had lost their wake-up",
        statistics.missedWakeUps());
    families.counter(
        "uncertain_publishes_total",
        "Messages of this node's clients that a failover may have lost; the reply was UNCERTAIN or 0",
        statistics.uncertainMessages());
    List<CommandStatistics> commands = statistics.executedCommands();
    HistogramSnapshot.Builder durations =
        families.add(
            HistogramSnapshot.builder(),
            "command_duration_seconds",
            "Duration of commands on this node, by name");
    double[] bounds = Arrays.stream(BOUNDS_MICROS).mapToDouble(micros -> micros / 1e6).toArray();
    for (CommandStatistics command : commands) {
      long[] upTo =
          Arrays.stream(BOUNDS_MICROS).map(micros -> callsUpTo(command, micros)).toArray();
      durations.dataPoint(
          MetricFamilies.buckets(
              bounds, upTo, command.calls(), command.micros() / 1e6, "cmd", command.name()));
    }
    Samples failures =
        families.counters("command_failures_total", "Commands that returned an error, by name");
    commands.forEach(each -> failures.add(each.failedCalls(), "cmd", each.name()));
  }

  private static long callsUpTo(CommandStatistics command, long micros) {
    return command.callsUpToMicros().entrySet().stream()
        .filter(bucket -> bucket.getKey() <= micros)
        .mapToLong(Map.Entry::getValue)
        .max()
        .orElse(0);
  }

  private void storage(MetricFamilies families, NodeReport report) {
    NodeStatistics.Storage storage = statistics.storage();
    NodeStatistics.History history = statistics.history();
    families.gauge("state_bytes", "The size of the state on disk", storage.stateBytes());
    NodeStatistics.Defrag defrag = statistics.defrag();
    families.gauge(
        "state_free_bytes",
        "The free pages in it, which heartwood defrag gives back",
        defrag.freeBytes());
    families.gauge("defrag_in_progress", "1 during a defragmentation", defrag.isRunning() ? 1 : 0);
    families.gauge(
        "data_bytes", "The size that max-data-bytes limits", statistics.limitCounts().dataBytes());
    families.gauge(
        "max_data_bytes",
        "The setting max-data-bytes; 0 for no limit",
        statistics.sharedLimits().get(SharedLimit.MAX_DATA_BYTES));
    NodeStatistics.Disk disk = statistics.disk();
    families.gauge("disk_free_bytes", "Free space on the data directory's disk", disk.freeBytes());
    families.gauge(
        "disk_headroom_bytes",
        "Bytes that can be written before disk-min-free is reached; free pages of the state count",
        disk.headroomBytes());
    families.gauge(
        "disk_low",
        "1 while the node, as leader, refuses commands that add data (MISCONF)",
        disk.isLow() ? 1 : 0);
    families.gauge(
        "started_without_state",
        "1 if this process found its state damaged or missing",
        statistics.startedWithoutState() ? 1 : 0);
    families.gauge(
        "started_after_crash",
        "1 if the previous process crashed or was killed",
        statistics.startedAfterCrash() ? 1 : 0);
    families.gauge("revision", "The newest revision", storage.revision());
    VectorCopy.Usage copy = statistics.vectorCopy();
    families.gauge("vector_copy_bytes", "The memory of the copy of vectors", copy.bytes());
    families.gauge(
        "vector_copy_missing_bytes",
        "About how much of that copy does not fit",
        copy.missingBytes());
    families.gauge(
        "overlay_bytes",
        "The size of the writes since the last checkpoint",
        statistics.memory().overlay());
    families.gauge(
        "overlay_limit_bytes",
        "The limit of these writes, which grows with the data",
        storage.overlayLimitBytes());
    families.gauge(
        "replay_estimate_seconds",
        "The time that it took to apply these writes; a restart after a crash repeats them",
        storage.replayMillis() / 1000.0);
    families.counter("checkpoints_total", "Completed checkpoints", storage.checkpoints());
    families.counter(
        "checkpoint_wait_seconds_total",
        "Time that writes have waited for checkpoints",
        history.checkpointWaitMillis() / 1000.0);
    families.gauge(
        "scrub_damaged_rows",
        "Damaged rows that the background check has found",
        statistics.scrub().damagedRows());
    families.counter(
        "repairs_total",
        "Repairs of the state or the log that this process has begun",
        statistics.repairs().count());
    families.gauge(
        "snapshot_blocked",
        "1 if this node could not finish sending or receiving a snapshot",
        statistics.repairs().obstacle() == null ? 0 : 1);
    families.gauge(
        "backup_last_timestamp_seconds",
        "When the cluster's last backup was completed; 0 if there was none",
        statistics.backups().backupMillis() / 1000);
    families.gauge(
        "archive_last_timestamp_seconds",
        "When the cluster's archive was last up to date; 0 if there is none",
        statistics.backups().archiveMillis() / 1000);
    families.gauge(
        "history_bytes",
        "What history takes on disk, with deleted and replaced values",
        history.bytes());
    SpaceStatus space = history.space();
    families.gauge(
        "history_reclaimable_bytes",
        "The history that the node would drop to make space for new writes",
        space.reclaimableBytes());
    families.gauge(
        "history_disk_limited",
        "1 while a voter's disk limits history",
        space.limitedBy().equals(SpaceStatus.DISK) ? 1 : 0);
    families.gauge(
        "history_held",
        "1 while a pin or history-max-bytes may fill the disk",
        space.heldBy().isEmpty() ? 0 : 1);
    families.gauge("history_versions", "The number of old versions", history.versions());
    families.gauge(
        "history_authors", "The number of different authors in history", history.authors());
    families.gauge(
        "history_horizon_revision",
        "The oldest revision that can be read",
        history.horizonRevision());
    families.gauge(
        "history_retention_seconds",
        "How long old versions are kept",
        report.history().retentionMillis() / 1000.0);
    Samples horizonAge =
        families.gauges(
            "history_horizon_age_seconds",
            "The age of the oldest moment that can be read; missing if no history was removed yet");
    if (history.horizonMillis() > 0) {
      horizonAge.add((report.atMillis() - history.horizonMillis()) / 1000.0);
    }
  }
}
