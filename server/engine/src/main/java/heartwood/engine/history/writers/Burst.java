package heartwood.engine.history.writers;

import java.util.function.LongUnaryOperator;

/**
 * Finds the stretch in which one command of one writer most outnumbered all other writes. This is
 * Kadane's algorithm for the maximum subarray, with +1 for such a write and -1 for any other.
 * Confined to one thread.
 */
final class Burst {
  final int command;

  /** The best stretch so far. */
  final Run run;

  /** All writes of the writer with this command. */
  long writeCount;

  /** The best stretch that ends with the last write. */
  private final Run current;

  private long lead;
  private long currentLead;
  private long lastPosition;

  Burst(int command, LongUnaryOperator stampOf) {
    this.command = command;
    run = new Run(stampOf);
    current = new Run(stampOf);
  }

  /**
   * @param position that of the write among all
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
      run.clear();
      run.addAll(current);
    }
  }
}
