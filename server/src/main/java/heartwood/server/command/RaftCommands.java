package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Errors;
import heartwood.resp.ReplySink;
import heartwood.server.config.ConfigException;
import heartwood.server.config.Directives;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.report.ClusterMember;
import heartwood.server.report.ClusterMember.Health;
import heartwood.server.report.ClusterView;
import heartwood.server.report.RaftStatus;
import heartwood.server.report.Topology;
import java.util.List;

/** RAFT: shows the state of Raft, and changes the members. */
final class RaftCommands {
  private final ClusterView cluster;
  private final List<PeerAddress> peers;

  RaftCommands(NodeServices node) {
    this.cluster = node.cluster();
    this.peers = node.config().get(Directives.CLUSTER_PEERS);
  }

  void register(CommandTable table) {
    table.connection("raft|status", (args, connection, reply) -> status(reply));
    table.connection("raft|members", (args, connection, reply) -> members(connection, reply));
    table.connection("raft|explain", (args, connection, reply) -> reply.bulk(cluster.explain()));
    MembershipRequest.register(table, "raft|add", RaftCommands::add);
    MembershipRequest.register(
        table, "raft|remove", args -> new MembershipRequest.Remove(node(args, 2)));
    MembershipRequest.register(table, "raft|promote", this::promote);
    MembershipRequest.register(
        table, "raft|move", args -> new MembershipRequest.Move(address(args, 2)));
    MembershipRequest.register(table, "raft|transfer", this::transfer);
  }

  /** RAFT PROMOTE node. An empty node looks for the leader only among its cluster-peers. */
  private MembershipRequest promote(Arguments args) {
    int number = node(args, 2);
    for (ClusterMember member : cluster.topology().members()) {
      if (member.number() == number
          && member.vote() == ClusterMember.Vote.LEARNER
          && !peers.isEmpty()
          && !peers.contains(new PeerAddress(member.host(), member.peerPort()))) {
        throw new CommandException(
            "ERR this learner is not in cluster-peers, so no empty node could join while it leads. Remove it, and add it again as a voter");
      }
    }
    return new MembershipRequest.Promote(number);
  }

  /** RAFT ADD id@host:redirect:proxy:peer:admin [LEARNER]. */
  private static MembershipRequest add(Arguments args) {
    boolean isLearner = args.count() == 4 && args.is(3, "learner");
    if (args.count() > 3 && !isLearner) {
      throw Errors.syntax();
    }
    return new MembershipRequest.Add(address(args, 2), !isLearner);
  }

  /** RAFT TRANSFER [node]. */
  private MembershipRequest transfer(Arguments args) {
    Errors.require(args.count() <= 3, Errors.SYNTAX);
    Integer node = args.count() == 3 ? (Integer) node(args, 2) : null;
    return new MembershipRequest.Transfer(node);
  }

  private static MemberAddress address(Arguments args, int argument) {
    try {
      return MemberAddress.parse(args.text(argument));
    } catch (ConfigException e) {
      throw new CommandException("ERR " + e.getMessage());
    }
  }

  /**
   * Reads a member's number, with or without the leading n, or a host that has exactly one member.
   */
  private int node(Arguments args, int argument) {
    String text = args.text(argument);
    try {
      int number = Integer.parseInt(text.startsWith("n") ? text.substring(1) : text);
      if (number > 0) {
        return number;
      }
    } catch (NumberFormatException e) {
      List<ClusterMember> there =
          cluster.topology().members().stream()
              .filter(member -> member.host().equalsIgnoreCase(text))
              .toList();
      if (there.size() == 1) {
        return there.get(0).number();
      }
    }
    throw new CommandException(
        "ERR '" + text + "' is not a node id, or the host of exactly one member");
  }

  private void status(ReplySink reply) {
    RaftStatus raft = cluster.raft();
    Topology topology = cluster.topology();
    ClusterMember self = topology.member(topology.self());
    reply.map(17);
    field(reply, "node", self == null ? "" : "n" + self.number());
    field(reply, "role", raft.role());
    field(reply, "vote", self == null ? "none" : self.vote().word());
    field(reply, "term", raft.term());
    field(reply, "leader", topology.isLed() ? "n" + topology.owner().number() : "");
    field(reply, "members", topology.members().size());
    field(reply, "first-log-index", raft.firstLogIndex());
    field(reply, "last-log-index", raft.lastLogIndex());
    field(reply, "commit-index", raft.commitIndex());
    field(reply, "applied-index", raft.appliedIndex());
    field(reply, "durable-index", raft.durableIndex());
    field(reply, "read-mode", raft.reads().mode());
    field(reply, "read-rounds", raft.reads().rounds());
    field(reply, "lease-reads", raft.reads().leased());
    field(reply, "follower-reads", raft.reads().atFollower());
    field(reply, "stale-reads-refused", raft.reads().refusedStale());
    field(reply, "importing", cluster.isImporting() ? 1 : 0);
  }

  private void members(Connection connection, ReplySink reply) {
    Topology topology = cluster.topology(connection);
    reply.array(topology.members().size());
    for (ClusterMember each : topology.members()) {
      reply.map(9);
      field(reply, "node", "n" + each.number());
      field(reply, "vote", each.vote().word());
      field(reply, "leader", topology.isLeader(each) ? 1 : 0);
      field(reply, "health", each.health() == Health.SUSPECT ? "suspect" : each.health().word());
      field(reply, "host", each.host());
      field(reply, "redirect-port", each.redirectPort());
      field(reply, "proxy-port", each.proxyPort());
      field(reply, "peer-port", each.peerPort());
      field(reply, "match-index", each.matchIndex());
    }
  }
}
