package heartwood.server;

import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.raft.core.CoreOptions;
import heartwood.raft.message.Member;
import heartwood.raft.node.LeaderLease;
import heartwood.raft.node.NodeClock;
import heartwood.raft.node.NodeOptions;
import heartwood.server.config.Directives;
import heartwood.server.config.FirstValues;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.Sizing;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.dispatch.DispatchSettings;
import heartwood.server.replication.read.Readers.Policy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Converts the configuration directives into settings for the parts of a node. Stateless. */
final class NodeSettings {
  /** The length of a Raft tick. */
  static final int TICK_MILLIS = CommandEngine.TICK_MILLIS;

  private NodeSettings() {}

  static NodeOptions raft(ServerConfig config) {
    int electionTimeoutTicks = config.get(Directives.ELECTION_TIMEOUT_MS) / TICK_MILLIS;
    int heartbeatTicks = Math.max(1, config.get(Directives.HEARTBEAT_MS) / TICK_MILLIS);
    return NodeOptions.DEFAULT.toBuilder()
        .core(
            CoreOptions.DEFAULT
                .withTimes(electionTimeoutTicks, heartbeatTicks)
                .withMaxHeldBytes(Math.toIntExact(config.get(Directives.REPLICATION_HOLD_BYTES))))
        .maxLogBytes(config.get(Directives.LOG_MAX_BYTES))
        .unknownAfterTicks(
            Math.max(NodeOptions.DEFAULT.unknownAfterTicks(), 3 * electionTimeoutTicks))
        .snapshotBytesPerTick(snapshotBytesPerTick(config))
        .maxWriteTicks(config.get(Directives.DISK_STALL_MAX_MS) / TICK_MILLIS)
        .build();
  }

  /**
   * The interval between the watchdog's samples: 100 ms, or more if the operator expects long
   * stalls of the disk or the leader.
   */
  static int watchdogSampleTicks(ServerConfig config) {
    int millis =
        Math.max(
            config.get(Directives.DISK_STALL_MAX_MS) / 10,
            config.get(Directives.ELECTION_TIMEOUT_MS) / 20);
    return Math.max(100, millis) / TICK_MILLIS;
  }

  static LeaderLease lease(LiveConfig config, NodeClock clock) {
    long tickNanos = TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS);
    return new LeaderLease(
        clock,
        LeaderLease.lengthNanos(raft(config.current()).core(), tickNanos),
        () -> config.get(Directives.READ_MODE).equals(Directives.LEASE));
  }

  static DispatchSettings dispatch(LiveConfig config, Member self, LongSupplier leaderWaitMillis) {
    Policy auto =
        Sizing.of(config.current()).hasProcessorsForReaders() ? Policy.COLD_OR_LARGE : Policy.COLD;
    return new DispatchSettings(
        () -> config.get(Directives.CLUSTER_ALLOW_CROSS_SLOT),
        () -> config.get(Directives.FOLLOWER_READS).equals(Directives.READ_INDEX),
        leaderWaitMillis,
        () -> config.get(Directives.ASOF_MAX_WAIT),
        () -> config.get(Directives.READ_STALENESS_MAX),
        () -> config.get(Directives.LONG_READ_MAX_MS),
        () -> config.get(Directives.SCRIPT_TRIALS),
        () ->
            switch (config.get(Directives.PARALLEL_READS)) {
              case "always" -> Policy.ALWAYS;
              case "never" -> Policy.NEVER;
              default -> auto;
            },
        () -> config.get(Directives.TRACKING_TABLE_MAX_KEYS),
        () ->
            Math.min(
                config.get(Directives.VECTOR_COPY_MAX_BYTES), MemoryBounds.MAX_VECTOR_COPY_BYTES),
        () -> config.get(Directives.CLUSTER_VERSION_MAX),
        () -> maxBudgetBytes(config.current()),
        FirstValues.toLog(config.current()),
        FirstValues.traits(config.current()),
        NodeData.hasPlaceholder(config.current(), self)
            ? config.get(Directives.PROXY_PORT)
            : self.proxyPort(),
        () -> config.get(Directives.PUBLISH_UNCERTAIN).equals("zero"));
  }

  /** The largest command budget that this node's heap and its operator allow. */
  static long maxBudgetBytes(ServerConfig config) {
    long wanted = config.get(Directives.COMMAND_BUDGET);
    return Math.min(wanted, MemoryBounds.AFFORDABLE_BUDGET_BYTES);
  }

  static Duration pollTime(ServerConfig config) {
    return Duration.of(Sizing.of(config).pollMicros(), ChronoUnit.MICROS);
  }

  static long snapshotBytesPerTick(ServerConfig config) {
    long rate = config.get(Directives.SNAPSHOT_MAX_RATE);
    return rate == 0 ? 0 : Math.max(1, rate / (1000 / TICK_MILLIS));
  }
}
