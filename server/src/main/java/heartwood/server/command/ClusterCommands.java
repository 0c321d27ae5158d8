package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.keyspace.name.Slots;
import heartwood.resp.ReplySink;
import heartwood.server.report.ClusterMember;
import heartwood.server.report.ClusterMember.Health;
import heartwood.server.report.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * CLUSTER, READONLY and READWRITE. They show the Raft group as a Redis Cluster of one shard: the
 * leader is the master, and the term is the config epoch. With {@code cluster-primaries all}, each
 * live voter is shown as a {@link Shard}. Only Raft can change the members, so the subcommands that
 * would change them are refused.
 */
final class ClusterCommands {
  private static final List<String> REFUSED =
      List.of(
          "addslots",
          "addslotsrange",
          "bumpepoch",
          "delslots",
          "delslotsrange",
          "failover",
          "flushslots",
          "forget",
          "meet",
          "replicate",
          "reset",
          "saveconfig",
          "set-config-epoch",
          "setslot");

  private final NodeServices node;

  ClusterCommands(NodeServices node) {
    this.node = node;
  }

  void register(CommandTable table) {
    table.connection("cluster|slots", this::slots);
    table.connection("cluster|shards", this::shards);
    table.connection("cluster|nodes", this::nodes);
    table.connection("cluster|replicas", this::replicas);
    table.connection("cluster|slaves", this::replicas);
    table.connection("cluster|info", this::info);
    table.connection("cluster|myid", this::myId);
    table.connection("cluster|myshardid", this::myShardId);
    table.connection("cluster|keyslot", ClusterCommands::keySlot);
    table.connection("cluster|count-failure-reports", this::countFailureReports);
    table.connection("cluster|links", (args, connection, reply) -> reply.array(0));
    for (String subcommand : REFUSED) {
      table.connection("cluster|" + subcommand, ClusterCommands::refuse);
    }
    table.connection("readonly", ClusterCommands::readonly);
    table.connection("readwrite", ClusterCommands::readwrite);
    table.connection("asking", (args, connection, reply) -> reply.ok());
  }

  private List<Shard> shardsFor(Connection connection) {
    return Shard.of(node.cluster().topology(connection), connection.portKind());
  }

  /** CLUSTER SLOTS: for each range its primary, then the reachable replicas. */
  private void slots(Arguments args, Connection connection, ReplySink reply) {
    List<Shard> shards = shardsFor(connection);
    reply.array(shards.size());
    shards.forEach(shard -> range(shard, reply));
  }

  private static void range(Shard shard, ReplySink reply) {
    List<ClusterMember> members = new ArrayList<>(shard.replicas());
    members.removeIf(member -> member.health() == Health.FAILED);
    members.add(0, shard.primary());
    reply.array(2 + members.size());
    reply.integer(shard.firstSlot());
    reply.integer(shard.lastSlot());
    for (ClusterMember member : members) {
      boolean hasName = !member.hostname().isEmpty();
      reply.array(4);
      reply.bulk(member.host());
      reply.integer(member.redirectPort());
      reply.bulk(member.id());
      reply.map(hasName ? 1 : 0);
      if (hasName) {
        field(reply, "hostname", member.hostname());
      }
    }
  }

  private void shards(Arguments args, Connection connection, ReplySink reply) {
    List<Shard> shards = shardsFor(connection);
    reply.array(shards.size());
    shards.forEach(shard -> describe(shard, reply));
  }

  private static void describe(Shard shard, ReplySink reply) {
    reply.map(2);
    reply.bulk("slots");
    reply.array(2);
    reply.integer(shard.firstSlot());
    reply.integer(shard.lastSlot());
    reply.bulk("nodes");
    reply.array(shard.members().size());
    for (ClusterMember member : shard.members()) {
      boolean hasName = !member.hostname().isEmpty();
      reply.map(hasName ? 8 : 7);
      field(reply, "id", member.id());
      field(reply, "port", member.redirectPort());
      field(reply, "ip", member.host());
      field(reply, "endpoint", member.host());
      if (hasName) {
        field(reply, "hostname", member.hostname());
      }
      field(reply, "role", member.equals(shard.primary()) ? "master" : "replica");
      field(reply, "replication-offset", member.appliedIndex());
      field(reply, "health", member.health().word());
    }
  }

  /** CLUSTER NODES: a line for each member. Every line ends with LF. */
  private void nodes(Arguments args, Connection connection, ReplySink reply) {
    Topology topology = node.cluster().topology(connection);
    StringBuilder lines = new StringBuilder();
    for (Shard shard : Shard.of(topology, connection.portKind())) {
      shard.members().forEach(member -> lines.append(line(topology, shard, member)).append('\n'));
    }
    reply.verbatim("txt", lines.toString());
  }

