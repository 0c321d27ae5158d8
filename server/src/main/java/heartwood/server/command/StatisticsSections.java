package heartwood.server.command;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.command.Arguments;
import heartwood.engine.command.Connection;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.acl.Denial.Reason;
import heartwood.engine.command.acl.Users;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.CacheHazards;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.event.BusiestKeys;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.search.vector.VectorCopy;
import heartwood.server.report.BackupStatus;
import heartwood.server.report.ErrorCounts;
import heartwood.server.report.MassDeletion;
import heartwood.server.report.NodeStatistics;
import heartwood.server.report.NodeStatistics.CacheCounts;
import heartwood.server.report.NodeStatistics.CacheQueue;
import heartwood.server.report.NodeStatistics.CommandStatistics;
import heartwood.server.report.NodeStatistics.Cpu;
import heartwood.server.report.NodeStatistics.DatabaseStatistics;
import heartwood.server.report.NodeStatistics.Defrag;
import heartwood.server.report.NodeStatistics.History;
import heartwood.server.report.NodeStatistics.Listeners;
import heartwood.server.report.NodeStatistics.LongReadCounts;
import heartwood.server.report.NodeStatistics.Memory;
import heartwood.server.report.NodeStatistics.PushCounts;
import heartwood.server.report.NodeStatistics.Scrub;
import heartwood.server.report.NodeStatistics.Storage;
import heartwood.server.report.NodeStatistics.Traffic;
import heartwood.server.report.OpenFlush;
import heartwood.server.report.TlsStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The sections of INFO with counters. Counters of Redis that do not apply here are 0 if tools need
 * them.
 */
final class StatisticsSections {
  /**
   * Memory fields that are always 0, because the data is on disk, and this server does not fork.
   */
  private static final List<String> NO_MEMORY =
      List.of(
          "mem_not_counted_for_evict",
          "mem_clients_slaves",
          "mem_replication_backlog",
          "mem_overhead_db_hashtable_rehashing",
          "active_defrag_running",
          "lazyfree_pending_objects",
          "lazyfreed_objects");

  private static final List<String> NO_FORKS =
      List.of(
          "current_cow_peak",
          "current_cow_size",
          "current_cow_size_age",
          "rdb_last_cow_size",
          "aof_rewrites",
          "aof_rewrites_consecutive_failures",
          "aof_base_size",
          "aof_last_cow_size",
          "aof_pending_rewrite",
          "aof_buffer_length",
          "aof_pending_bio_fsync",
          "aof_delayed_fsync",
          "module_fork_in_progress",
          "module_fork_last_cow_size");

  private static final List<String> NO_STATS =
      List.of(
          "expired_time_cap_reached_count",
          "total_eviction_exceeded_time",
          "current_eviction_exceeded_time",
          "active_defrag_hits",
          "active_defrag_misses",
          "active_defrag_key_hits",
          "active_defrag_key_misses",
          "total_active_defrag_time",
          "current_active_defrag_time",
          "unexpected_error_replies",
          "migrate_cached_sockets",
          "slave_expires_tracked_keys",
          "dump_payload_sanitizations");

  private static final Pattern SPACES = Pattern.compile("\\s+");

  private final NodeStatistics statistics;
  private final ClientRegistry clients;
  private final Exports exports;
  private final Users users;
  private final LongSupplier logBytes;

  /** The Unix time in seconds at which a node without a leader began to wait for one. */
  private final LongSupplier waitStartSeconds;

  StatisticsSections(
      NodeStatistics statistics,
      ClientRegistry clients,
      Exports exports,
      Users users,
      LongSupplier logBytes,
      LongSupplier waitStartSeconds) {
    this.users = users;
    this.clients = clients;
    this.exports = exports;
    this.statistics = statistics;
    this.logBytes = logBytes;
    this.waitStartSeconds = waitStartSeconds;
  }

