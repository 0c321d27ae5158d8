package heartwood.simulation;

import heartwood.raft.message.NodeId;
import heartwood.raft.node.ReadRequest;
import java.util.function.BooleanSupplier;

/**
 * Resets and refuses connections, in half of the runs: those to a dead process, and those that a
 * firewall rejects while the leader lives. Some of these runs also switch the read mode. Confined
 * to the simulation.
 */
final class Refusals {
  private static final long FIRST_RETRY_MICROS = 20_000;
  private static final long MAX_RETRY_MICROS = 1_000_000;

  /** A read without a client. The invariants check whether a lease may serve it. */
  private static final ReadRequest PROBE =
      new ReadRequest() {
        @Override
        public void ready() {}

        @Override
        public void failed() {}
      };

  private final Simulation simulation;
  private final SimRandom random;
  private final boolean isOn;

  /** The chance per fault interval that a firewall rejects a leader's connections. */
  private final double firewallChance;

  private final boolean switchesReadMode;
  private boolean isReadModeSwitched;

  Refusals(Simulation simulation) {
    this.simulation = simulation;
    this.random = new SimRandom(Long.reverse(simulation.seed()));
    this.isOn = !simulation.plan().hasFaults() || random.chance(0.5);
    this.firewallChance = isOn && random.chance(0.6) ? 0.3 : 0;
    this.switchesReadMode = isOn && random.chance(0.5);
  }

  /** Whether a new process allows early votes. If not, it leads as an older release does. */
  boolean drawEarlyVotes() {
    return isOn && (simulation.isCalm() || random.chance(0.9));
  }

  /** Whether leaders are now in the other read mode than at the start of the run. */
  boolean isReadModeSwitched() {
    return isReadModeSwitched;
  }

  /** Sometimes the whole machine dies, and so stays silent. */
  void onCrash(SimNode dead) {
    if (isOn && (simulation.isCalm() || random.chance(0.8))) {
      for (SimNode node : simulation.nodes()) {
        reset(node, dead.id(), () -> dead.core() == null);
      }
    }
  }

  /** Called once per fault interval, together with the other faults. */
  void disturb() {
    for (SimNode leader : simulation.nodes()) {
      if (leader.isLeader() && !simulation.aimed().isUnderWay() && random.chance(firewallChance)) {
        simulation.coverage().hit("firewall: " + (simulation.hasLeases() ? "lease" : "no lease"));
        for (SimNode node : simulation.nodes()) {
          if (node != leader && random.chance(0.8)) {
            reject(node, leader);
          }
        }
      }
    }
    if (switchesReadMode && random.chance(0.4)) {
      simulation.coverage().hit("read mode switched");
      isReadModeSwitched = !isReadModeSwitched;
    }
  }

  /** Reads at the replaced leaders. Their clients seldom do, because they wait for a write. */
  void onLeader(SimNode elected) {
    for (SimNode node : simulation.nodes()) {
      if (firewallChance > 0 && node != elected && node.isLeader()) {
        simulation.events().schedule(0, () -> node.read(PROBE));
      }
    }
  }

  /** Rejects the connections between two nodes until the network heals. */
  void reject(SimNode node, SimNode leader) {
    simulation.network().part(node.id(), leader.id());
    reset(node, leader.id(), () -> simulation.isBlocked(node.id(), leader.id()));
  }

  private void reset(SimNode node, NodeId peer, BooleanSupplier isRefused) {
    node.unreachable(peer);
    reconnect(node, peer, isRefused, random.skewedUpTo(FIRST_RETRY_MICROS));
  }

  private void reconnect(SimNode node, NodeId peer, BooleanSupplier isRefused, long micros) {
    Runnable attempt =
        () -> {
          if (micros < MAX_RETRY_MICROS && isRefused.getAsBoolean()) {
            node.connectionRefused(peer);
            reconnect(node, peer, isRefused, Math.max(FIRST_RETRY_MICROS, 2 * micros));
          }
        };
    simulation.events().schedule(micros, attempt);
  }
}
