package heartwood.simulation;

import heartwood.raft.log.LogException;
import heartwood.raft.message.Configuration;
import java.util.List;

/**
 * What runs on a simulated cluster: the servers above Raft, their clients, and the check of the
 * clients' answers. Confined to the simulation.
 */
public interface Workload {
  /** Creates the workload of a run. Stateless. */
  interface Mode {
    /** The name on the command line, for the command that replays a run. */
    String word();

    /** Creates the workload of a new run. It may use the seed's random values. */
    Workload workload(Simulation simulation, SimRandom random);

    /** Whether this failure was caused by a bad disk, after which the process may start again. */
    default boolean isDiskFailure(Throwable failure) {
      return failure instanceof LogException;
    }
  }

  /** A client. */
  interface User {
    void begin();

    /** Sends no more requests. */
    void end();

    /** The number of acknowledged writes since the client started. */
    long writes();

    /** The number of answered reads since the client started. */
    long reads();
  }

  /** Creates the server of a node. Its state starts with this configuration. */
  SimServer server(SimNode node, Configuration configuration);

  /** Creates an ordinary client. */
  User any();

  /**
   * Creates a patient client that writes and reads. If its requests fail, the cluster does not
   * work.
   */
  User probe();

  /** The highest index that any node has applied. */
  long lastIndex();

  /**
   * Whether a reply has promised something that has not reached its receiver yet. The run waits for
   * it, and {@link #judge} fails if it never arrives.
   */
  default boolean owesDelivery() {
    return false;
  }

  /** Checks the answers of all clients, at the end. */
  void judge(List<SimNode> nodes);

  long acknowledgedWrites();

  long completedReads();
}