  void memory(Connection connection, InfoLines lines) {
    Memory memory = statistics.memory();
    lines.putBytes("used_memory", memory.used());
    lines.putBytes("used_memory_rss", memory.resident());
    lines.putBytes("used_memory_peak", memory.peak());
    lines.put("used_memory_peak_perc", percent(memory.used(), memory.peak()));
    // As in MEMORY STATS, the overlay stands for the dataset.
    lines.put("used_memory_overhead", Math.max(0, memory.used() - memory.overlay()));
    lines.put("used_memory_startup", statistics.startupBytes());
    lines.put("used_memory_dataset", memory.overlay());
    lines.put("used_memory_dataset_perc", percent(memory.overlay(), memory.used()));
    lines.put("used_memory_overlay", memory.overlay());
    lines.put("used_memory_heap_max", memory.heapMax());
    VectorCopy.Usage copy = statistics.vectorCopy();
    lines.put("vector_copy_bytes", copy.bytes());
    lines.put("vector_copy_max_bytes", copy.maxBytes());
    lines.put("vector_copy_missing_bytes", copy.missingBytes());
    lines.putBytes("total_system_memory", memory.systemTotal());
    lines.putBytes("used_memory_lua", 0);
    lines.putBytes("used_memory_scripts", 0);
    lines.put("number_of_cached_scripts", statistics.cachedScripts());
    lines.put("number_of_functions", statistics.functions().functions());
    lines.put("number_of_libraries", statistics.functions().libraries());
    // No Lua state outlives its call.
    lines.put("used_memory_vm_eval", 0);
    lines.put("used_memory_vm_functions", 0);
    lines.putBytes("used_memory_vm_total", 0);
    lines.putBytes("maxmemory", 0);
    lines.put("maxmemory_policy", "noeviction");
    lines.put("mem_fragmentation_ratio", RedisText.fixed(ratio(memory.resident(), memory.used())));
    lines.put("mem_allocator", "jvm");
    lines.put("mem_fragmentation_bytes", Math.max(0, memory.resident() - memory.used()));
    lines.put("mem_clients_normal", clients.totals().bufferBytes());
    NO_MEMORY.forEach(name -> lines.put(name, 0));
  }

  private static String percent(long part, long whole) {
    return RedisText.fixed(100 * ratio(part, whole)) + "%";
  }

  private static double ratio(long part, long whole) {
    return whole == 0 ? 0 : (double) part / whole;
  }

  /**
   * The persistence section. Except in a drop-in, a checkpoint is shown as Redis' save, and the log
   * as its append-only file.
   */
  void persistence(Connection connection, InfoLines lines) {
    Storage storage = statistics.storage();

    lines.put("loading", storage.isLoading());
    lines.put("async_loading", false);
    Map<String, Object> ofDumps = exports.infoFields(); // First: a client waits for the end here.
    Map<String, Object> saves = new LinkedHashMap<>();
    saves.put("rdb_changes_since_last_save", storage.changesSinceCheckpoint());
    saves.put("rdb_bgsave_in_progress", storage.isCheckpointing() || exports.isSaving() ? 1 : 0);
    saves.put("rdb_last_save_time", exports.lastSaveMillis(storage.lastCheckpointMillis()) / 1000);
    saves.put("rdb_last_bgsave_status", exports.hasLastSaveFailed() ? "err" : "ok");
    saves.put("rdb_last_bgsave_time_sec", -1);
    saves.put("rdb_current_bgsave_time_sec", -1);
    saves.put("rdb_saves", storage.checkpoints());
    saves.put("aof_enabled", 1);
    saves.put("aof_rewrite_in_progress", 0);
    saves.put("aof_rewrite_scheduled", 0);
    saves.put("aof_last_rewrite_time_sec", -1);
    saves.put("aof_current_rewrite_time_sec", -1);
    saves.put("aof_last_bgrewrite_status", "ok");
    saves.put("aof_last_write_status", "ok");
    saves.put("aof_current_size", logBytes.getAsLong());
    saves.put("current_fork_perc", "0.00");
    NO_FORKS.forEach(name -> saves.put(name, 0));
    saves.putAll(ofDumps);
    saves.forEach((name, value) -> lines.put(name, value.toString()));
    if (storage.isLoading()) {
      loading(lines);
    }
    scrub(lines, storage.stateBytes());
    defrag(lines);
    BackupStatus backups = statistics.backups();
    lines.put("backup_last_time", backups.backupMillis() / 1000);
    lines.put("archive_last_time", backups.archiveMillis() / 1000);
    lines.put("archive_last_index", backups.archivedIndex());
  }

  /** No snapshot has begun without a leader, so these are Redis' values for an unknown size. */
  private void loading(InfoLines lines) {
    lines.put("loading_start_time", waitStartSeconds.getAsLong());
    lines.put("loading_total_bytes", 0);
    lines.put("loading_rdb_used_mem", 0);
    lines.put("loading_loaded_bytes", 0);
    lines.put("loading_loaded_perc", "0.00");
    lines.put("loading_eta_seconds", 1);
  }

