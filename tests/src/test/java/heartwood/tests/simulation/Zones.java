package heartwood.tests.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.PortKind;
import heartwood.raft.message.NodeId;
import heartwood.simulation.Simulation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** A simulated cluster with the default settings, whose nodes are 8 ms apart. */
final class Zones {
  static final long ROUND_TRIP_MICROS = 8_000;

  /** A seed without leases and without a small step budget. */
  private static final long SEED = 4;

  final Simulation simulation;
  final KeyspaceWorkload workload;

  private Zones(Simulation simulation) {
    this.simulation = simulation;
    workload = (KeyspaceWorkload) simulation.workload();
  }

  /** Runs a script once a leader has measured its distances. */
  static void run(int voterCount, int learnerCount, Consumer<Zones> script) {
    run(voterCount, learnerCount, plan -> {}, script);
  }

  /** The same with nodes that may be held at a cluster version. */
  static void run(
      int voterCount, int learnerCount, Consumer<VersionPlan> versions, Consumer<Zones> script) {
    Zones zones =
        new Zones(
            Simulation.withoutFaults(SEED, SimulationMode.NODE, voterCount, learnerCount, null));
    versions.accept(zones.workload.versions());
    zones.simulation.run(
        () -> {
          zones.workload.processes().forEach(each -> each.setReads(false));
          zones.simulation.slowLinks(ROUND_TRIP_MICROS / 2);
          zones.simulation.runFor(4_000_000);
          script.accept(zones);
        });
  }

  KeyspaceProcess leader() {
    return find(each -> each.raft().isLeader());
  }

  KeyspaceProcess follower() {
    return find(each -> !each.raft().isLeader());
  }

  KeyspaceProcess node(int number) {
    return requireNonNull(workload.server(new NodeId(number)).process());
  }

  KeyspaceProcess find(Predicate<KeyspaceProcess> condition) {
    return workload.processes().stream().filter(condition).findFirst().orElseThrow();
  }

  Client connect(KeyspaceProcess node) {
    return new Client(peer -> node.acceptProxied(workload::nextConnectionId, peer));
  }

  Client connect(KeyspaceProcess node, PortKind port) {
    return new Client(peer -> node.accept(workload.nextConnectionId(), peer, port));
  }

  /** A connection from the node's own zone. */
  final class Client implements SimPeer {

    private final SimConnection connection;
    private final ArrayDeque<Consumer<String>> pending = new ArrayDeque<>();

    private Client(Function<SimPeer, SimConnection> accept) {
      connection = accept.apply(this);
    }

    /** Sends commands, separated by semicolons, in one packet. */
    void send(String pipeline, Consumer<List<String>> onReplies) {
      List<String> commands = List.of(pipeline.split(";", 0));
      List<String> replies = new ArrayList<>();
      for (int i = 0; i < commands.size(); i++) {
        pending.addLast(
            reply -> {
              replies.add(reply);
              if (replies.size() == commands.size()) {
                onReplies.accept(replies);
              }
            });
      }
      connection.sendTogether(
          commands.stream().map(each -> Arguments.of(each.split(" "))).toList());
    }

    String call(String command) {
      List<String> replies = new ArrayList<>();
      send(command, replies::addAll);
      for (int i = 0; i < 1000 && replies.isEmpty(); i++) {
        simulation.runFor(ROUND_TRIP_MICROS);
      }
      assertThat(replies).as(command).hasSize(1);
      return replies.get(0);
    }

    /** Closes the connection, as a library does after a timeout. */
    void abandon() {
      connection.abandon();
    }

    boolean isClosed() {
      return connection.isGone();
    }

    @Override
    public void reply(SimConnection from, String text) {
      pending.removeFirst().accept(text);
    }

    @Override
    public void disconnected(SimConnection from) {}
  }
}
