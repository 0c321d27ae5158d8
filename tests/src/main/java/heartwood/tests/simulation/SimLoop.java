package heartwood.tests.simulation;

import heartwood.server.net.connection.LoopContext;
import heartwood.server.net.connection.MemorySocket;
import heartwood.server.threads.Loop;
import heartwood.server.threads.Relay;
import heartwood.simulation.EventQueue;
import heartwood.simulation.SimNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** An event loop that serves connections, on its node's clock. Confined to the simulation. */
final class SimLoop implements Loop {
  private static final long TURN_MICROS = 300;

  private final int number;
  private final Executor tasks;
  private final SimNode node;
  private final EventQueue events;
  private final Relay<LoopContext> context = new Relay<>();

  /** The events of the sockets during a pause. */
  private final NavigableMap<SimConnection, List<Runnable>> backlog =
      new TreeMap<>(Comparator.comparingLong(SimConnection::id));

  SimLoop(int number, Executor tasks, SimNode node, EventQueue events) {
    this.number = number;
    this.tasks = tasks;
    this.node = node;
    this.events = events;
  }

  void attach(LoopContext itsContext) {
    context.connect(itsContext);
  }

  /** Its position among the loops of its process. */
  int number() {
    return number;
  }

  LoopContext context() {
    return context.get();
  }

  @Override
  public void execute(Runnable task) {
    tasks.execute(task);
  }

  @Override
  public void schedule(Runnable task, long delayNanos) {
    events.schedule(1 + delayNanos / 1000, () -> afterBacklog(task));
  }

  @Override
  public long nowNanos() {
    return node.monotonicNanos();
  }

  @Override
  public boolean isStopping() {
    return false; // A simulated process only dies, and its tasks are then dropped.
  }

  /** Runs an event of a connection's socket. */
  void onSocketEvent(SimConnection connection, Runnable event) {
    if (!node.isPaused() && backlog.isEmpty()) {
      execute(
          () -> {
            if (backlog.containsKey(connection)) {
              connection.socket().withoutReading(event); // A pause has begun meanwhile.
            } else {
              event.run();
            }
          });
      return;
    }
    if (backlog.isEmpty()) {
      execute(this::readBacklog);
    }
    backlog.computeIfAbsent(connection, absent -> new ArrayList<>()).add(event);
  }

  /** After a pause, each connection gets a batch of its own, as if it had its own event loop. */
  private void readBacklog() {
    List<Map.Entry<SimConnection, List<Runnable>>> turn = new ArrayList<>();
    turn.add(backlog.pollFirstEntry());
    // A connection whose client has left takes no turn, so that the others do not wait for it.
    while (!backlog.isEmpty() && backlog.firstKey().isGone()) {
      turn.add(backlog.pollFirstEntry());
    }
    if (!backlog.isEmpty()) {
      events.schedule(TURN_MICROS, () -> execute(this::readBacklog));
    }
    for (Map.Entry<SimConnection, List<Runnable>> each : turn) {
      MemorySocket socket = each.getKey().socket();
      each.getValue().forEach(socket::withoutReading);
      socket.read();
    }
  }

  /** A real loop reads all its sockets in the first turn after a pause, and then runs timers. */
  private void afterBacklog(Runnable timer) {
    execute(
        () -> {
          if (backlog.isEmpty()) {
            timer.run();
          } else {
            events.schedule(TURN_MICROS, () -> afterBacklog(timer));
          }
        });
  }
}