  /**
   * The progress of the check of all rows, and the result of the last check. Redis does not have
   * these fields.
   */
  private void scrub(InfoLines lines, long stateBytes) {
    Scrub scrub = statistics.scrub();
    lines.put("scrub_in_progress", scrub.isRunning());
    lines.put("scrub_current_rows", scrub.rows());
    lines.put("scrub_current_perc", percent(Math.min(scrub.bytes(), stateBytes), stateBytes));
    lines.put("scrub_passes", scrub.passes());
    lines.put("scrub_last_rows", scrub.lastRows());
    lines.put("scrub_last_end_time", scrub.lastEndMillis() / 1000);
    lines.put("scrub_last_time_ms", scrub.lastMillis());
    lines.put("scrub_damaged_rows", scrub.damagedRows());
  }

  private void defrag(InfoLines lines) {
    Defrag defrag = statistics.defrag();
    lines.put("defrag_in_progress", defrag.isRunning());
    lines.put("defrag_current_perc", defrag.percent());
    lines.put("defrag_last_status", defrag.lastError().isEmpty() ? "ok" : "err");
    lines.put("defrag_last_error", SPACES.matcher(defrag.lastError()).replaceAll(" "));
    lines.put("defrag_last_freed_bytes", defrag.lastFreedBytes());
  }

  void stats(Connection connection, InfoLines lines) {
    Traffic traffic = statistics.traffic();
    Map<String, Long> errors = statistics.errors();
    lines.put("total_connections_received", traffic.connectionsReceived());
    lines.put("total_commands_processed", traffic.commandsProcessed());
    lines.put("instantaneous_ops_per_sec", traffic.commandsPerSecond());
    lines.put("total_net_input_bytes", traffic.netInputBytes());
    lines.put("total_net_output_bytes", traffic.netOutputBytes());
    lines.put("total_net_repl_output_bytes", statistics.replicationBytes().sent());
    lines.put("total_net_repl_uncompressed_bytes", statistics.replicationBytes().plain());
    lines.put("instantaneous_input_kbps", RedisText.fixed(traffic.netInputKilobytesPerSecond()));
    lines.put("instantaneous_output_kbps", RedisText.fixed(traffic.netOutputKilobytesPerSecond()));
    lines.put("rejected_connections", traffic.rejectedConnections());
    lines.put("login_limit_disconnections", statistics.limitCounts().loginDisconnections());
    lines.put("rate_limited_commands", statistics.limitCounts().delayedCommands());
    lines.put("sync_full", 0);
    lines.put("sync_partial_ok", 0);
    lines.put("sync_partial_err", 0);
    lines.put("expired_keys", traffic.expiredKeys());
    lines.put("expired_subkeys", traffic.expiredFields());
    lines.put("evicted_keys", statistics.cacheCounts().evictedKeys());
    lines.put("evicted_clients", statistics.limitCounts().evictedClients());
    lines.put("evicted_scripts", traffic.evictedScripts());
    lines.put("rollbacks", traffic.rollbacks());
    lines.put("unlogged_writes", traffic.unloggedWrites());
    lines.put("keyspace_hits", traffic.keyspaceHits());
    lines.put("keyspace_misses", traffic.keyspaceMisses());
    LongReadCounts longReads = statistics.longReads();
    lines.put("long_reads_running", longReads.running());
    lines.put("long_reads_waiting", longReads.waiting());
    lines.put("total_long_reads", longReads.begun());
    lines.put("total_parallel_reads", traffic.parallelReads());
    Listeners listeners = statistics.listeners();
    lines.put("pubsub_channels", listeners.channels());
    lines.put("pubsub_patterns", listeners.patterns());
    lines.put("pubsubshard_channels", listeners.shardChannels());
    PushCounts pushes = statistics.pushCounts();
    lines.put("pubsub_delayed_publishes", pushes.delayedPublishers());
    lines.put("pubsub_missed_messages", pushes.missedMessages());
    lines.put("pubsub_unsent_messages", pushes.unsentMessages());
    lines.put("push_pending_bytes", pushes.pendingBytes());
    lines.put("push_limit_disconnections", pushes.disconnections());
    lines.put("tracking_total_keys", listeners.trackedKeys());
    lines.put("tracking_total_items", listeners.trackedReaders());
    lines.put("tracking_total_prefixes", listeners.trackedPrefixes());
    lines.put("latest_fork_usec", 0);
    lines.put("total_forks", 0);
    lines.put("total_error_replies", errors.values().stream().mapToLong(Long::longValue).sum());
    lines.put("oversized_requests", statistics.oversizedRequests());
    lines.put("client_query_buffer_limit_disconnections", traffic.disconnectionsByRequestLimit());
    lines.put("client_output_buffer_limit_disconnections", traffic.disconnectionsByOutputLimit());
    lines.put("acl_access_denied_auth", users.denialCount(Reason.AUTH));
    lines.put("acl_access_denied_cmd", users.denialCount(Reason.COMMAND));
    lines.put("acl_access_denied_key", users.denialCount(Reason.KEY));
    lines.put("acl_access_denied_channel", users.denialCount(Reason.CHANNEL));
    NO_STATS.forEach(name -> lines.put(name, 0));
  }

