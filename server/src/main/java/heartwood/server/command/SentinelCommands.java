package heartwood.server.command;

import static heartwood.server.command.SentinelInstance.isReached;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Numbers;
import heartwood.resp.ReplySink;
import heartwood.server.config.Directives;
import heartwood.server.report.ClusterMember;
import heartwood.server.report.ClusterMember.Vote;
import heartwood.server.report.SentinelView;
import heartwood.server.report.Topology;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * SENTINEL, and ROLE and INFO as a Redis Sentinel answers them.
 *
 * <p>Clients find one master under the configured name, and the other members as its replicas. The
 * master's address is a proxy port. A replica's address is its replica port, or its proxy port if
 * it has none. All of these accept every command.
 */
final class SentinelCommands {
  private final NodeServices node;
  private final SentinelView sentinel;
  private final BooleanSupplier tryBeginFailover;
  private final String masterName;

  SentinelCommands(NodeServices node, SentinelView sentinel, BooleanSupplier tryBeginFailover) {
    this.node = node;
    this.sentinel = sentinel;
    this.tryBeginFailover = tryBeginFailover;
    this.masterName = node.config().get(Directives.SENTINEL_MASTER_NAME);
  }

  void register(CommandTable table) {
    table.connection("role", this::role);
    table.connection("sentinel|get-master-addr-by-name", this::masterAddress);
    table.connection("sentinel|master", this::master);
    table.connection("sentinel|masters", this::masters);
    table.connection("sentinel|replicas", this::replicas);
    table.connection("sentinel|slaves", this::replicas);
    table.connection("sentinel|sentinels", this::sentinels);
    table.connection("sentinel|failover", this::failover);
    table.connection("sentinel|ckquorum", this::checkQuorum);
    table.connection("sentinel|is-master-down-by-addr", this::isDown);
    table.connection(
        "sentinel|myid",
        (args, connection, reply) -> reply.bulk(node.cluster().topology(connection).self()));
  }

  /** ROLE: replies with {@code sentinel} and the names of the masters. */
  private void role(Arguments args, Connection connection, ReplySink reply) {
    reply.array(2);
    reply.bulk("sentinel");
    reply.array(1);
    reply.bulk(masterName);
  }

  void info(Connection connection, InfoLines lines) {
    Topology topology = node.cluster().topology(connection);
    ClusterMember master = findMaster(topology);
    lines.put("sentinel_masters", master == null ? 0 : 1);
    lines.put("sentinel_tilt", false);
    lines.put("sentinel_tilt_since_seconds", -1);
    lines.put("sentinel_running_scripts", 0);
    lines.put("sentinel_scripts_queue_length", 0);
    lines.put("sentinel_simulate_failure_flags", 0);
    if (master != null) {
      lines.put(
          "master0",
          "name="
              + masterName
              + ",status="
              + (SentinelInstance.master(masterName, master, sentinel).isUp() ? "ok" : "sdown")
              + ",address="
              + SentinelNodeInfo.address(master)
              + ",slaves="
              + (topology.members().size() - 1)
              + ",sentinels="
              + (1 + otherSentinels(topology).size()));
    }
  }

  /**
   * SENTINEL GET-MASTER-ADDR-BY-NAME master-name: replies with host and port. Null makes clients
   * ask another Sentinel.
   */
  private void masterAddress(Arguments args, Connection connection, ReplySink reply) {
    ClusterMember master = findMaster(node.cluster().topology(connection));
    if (master == null || sentinel.isCutOff() || !args.text(2).equals(masterName)) {
      reply.nullArray();
      return;
    }
    reply.array(2);
    reply.bulk(master.host());
    reply.bulk(Integer.toString(SentinelNodeInfo.port(master)));
  }

  private void master(Arguments args, Connection connection, ReplySink reply) {
    Topology topology = node.cluster().topology(connection);
    describe(requireMaster(args, topology), topology).writeTo(reply);
  }

  private void masters(Arguments args, Connection connection, ReplySink reply) {
    Topology topology = node.cluster().topology(connection);
    ClusterMember master = findMaster(topology);
    reply.array(master == null ? 0 : 1);
    if (master != null) {
      describe(master, topology).writeTo(reply);
    }
  }

  private SentinelNodeInfo describe(ClusterMember master, Topology topology) {
    return facts(SentinelInstance.master(masterName, master, sentinel), master)
        .with("role-reported", "master")
        .with("config-epoch", topology.term())
        .with("num-slaves", topology.members().size() - 1)
        .with("num-other-sentinels", otherSentinels(topology).size())
        .with("quorum", quorum(topology))
        .with("failover-timeout", node.config().get(Directives.LEADER_WAIT_MS))
        .with("parallel-syncs", 1);
  }

