package heartwood.tests.simulation;

import heartwood.simulation.SimClient;
import heartwood.simulation.Simulation;
import org.jspecify.annotations.Nullable;

/** A client that opens a new connection for each request. Confined to the simulation. */
abstract class VisitingClient extends SimClient implements SimPeer {
  final KeyspaceWorkload workload;
  private final long maxRestMicros;
  private @Nullable SimConnection connection;

  VisitingClient(Simulation simulation, KeyspaceWorkload workload, long maxRestMicros) {
    super(simulation);
    this.workload = workload;
    this.maxRestMicros = maxRestMicros;
  }

  /** Checks a reply of the current connection. */
  abstract void onReply(SimConnection from, String text);

  final SimConnection visit(KeyspaceProcess process) {
    connection = process.accept(workload.nextConnectionId(), this);
    return connection;
  }

  final boolean isConnected() {
    return connection != null;
  }

  @Override
  public final void reply(SimConnection from, String text) {
    later(
        () -> {
          if (from == connection) {
            onReply(from, text);
          }
        });
  }

  @Override
  public final void disconnected(SimConnection from) {
    later(() -> leave(from));
  }

  /** Delays what comes from the node. */
  void later(Runnable arrival) {
    events.schedule(random.between(20, 500), arrival);
  }

  final void leave(SimConnection from) {
    if (from == connection) {
      connection = null;
      from.close();
      next();
    }
  }

  final void next() {
    events.schedule(1 + random.skewedUpTo(maxRestMicros), this::ask);
  }
}
