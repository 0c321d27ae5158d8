package heartwood.simulation;

import heartwood.raft.message.Configuration;
import java.util.ArrayList;
import java.util.List;

/**
 * Clients of a few registers and a counter, the smallest state that shows whether consensus works.
 * Confined to the simulation.
 */
public final class RegisterWorkload implements Workload {
  /** Raft with a few registers, for many fast runs. */
  public static final Mode MODE =
      new Mode() {
        @Override
        public String word() {
          return "core";
        }

        @Override
        public Workload workload(Simulation simulation, SimRandom random) {
          return new RegisterWorkload(simulation);
        }
      };

  private final Simulation simulation;
  private final RegisterHistory history = new RegisterHistory();
  private final List<RegisterServer> servers = new ArrayList<>();

  RegisterWorkload(Simulation simulation) {
    this.simulation = simulation;
  }

  RegisterHistory history() {
    return history;
  }

  RegisterServer server(SimNode node) {
    return servers.get(node.id().number() - 1);
  }

  @Override
  public SimServer server(SimNode node, Configuration configuration) {
    RegisterServer server = new RegisterServer(node, configuration, history, simulation);
    servers.add(server);
    return server;
  }

  @Override
  public User any() {
    return RegisterClient.any(simulation, this);
  }

  @Override
  public User probe() {
    return RegisterClient.probe(simulation, this);
  }

  @Override
  public long lastIndex() {
    return history.lastIndex();
  }

  /** Nothing is left to check: because the order is known, each answer was checked at once. */
  @Override
  public void judge(List<SimNode> nodes) {}

  @Override
  public long acknowledgedWrites() {
    return history.acknowledgedWrites();
  }

  @Override
  public long completedReads() {
    return history.completedReads();
  }
}