  void cpu(Connection connection, InfoLines lines) {
    Cpu cpu = statistics.cpu();
    lines.put("used_cpu_sys", seconds(cpu.systemSeconds()));
    lines.put("used_cpu_user", seconds(cpu.userSeconds()));
    lines.put("used_cpu_sys_children", seconds(0));
    lines.put("used_cpu_user_children", seconds(0));
  }

  private static String seconds(double value) {
    return RedisText.fixed(value, 6);
  }

  void commands(Connection connection, InfoLines lines) {
    for (CommandStatistics command : statistics.commands()) {
      lines.put(
          "cmdstat_" + command.name(),
          "calls="
              + command.calls()
              + ",usec="
              + command.micros()
              + ",usec_per_call="
              + RedisText.fixed(ratio(command.micros(), command.calls()))
              + ",rejected_calls="
              + command.rejectedCalls()
              + ",failed_calls="
              + command.failedCalls());
    }
  }

  /** Like Redis 8, shows a single line once there were too many different errors. */
  void errors(Connection connection, InfoLines lines) {
    Map<String, Long> errors = statistics.errors();
    Map<String, Long> shown =
        errors.containsKey(ErrorCounts.OVERFLOW) ? Map.of(ErrorCounts.OVERFLOW, 1L) : errors;
    shown.forEach((word, count) -> lines.put("errorstat_" + word, "count=" + count));
  }

  void latencies(Connection connection, InfoLines lines) {
    for (CommandStatistics command : statistics.commands()) {
      if (command.calls() > 0) {
        double[] micros = command.percentileMicros();
        lines.put(
            "latency_percentiles_usec_" + command.name(),
            "p50="
                + RedisText.fixed(micros[0], 3)
                + ",p99="
                + RedisText.fixed(micros[1], 3)
                + ",p99.9="
                + RedisText.fixed(micros[2], 3));
      }
    }
  }

  /**
   * The history section, which Redis does not have: how far back the past can be read, and how much
   * space it takes.
   */
  void history(Connection connection, InfoLines lines) {
    Storage storage = statistics.storage();
    History history = statistics.history();
    for (SharedSetting each : SharedSetting.values()) {
      if (each.isOfHistory()) {
        String field = each.setting().replace('-', '_');
        lines.put(
            field,
            each.text(
                history.settings(), statistics.cache().settings(), statistics.sharedLimits()));
      }
    }
    lines.put("history_revision", storage.revision());
    lines.put("history_horizon_revision", history.horizonRevision());
    lines.put("history_horizon_time_ms", history.horizonMillis());
    lines.put("history_runs", history.runs());
    lines.put("history_versions", history.versions());
    lines.put("history_bytes", history.bytes());
    lines.put("history_merged_bytes", history.mergedBytes());
    lines.put("history_written_bytes", history.writtenBytes());
    lines.put("history_limit_factor", RedisText.fixed(history.factor()));
    lines.put("history_limited_by", history.space().limitedBy());
    lines.put("history_capacity_bytes", history.space().capacityBytes());
    lines.put("history_authors", history.authors());
    lines.put("state_bytes", storage.stateBytes());
    lines.put("state_free_bytes", statistics.defrag().freeBytes());
    lines.put("disk_free_bytes", statistics.disk().freeBytes());
    lines.put("data_bytes", statistics.limitCounts().dataBytes());
    lines.put("max_data_bytes", statistics.sharedLimits().get(SharedLimit.MAX_DATA_BYTES));
    lines.put("space_step", history.space().shortage().step().text());
    lines.put("space_limited_by", history.space().shortage().cause());
    lines.put("checkpoint_waits", history.checkpointWaits());
    lines.put("checkpoint_wait_ms", history.checkpointWaitMillis());
    lines.put("overlay_limit_bytes", storage.overlayLimitBytes());
    lines.put("log_file_bytes", storage.logFileBytes());
    lines.put("log_limit_bytes", storage.logLimitBytes());
    lines.put("replay_estimate_ms", storage.replayMillis());
    List<OpenFlush> flushes = statistics.openFlushes();
    for (int i = 0; i < flushes.size(); i++) {
      lines.put(OpenFlush.FIELD + i, flushes.get(i).encode());
    }
    List<MassDeletion> deletions = statistics.massDeletions();
    for (int i = 0; i < deletions.size(); i++) {
      lines.put(MassDeletion.FIELD + i, deletions.get(i).encode());
    }
    Rights rights = users.rightsOf(connection.userNumber(), null);
    Arguments info = Arguments.of("info");
    putBusiest(lines, "key", history.busiestKeys(), key -> rights.mayRead(info, key));
    putBusiest(
        lines,
        "prefix",
        history.busiestPrefixes(),
        prefix -> rights.mayUsePrefixes(info, List.of(prefix), false));
  }

