package heartwood.simulation;

import heartwood.raft.message.SnapshotId;
import java.util.List;

/**
 * The time by which a cluster must have recovered after the faults have ended. Confined to the
 * simulation.
 *
 * <p>A seed may limit snapshots to 100 bytes a tick for all receivers together, so no fixed time is
 * enough. Each node adds the time for the largest snapshot that it pulls. It does so only once, so
 * a node that pulls again and again still misses the deadline.
 */
final class LivenessDeadline {
  private static final long BASE_MICROS = 30_000_000;

  /** A little more than a byte takes at the lowest rate, with the slowest clock. */
  private static final long SNAPSHOT_BYTE_MICROS = 150;

  private final EventQueue events;
  private final List<SimNode> nodes;
  private final long startMicros;

  /** The size of the largest snapshot that each node has pulled since the start. */
  private final long[] snapshotBytes;

  LivenessDeadline(EventQueue events, List<SimNode> nodes) {
    this.events = events;
    this.nodes = nodes;
    this.startMicros = events.nowMicros();
    this.snapshotBytes = new long[nodes.size()];
  }

  /** Whether time is left. Call it after each step, so that it sees every snapshot. */
  boolean isAhead() {
    long deadlineMicros = startMicros + BASE_MICROS;
    for (int i = 0; i < snapshotBytes.length; i++) {
      SnapshotId pulled = nodes.get(i).server().receiving();
      if (pulled != null) {
        snapshotBytes[i] = Math.max(snapshotBytes[i], pulled.byteCount());
      }
      deadlineMicros += SNAPSHOT_BYTE_MICROS * snapshotBytes[i];
    }
    return events.nowMicros() < deadlineMicros;
  }
}
