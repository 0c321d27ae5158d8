package heartwood.server.report;

import heartwood.raft.node.SnapshotObstacle;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The repairs that this process has begun. Each is a line in the log, an event, a count for the
 * metrics, and a warning. Thread-safe.
 */
public final class Repairs {
  private static final Logger logger = LoggerFactory.getLogger(Repairs.class);

  private final String node;
  private final String disk;
  private final Set<String> running = new HashSet<>();
  private Consumer<String> events = text -> {};
  private long count;
  private volatile @Nullable SnapshotObstacle obstacle;

  /**
   * @param disk names the data directory and its device
   */
  public Repairs(String node, String disk) {
    this.node = node;
    this.disk = disk;
  }

  public synchronized void onEvent(Consumer<String> listener) {
    events = listener;
  }

  /**
   * Notes whether a part is damaged now. A change begins or ends a repair.
   *
   * @param part for example "state"
   */
  public synchronized void observe(String part, boolean isDamaged) {
    if (isDamaged && running.add(part)) {
      count++;
      logger.warn("repair started node={} part=\"{}\" disk=\"{}\"", node, part, disk);
      events.accept(node + " is repairing its " + part + " in " + disk);
    } else if (!isDamaged && running.remove(part)) {
      logger.info("repair finished node={} part=\"{}\"", node, part);
      events.accept(node + " has repaired its " + part);
    }
  }

  /** Notes a file that the start has rewritten from its other copy. */
  public void noteRewritten(Path file) {
    String part = "file " + file.getFileName();
    observe(part, true);
    observe(part, false);
  }

  public synchronized long count() {
    return count;
  }

  public synchronized boolean isRunning() {
    return !running.isEmpty();
  }

  public String disk() {
    return disk;
  }

  public void setObstacle(@Nullable SnapshotObstacle present) {
    obstacle = present;
  }

  /** What keeps this node from sending or receiving a snapshot, or null. */
  public @Nullable SnapshotObstacle obstacle() {
    return obstacle;
  }
}