  private static void putBusiest(
      InfoLines lines, String kind, List<BusiestKeys.Key> all, Predicate<byte[]> mayRead) {
    List<BusiestKeys.Key> readable =
        all.stream().filter(key -> mayRead.test(key.beginning())).toList();
    for (int i = 0; i < readable.size(); i++) {
      BusiestKeys.Key key = readable.get(i);
      lines.put(
          "history_top_" + kind + i,
          "db="
              + key.database()
              + ","
              + kind
              + "="
              + key.name()
              + ",written_bytes="
              + key.writtenBytes());
    }
  }

  /** The cache section, which Redis does not have. The size is this node's estimate. */
  void cache(Connection connection, InfoLines lines) {
    CacheStatus cache = statistics.cache();
    CacheCounts counts = statistics.cacheCounts();
    lines.put("cache_enabled", cache.settings().namesKeys());
    lines.put("cache_used_bytes", cache.bytes());
    lines.put("cache_used_keys", cache.keys());
    lines.put("cache_evictable_keys", cache.evictableKeys());
    lines.put("cache_max_bytes", cache.settings().maxBytes());
    lines.put("cache_counted", cache.isCounted());
    lines.put("cache_hits", counts.hits());
    lines.put("cache_misses", counts.misses());
    lines.put("cache_evicted_keys", counts.evictedKeys());
    lines.put("cache_limit_bytes", cache.limitBytes());
    lines.put("cache_limited_by", cache.limitedBy());
    CacheQueue queue = statistics.cacheQueue();
    if (queue != null) {
      putKey("cache_blocked_key", queue.database(), queue.name(), connection, lines);
    }
    NodeStatistics.CacheSigns signs = statistics.cacheSigns();
    CacheHazards.Sign popped = signs.popped();
    if (popped != null) {
      putKey("cache_popped_key", popped.database(), popped.name(), connection, lines);
    }
    CacheHazards.Sign set = signs.evictedSet();
    if (set != null) {
      putKey("cache_evicted_set", set.database(), set.name(), connection, lines);
    }
  }

  /** Names a key only to a user who may read it. */
  private void putKey(
      String field, int database, String name, Connection connection, InfoLines lines) {
    if (users
        .rightsOf(connection.userNumber(), null)
        .mayRead(Arguments.of("info"), BusiestKeys.beginningOf(name))) {
      lines.put(field, "db=" + database + ",key=" + name);
    }
  }

  void keyspace(Connection connection, InfoLines lines) {
    for (DatabaseStatistics database : statistics.databases()) {
      if (database.keys() > 0) {
        lines.put(
            "db" + database.database(),
            "keys="
                + database.keys()
                + ",expires="
                + database.expires()
                + ",avg_ttl="
                + database.averageTtlMillis()
                + ",subexpiry="
                + database.withExpiringFields());
      }
    }
  }

  void tls(Connection connection, InfoLines lines) {
    TlsStatus tls = statistics.tls();
    for (TlsStatus.Port port : tls.ports()) {
      String name = "tls_" + port.name();
      lines.put(name, port.mode());
      lines.put(name + "_encrypted", port.tlsConnections());
      lines.put(name + "_plaintext", port.plaintextConnections());
    }
    lines.put("tls_outdated_links", tls.outdatedLinks());
    lines.put("tls_refused_connections", tls.refusedConnections());
    TlsStatus.Certificate certificate = tls.certificate();
    if (certificate != null) {
      lines.put("tls_provider", certificate.provider());
      lines.put("tls_cert_serial", certificate.serial());
      lines.put("tls_cert_issuer", certificate.issuer());
      lines.put("tls_cert_expires", TimeUnit.MILLISECONDS.toSeconds(certificate.expiresMillis()));
      lines.put(
          "tls_ca_expires", TimeUnit.MILLISECONDS.toSeconds(certificate.authorityExpiresMillis()));
      lines.put("tls_trusted_cas", certificate.trustedAuthorities());
      lines.put("tls_reload_error", tls.reloadError());
    }
  }
}
