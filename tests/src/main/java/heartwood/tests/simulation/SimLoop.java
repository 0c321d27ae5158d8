package heartwood.tests.simulation;

import heartwood.server.threads.Loop;
import heartwood.simulation.EventQueue;
import heartwood.simulation.SimNode;
import java.util.concurrent.Executor;

/**
 * The event loop of a process's clients, on the node's clock. Confined to the simulation.
 *
 * @param timers runs a task that is due, once the loop has read its sockets
 */
record SimLoop(Executor tasks, Executor timers, SimNode node, EventQueue events) implements Loop {
  @Override
  public void execute(Runnable task) {
    tasks.execute(task);
  }

  @Override
  public void schedule(Runnable task, long delayNanos) {
    events.schedule(1 + delayNanos / 1000, () -> timers.execute(task));
  }

  @Override
  public long nowNanos() {
    return node.monotonicNanos();
  }

  @Override
  public boolean isStopping() {
    return false; // A simulated process only dies, and its tasks are then dropped.
  }
}
