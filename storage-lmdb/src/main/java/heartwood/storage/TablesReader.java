package heartwood.storage;

import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A read transaction: it sees the commit that was the last one when the reader was opened or
 * renewed.
 */
public interface TablesReader extends TablesView {
  /** Moves to the last commit. No cursor may be open. Buffers that it returned become invalid. */
  void renew();

  /** Hints that the rows under these keys will be read soon. Waits for none of them. */
  default void readAhead(Table table, List<byte[]> keys) {}

  /**
   * Reports the size of each single row before its checksum is computed, which reads all of it.
   *
   * @param listener may throw to end the lookup or the move; null ends the reports
   */
  default void reportChecksTo(@Nullable IntConsumer listener) {}

  /**
   * About how many pages the calling thread has read from a disk so far, including those that it
   * requested ahead. Always 0 where the system does not tell.
   */
  default long diskReads() {
    return 0;
  }

  /**
   * Whether hints pay, if these lookups have read so many pages from a disk. A hint for a page that
   * is in memory costs about a twentieth of the wait for one that is not.
   */
  static boolean isReadAheadWorthwhile(long lookups, long diskReads) {
    return diskReads * 20 >= lookups;
  }
}
