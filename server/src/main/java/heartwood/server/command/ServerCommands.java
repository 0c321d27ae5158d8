package heartwood.server.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.PortKind;
import heartwood.resp.ReplySink;
import heartwood.server.report.ClusterMember;
import heartwood.server.report.Topology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Small commands about the node: TIME, ROLE, REPLICAOF, LASTSAVE, MODULE LIST. */
final class ServerCommands {
  private final NodeServices node;

  ServerCommands(NodeServices node) {
    this.node = node;
  }

  void register(CommandTable table) {
    table.connection("time", this::time);
    table.connection("role", this::role);
    table.connection("replicaof", this::replicaOf);
    table.connection("slaveof", this::replicaOf);
    table.connection("monitor", ServerCommands::monitor);
    table.connection("lastsave", this::lastSave);
    table.connection("module|list", (args, connection, reply) -> BuiltInModule.list(reply));
  }

  /** MONITOR: from now on, the client gets a line for each command that this node observes. */
  private static void monitor(Arguments args, Connection connection, ReplySink reply) {
    if (connection.state().queuedCount() != ClientState.NO_TRANSACTION) {
      throw new CommandException("ERR MONITOR isn't allowed for DENY BLOCKING client");
    }
    connection.beginMonitoring();
    reply.ok();
  }

  /** TIME: replies with seconds and microseconds of this node's clock. */
  private void time(Arguments args, Connection connection, ReplySink reply) {
    Instant now = node.clock().instant();
    reply.array(2);
    reply.bulk(Long.toString(now.getEpochSecond()));
    reply.bulk(Integer.toString(now.getNano() / 1000));
  }

  /**
   * ROLE: a leader replies with {@code master}, its offset and its followers, a follower with
   * {@code slave} and its leader. On the proxy port, every node is a master, and on the replica
   * port none is.
   */
  private void role(Arguments args, Connection connection, ReplySink reply) {
    PortKind portKind = connection.portKind();
    Topology topology = node.cluster().topology(connection);
    ClusterMember own = topology.own();
    if (!portKind.isMaster(topology.leads())) {
      ClusterMember leader = topology.owner();
      reply.array(5);
      reply.bulk("slave");
      reply.bulk(leader.host());
      reply.integer(leader.port(portKind));
      reply.bulk(linkState(topology));
      reply.integer(own.appliedIndex());
      return;
    }
    List<ClusterMember> followers = followers(topology, portKind);
    reply.array(3);
    reply.bulk("master");
    reply.integer(own.appliedIndex());
    reply.array(followers.size());
    for (ClusterMember follower : followers) {
      reply.array(3);
      reply.bulk(follower.host());
      reply.bulk(Integer.toString(follower.port(portKind)));
      reply.bulk(Long.toString(follower.appliedIndex()));
    }
  }

  /**
   * REPLICAOF NO ONE: replies OK where ROLE says master, as Redis does, and changes nothing. A
   * learner without a leader refuses, or a failover script would take it for promoted.
   */
  private void replicaOf(Arguments args, Connection connection, ReplySink reply) {
    if (!args.is(1, "no") || !args.is(2, "one")) {
      throw new CommandException(
          "ERR only REPLICAOF NO ONE is supported. Add a member with RAFT ADD, or copy a Redis"
              + " server with heartwood import");
    }
    Topology topology = node.cluster().topology(connection);
    if (topology.own().vote() == ClusterMember.Vote.LEARNER && !topology.isLed()) {
      throw new CommandException(
          "ERR this learner has no leader, and REPLICAOF does not promote it. If the voters are lost"
              + " for good, stop it and run heartwood recover");
    }
    if (!connection.portKind().isMaster(topology.leads())) {
      throw new CommandException(
          "ERR this port presents a replica, and REPLICAOF does not promote it. Use the proxy port,"
              + " or choose the leader with RAFT TRANSFER");
    }
    reply.ok();
  }

  /** Redis' name for the state of a follower's link to its leader. */
  private static String linkState(Topology topology) {
    if (topology.own().health() == ClusterMember.Health.LOADING) {
      return "sync";
    }
    return isLinked(topology) ? "connected" : "connect";
  }

  /** Whether a node that calls itself a replica reaches its leader, which may be itself. */
  static boolean isLinked(Topology topology) {
    return topology.leads() || (!topology.isSelf(topology.owner()) && topology.isServing());
  }

  /** A proxy port shows no replicas, because its clients must not depend on which node leads. */
  static List<ClusterMember> followers(Topology topology, PortKind portKind) {
    return portKind.isProxied() ? List.of() : followers(topology);
  }

  /** The followers that this node can reach as their leader. Empty on a follower. */
  static List<ClusterMember> followers(Topology topology) {
    List<ClusterMember> followers = new ArrayList<>();
    for (ClusterMember member : topology.members()) {
      boolean isReachable = member.isConnected() && member.health() != ClusterMember.Health.FAILED;
      if (topology.leads() && !topology.isSelf(member) && isReachable) {
        followers.add(member);
      }
    }
    return followers;
  }

  /** LASTSAVE: replies with the time of the last save: see {@link Exports#lastSaveMillis}. */
  private void lastSave(Arguments args, Connection connection, ReplySink reply) {
    long checkpointMillis = node.statistics().storage().lastCheckpointMillis();
    reply.integer(node.exports().lastSaveMillis(checkpointMillis) / 1000);
  }
}
