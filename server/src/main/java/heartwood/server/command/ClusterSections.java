package heartwood.server.command;

import heartwood.engine.command.Connection;
import heartwood.engine.command.PortKind;
import heartwood.server.report.ClusterMember;
import heartwood.server.report.LeaderLink;
import heartwood.server.report.RaftStatus;
import heartwood.server.report.Topology;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** The sections of INFO about the other members and about Raft. */
final class ClusterSections {
  private static final String NO_REPLICATION_ID = "0".repeat(40);

  /** A replica's fields that are always 0, because a follower never asks for a full sync. */
  private static final List<String> NO_SYNC =
      List.of(
          "replica_full_sync_buffer_size",
          "replica_full_sync_buffer_peak",
          "replicas_repl_buffer_size",
          "replicas_repl_buffer_peak",
          "master_current_sync_attempts",
          "master_total_sync_attempts");

  private final NodeServices node;

  ClusterSections(NodeServices node) {
    this.node = node;
  }

  /**
   * Shows the leader as a master with its followers, and a follower as its slave. A proxy port
   * always says master, because some client libraries only write to a master. On a follower, the
   * section also has the leader's proxy port, for monitoring. Offsets are log indexes. Followers
   * are counted only on the leader's redirect port, so WAIT with that number can succeed.
   */
  void replication(Connection connection, InfoLines lines) {
    PortKind portKind = connection.portKind();
    Topology topology = node.cluster().topology(connection);
    boolean isMaster = portKind.isMaster(topology.leads());
    ClusterMember own = topology.own();
    lines.put("role", isMaster ? "master" : "slave");
    if (!isMaster) {
      putLeader(topology, portKind, lines);
    } else if (topology.isLed() && !topology.leads()) {
      ClusterMember leader = topology.owner();
      lines.put("proxied_to", leader.host() + ":" + leader.port(portKind));
    }
    List<ClusterMember> followers = ServerCommands.followers(topology, portKind);
    lines.put("connected_slaves", followers.size());
    for (int i = 0; i < followers.size(); i++) {
      lines.put("slave" + i, follower(followers.get(i), portKind));
    }
    lines.put("master_failover_state", "no-failover");
    lines.put("master_replid", node.identity().shardId());
    lines.put("master_replid2", NO_REPLICATION_ID);
    lines.put("master_repl_offset", own.appliedIndex());
    lines.put("second_repl_offset", -1);
    lines.put("repl_backlog_active", true);
    lines.put("repl_backlog_size", node.cluster().raft().logBytes());
    lines.put("repl_backlog_first_byte_offset", node.cluster().raft().firstLogIndex());
    lines.put("repl_backlog_histlen", node.cluster().raft().logBytes());
  }

  private void putLeader(Topology topology, PortKind portKind, InfoLines lines) {
    ClusterMember own = topology.own();
    ClusterMember leader = topology.owner();
    boolean isLinked = ServerCommands.isLinked(topology);
    lines.put("master_host", leader.host());
    lines.put("master_port", leader.port(portKind));
    lines.put("master_link_status", isLinked ? "up" : "down");
    lines.put("master_last_io_seconds_ago", isLinked ? leader.lagSeconds() : -1);
    lines.put("master_sync_in_progress", own.health() == ClusterMember.Health.LOADING);
    lines.put("slave_read_repl_offset", own.appliedIndex());
    lines.put("slave_repl_offset", own.appliedIndex());
    NO_SYNC.forEach(name -> lines.put(name, 0));
    LeaderLink link = node.cluster().leaderLink();
    if (isLinked) { // The link counts as up during a short election.
      lines.put("master_link_up_since_seconds", link.isKnown() ? link.seconds() : 0);
      lines.put("master_client_io_thread", 0);
    } else { // Like Redis, -1 says that it has never been up.
      long lostSeconds = link.isKnown() ? 0 : link.seconds();
      lines.put("master_link_down_since_seconds", link.wasKnown() ? lostSeconds : -1);
    }
    lines.put("total_disconnect_time_sec", link.totalLostSeconds());
    lines.put("slave_priority", 100);
    lines.put("slave_read_only", !portKind.isProxied());
    lines.put("replica_announced", true);
  }

