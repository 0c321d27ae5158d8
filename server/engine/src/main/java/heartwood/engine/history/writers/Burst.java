package heartwood.engine.history.writers;

import java.util.function.LongUnaryOperator;

/**
 * Finds the stretch in which one command of one writer most outnumbered all other writes. This is
 * Kadane's algorithm for the maximum subarray, with +1 for such a write and -1 for any other.
 * Confined to one thread.
 */
final class Burst {
  final int command;

  /** This command's writes in the best stretch so far. */
  final WriteSeries writes;

  /** The number of the writer's writes with this command, inside and outside the stretch. */
  long writeCount;

  /** This command's writes in the best stretch that ends with its last write. */
  private final WriteSeries current;

  private long lead;
  private long currentLead;
  private long lastPosition;

  Burst(int command, LongUnaryOperator stampOf) {
    this.command = command;
    writes = new WriteSeries(stampOf);
    current = new WriteSeries(stampOf);
  }

  /**
   * Counts one write with this command.
   *
   * @param position the number of earlier writes by all writers
   */
  void add(long revision, long position) {
    writeCount++;
    currentLead -= position - lastPosition - 1;
    lastPosition = position;
    if (currentLead <= 0) {
      current.clear();
      currentLead = 0;
    }
    current.add(revision, position);
    if (++currentLead > lead) {
      lead = currentLead;
      writes.clear();
      writes.addAll(current);
    }
  }
}
