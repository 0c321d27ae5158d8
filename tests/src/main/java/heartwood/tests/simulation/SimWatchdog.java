package heartwood.tests.simulation;

import heartwood.server.cluster.health.NodeProgress;
import heartwood.server.cluster.health.Problem;
import heartwood.server.cluster.health.Vitals;
import heartwood.server.cluster.health.Watchdog;
import heartwood.simulation.EventQueue;
import heartwood.simulation.SimNode;
import java.util.List;

/** The server's watchdog on a simulated node that does not crash. Confined to the simulation. */
final class SimWatchdog implements NodeProgress {
  private static final int TICK_MILLIS = 10;
  private static final int SAMPLE_TICKS = 10;
  private static final int GOSSIP_TICKS = 100;
  private static final int GOSSIP_DELAY_MICROS = 1000;

  final SimNode node;
  final KeyspaceProcess process;
  final Watchdog watchdog;

  private final EventQueue events;
  private final List<SimWatchdog> all;
  private long ticks;
  private long busyUntilMicros;

  SimWatchdog(SimNode node, KeyspaceProcess process, EventQueue events, List<SimWatchdog> all) {
    this.node = node;
    this.process = process;
    this.events = events;
    this.all = all;
    watchdog =
        new Watchdog(
            process.raft(), this, node::monotonicNanos, TICK_MILLIS, SAMPLE_TICKS, this::gossip);
    onLoop(0, this::tick);
  }

  /** Occupies the apply thread with work, so that committed entries pile up in the log. */
  void keepBusyFor(long micros) {
    busyUntilMicros = events.nowMicros() + micros;
    process.threads().apply().holdWhile(waitedMicros -> events.nowMicros() < busyUntilMicros);
  }

  private void tick() {
    watchdog.tick(1);
    if (ticks++ % GOSSIP_TICKS == 0) {
      gossip();
    }
    onLoop(1000L * TICK_MILLIS, this::tick);
  }

  private void gossip() {
    Vitals vitals = watchdog.vitals();
    for (SimWatchdog peer : all) {
      if (peer != this) {
        peer.onLoop(GOSSIP_DELAY_MICROS, () -> peer.watchdog.heard(node.id(), vitals));
      }
    }
  }

  private void onLoop(long delayMicros, Runnable task) {
    events.schedule(delayMicros, () -> process.threads().loop().execute(task));
  }

  @Override
  public long appliedIndex() {
    return process.state().appliedIndex();
  }

  @Override
  public void onApplyThread(Runnable task) {
    process.threads().apply().execute(task);
  }

  /** Simulated work takes no CPU time, except in {@link #keepBusyFor}. */
  @Override
  public long applyCpuNanos() {
    return 1000 * Math.min(events.nowMicros(), busyUntilMicros);
  }

  @Override
  public long checkpointProgress() {
    return process.state().store().checkpointProgress();
  }

  /** A simulated overlay never fills up, so it counts as full during each checkpoint. */
  @Override
  public boolean isThrottled() {
    return process.state().store().isCheckpointPending();
  }

  @Override
  public Problem loopProblem() {
    return Problem.LOOP;
  }
}