  private static String follower(ClusterMember follower, PortKind portKind) {
    boolean isLoading = follower.health() == ClusterMember.Health.LOADING;
    return "ip="
        + follower.host()
        + ",port="
        + follower.port(portKind)
        + ",state="
        + (isLoading ? "send_bulk" : "online")
        + ",offset="
        + follower.appliedIndex()
        + ",lag="
        + follower.lagSeconds();
  }

  void cluster(Connection connection, InfoLines lines) {
    lines.put("cluster_enabled", connection.portKind().isCluster());
  }

  /**
   * The Raft section, which Redis does not have: what an operator of a Raft cluster looks at first.
   */
  void raft(Connection connection, InfoLines lines) {
    Topology topology = node.cluster().topology(connection);
    RaftStatus raft = node.cluster().raft();
    lines.put("raft_node_id", topology.self());
    lines.put("raft_role", raft.role());
    lines.put("raft_term", raft.term());
    lines.put("raft_leader_id", topology.isLed() ? topology.owner().id() : "");
    lines.put("raft_has_leader", topology.isLed());
    lines.put("raft_cluster_version", raft.clusterVersion());
    lines.put("raft_command_budget", raft.budgetBytes());
    lines.put("raft_members", topology.members().size());
    lines.put("raft_first_log_index", raft.firstLogIndex());
    lines.put("raft_last_log_index", raft.lastLogIndex());
    lines.put("raft_durable_index", raft.durableIndex());
    lines.put("raft_commit_index", raft.commitIndex());
    lines.put("raft_applied_index", raft.appliedIndex());
    lines.put("raft_state_lost", raft.isStateLost());
    lines.put("raft_log_suspect", raft.isLogSuspect());
    lines.put("raft_state_digest", HexFormat.of().toHexDigits(raft.stateDigest()));
    lines.put("raft_snapshot_index", raft.snapshotIndex());
    lines.put("raft_log_bytes", raft.logBytes());
    lines.put("raft_proposals_pending", raft.pendingProposals());
    lines.put("raft_elections", raft.elections());
    lines.put("raft_leader_changes", raft.leaderChanges());
    lines.put("raft_read_mode", raft.reads().mode());
    lines.put("raft_read_rounds", raft.reads().rounds());
    lines.put("raft_lease_reads", raft.reads().leased());
    lines.put("raft_follower_reads", raft.reads().atFollower());
    lines.put("raft_stale_reads_refused", raft.reads().refusedStale());
    lines.put("raft_clock_offset_ms", raft.clockOffsetMillis());
    lines.put("raft_recovery_point_ms", raft.recoveryPointMillis());
    lines.put("raft_replication_lag_ms", raft.replicationLagMillis());
    lines.put("raft_problem", raft.vitals().problem().word());
    lines.put("raft_work_wait_ms", raft.vitals().waitMillis());
    lines.put("raft_disk_stalled_ms", raft.diskStalledMillis());
    lines.put("raft_log_damaged_entries", raft.damagedEntries());
    List<ClusterMember> members = topology.members();
    for (int i = 0; i < members.size(); i++) {
      ClusterMember member = members.get(i);
      String role = topology.isLeader(member) ? "leader" : "follower";
      lines.put(
          "raft_member" + i,
          member(member, topology.isSelf(member) ? raft.role() : role)
              + ",node=n"
              + member.number()
              + ",vote="
              + member.vote().word());
    }
  }

  private static String member(ClusterMember member, String role) {
    return "id="
        + member.id()
        + ",host="
        + member.host()
        + ",port="
        + member.redirectPort()
        + ",role="
        + role
        + ",health="
        + member.health().name().toLowerCase(Locale.ROOT)
        + ",index="
        + member.matchIndex()
        + ",lag="
        + member.lagSeconds();
  }
}