  /** CLUSTER REPLICAS node-id: the lines of the replicas of a primary. */
  private void replicas(Arguments args, Connection connection, ReplySink reply) {
    Topology topology = node.cluster().topology(connection);
    ClusterMember member = topology.member(args.text(2));
    if (member == null) {
      reply.error("ERR Unknown node " + args.text(2));
      return;
    }
    for (Shard shard : Shard.of(topology, connection.portKind())) {
      if (shard.primary().equals(member)) {
        reply.array(shard.replicas().size());
        shard.replicas().forEach(replica -> reply.bulk(line(topology, shard, replica)));
        return;
      }
    }
    reply.error("ERR The specified node is not a master");
  }

  /** {@code id host:port@bus[,hostname] flags master ping pong epoch link [slots]}. */
  private static String line(Topology topology, Shard shard, ClusterMember member) {
    boolean isOwner = member.equals(shard.primary());
    StringBuilder line = new StringBuilder(128);
    line.append(member.id()).append(' ');
    line.append(member.host()).append(':').append(member.redirectPort());
    line.append('@').append(member.peerPort());
    line.append(member.hostname().isEmpty() ? "" : ",").append(member.hostname()).append(' ');
    line.append(topology.isSelf(member) ? "myself," : "");
    line.append(isOwner ? "master" : "slave");
    line.append(member.health().flag().isEmpty() ? "" : ",").append(member.health().flag());
    line.append(' ').append(isOwner ? "-" : shard.primary().id());
    boolean isAwaited = member.lastPingMillis() > member.lastPongMillis();
    line.append(' ').append(isAwaited ? member.lastPingMillis() : 0);
    line.append(' ').append(member.lastPongMillis());
    line.append(' ').append(topology.term());
    line.append(member.isConnected() ? " connected" : " disconnected");
    line.append(isOwner ? " " + shard.firstSlot() + "-" + shard.lastSlot() : "");
    return line.toString();
  }

  /** CLUSTER INFO: the state is "fail" while there is no leader. */
  private void info(Arguments args, Connection connection, ReplySink reply) {
    Topology topology = node.cluster().topology();
    String text =
        "cluster_state:"
            + (topology.isServing() ? "ok" : "fail")
            + "\r\ncluster_slots_assigned:16384"
            + "\r\ncluster_slots_ok:16384"
            + "\r\ncluster_slots_pfail:0"
            + "\r\ncluster_slots_fail:0"
            + "\r\ncluster_known_nodes:"
            + topology.members().size()
            + "\r\ncluster_size:"
            + shardsFor(connection).size()
            + "\r\ncluster_current_epoch:"
            + topology.term()
            + "\r\ncluster_my_epoch:"
            + topology.term()
            + "\r\ncluster_stats_messages_sent:0"
            + "\r\ncluster_stats_messages_received:0"
            + "\r\ntotal_cluster_links_buffer_limit_exceeded:0\r\n";
    reply.verbatim("txt", text);
  }

  private void myId(Arguments args, Connection connection, ReplySink reply) {
    reply.bulk(node.identity().nodeId());
  }

  private void myShardId(Arguments args, Connection connection, ReplySink reply) {
    reply.bulk(node.identity().shardId());
  }

  /** CLUSTER KEYSLOT key. */
  private static void keySlot(Arguments args, Connection connection, ReplySink reply) {
    reply.integer(Slots.slotOf(args.array(), args.offset(2), args.length(2)));
  }

  /** CLUSTER COUNT-FAILURE-REPORTS node-id: always 0, because members do not gossip. */
  private void countFailureReports(Arguments args, Connection connection, ReplySink reply) {
    if (node.cluster().topology().member(args.text(2)) == null) {
      reply.error("ERR Unknown node " + args.text(2));
    } else {
      reply.integer(0);
    }
  }

  private static void refuse(Arguments args, Connection connection, ReplySink reply) {
    String subcommand = args.text(1).toUpperCase(Locale.ROOT);
    reply.error(
        "ERR CLUSTER "
            + subcommand
            + " is refused: the members are managed by Raft, see INFO raft");
  }

  /**
   * READONLY: from now on, a follower answers this connection's reads itself, possibly with old
   * data.
   */
  private static void readonly(Arguments args, Connection connection, ReplySink reply) {
    connection.state().readonly(true);
    reply.ok();
  }

  /** READWRITE: ends READONLY. */
  private static void readwrite(Arguments args, Connection connection, ReplySink reply) {
    connection.state().readonly(false);
    reply.ok();
  }
}