  private void replicas(Arguments args, Connection connection, ReplySink reply) {
    Topology topology = node.cluster().topology(connection);
    ClusterMember master = requireMaster(args, topology);
    List<ClusterMember> others =
        topology.members().stream().filter(member -> !member.equals(master)).toList();
    reply.array(others.size());
    for (ClusterMember other : others) {
      facts(SentinelInstance.replica(other, sentinel), other)
          .with("master-link-down-time", 0)
          .with(
              "master-link-status",
              isReached(other) && !sentinel.isSilent(other.number()) ? "ok" : "err")
          .with("master-host", master.host())
          .with("master-port", SentinelNodeInfo.port(master))
          .with("slave-priority", 100)
          .with("slave-repl-offset", other.appliedIndex())
          .with("replica-announced", 1)
          .with("role-reported", "slave")
          .writeTo(reply);
    }
  }

  private void sentinels(Arguments args, Connection connection, ReplySink reply) {
    Topology topology = node.cluster().topology(connection);
    requireMaster(args, topology);
    List<ClusterMember> others = otherSentinels(topology);
    reply.array(others.size());
    for (ClusterMember other : others) {
      facts(SentinelInstance.sentinel(other, sentinel), other)
          .with("last-hello-message", Math.max(0, other.lagSeconds() * 1000))
          .with("voted-leader", "?")
          .with("voted-leader-epoch", 0)
          .writeTo(reply);
    }
  }

  private SentinelNodeInfo facts(SentinelInstance instance, ClusterMember member) {
    return new SentinelNodeInfo()
        .with("name", instance.name())
        .with("ip", instance.host())
        .with("port", instance.port())
        .with("runid", member.id())
        .with("flags", instance.flags())
        .with("link-pending-commands", 0)
        .with("link-refcount", 1)
        .with("last-ping-sent", 0)
        .with("last-ok-ping-reply", member.lagSeconds() * 1000)
        .with("last-ping-reply", member.lagSeconds() * 1000)
        .with("down-after-milliseconds", node.config().get(Directives.ELECTION_TIMEOUT_MS));
  }

  /** SENTINEL FAILOVER master-name: as in Redis, the reply comes before the switch. */
  private void failover(Arguments args, Connection connection, ReplySink reply) {
    Topology topology = node.cluster().topology(connection);
    ClusterMember master = requireMaster(args, topology);
    if (!topology.isLed()
        || voters(topology).stream()
            .noneMatch(
                voter ->
                    !voter.equals(master) && SentinelInstance.replica(voter, sentinel).isUp())) {
      reply.error("NOGOODSLAVE No suitable replica to promote");
    } else if (tryBeginFailover.getAsBoolean()) {
      reply.simpleString("OK");
    } else {
      reply.error("INPROG Failover already in progress");
    }
  }

  /** SENTINEL CKQUORUM master-name: an error says that no leader can be elected. */
  private void checkQuorum(Arguments args, Connection connection, ReplySink reply) {
    Topology topology = node.cluster().topology(connection);
    requireMaster(args, topology);
    List<ClusterMember> voters = voters(topology);
    long usable = voters.stream().filter(SentinelInstance::isReached).count();
    if (usable > voters.size() / 2) {
      reply.simpleString(
          "OK " + usable + " usable Sentinels. Quorum and failover authorization can be reached");
    } else {
      reply.error(
          "NOQUORUM "
              + usable
              + " usable Sentinels. Not enough available Sentinels to reach the majority and"
              + " failover authorization");
    }
  }

  /**
   * SENTINEL IS-MASTER-DOWN-BY-ADDR ip port current-epoch runid: replies with 1 if this node cannot
   * reach that member. It never votes, because the nodes elect their leader among themselves.
   */
  private void isDown(Arguments args, Connection connection, ReplySink reply) {
    String address = args.text(2) + ":" + Numbers.requireInt(args, 3);
    Numbers.requireLong(args, 4);
    boolean isDown =
        node.cluster().topology(connection).members().stream()
            .anyMatch(
                member -> SentinelNodeInfo.address(member).equals(address) && !isReached(member));
    reply.array(3);
    reply.integer(isDown ? 1 : 0);
    reply.bulk("*");
    reply.integer(0);
  }

  private ClusterMember requireMaster(Arguments args, Topology topology) {
    ClusterMember master = findMaster(topology);
    if (master == null || !args.text(2).equals(masterName)) {
      throw new CommandException("ERR No such master with that name");
    }
    return master;
  }

  /** The master; null if this node has not heard of one yet. */
  private @Nullable ClusterMember findMaster(Topology topology) {
    int number = sentinel.master();
    return topology.members().stream()
        .filter(member -> member.number() == number)
        .findFirst()
        .orElse(null);
  }

  private List<ClusterMember> otherSentinels(Topology topology) {
    return topology.members().stream()
        .filter(member -> !topology.isSelf(member) && sentinel.port(member.number()) != 0)
        .toList();
  }

  static int quorum(Topology topology) {
    return voters(topology).size() / 2 + 1;
  }

  private static List<ClusterMember> voters(Topology topology) {
    return topology.members().stream().filter(member -> member.vote() == Vote.VOTER).toList();
  }
}
