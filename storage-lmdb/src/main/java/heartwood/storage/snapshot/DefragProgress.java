package heartwood.storage.snapshot;

import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** How far one {@link StateDirectory#defragment} is, and a way to cancel it. Thread-safe. */
public final class DefragProgress {
  /** The approximate share of the copy in the whole work. The rest is the check of its rows. */
  private static final double COPY_SHARE = 0.7;

  private volatile long expectedBytes = 1;
  private volatile @Nullable Path copy;
  private volatile long checkedBytes;
  private volatile boolean isCancelled;

  void onCopyBegun(Path file, long bytes) {
    expectedBytes = Math.max(1, bytes);
    copy = file;
  }

  void onChecked(long bytes) {
    checkedBytes = bytes;
  }

  /** The approximate completed share, 0 to 1. Asks the disk for the size of the copy. */
  public double done() {
    Path file = copy;
    long copiedBytes = file == null ? 0 : file.toFile().length();
    return Math.min(
        1, (COPY_SHARE * copiedBytes + (1 - COPY_SHARE) * checkedBytes) / expectedBytes);
  }

  /** Makes the work end at its next step, with the former file still in use. */
  public void cancel() {
    isCancelled = true;
  }

  /**
   * @throws CancellationException after {@link #cancel}
   */
  public void requireNotCancelled() {
    if (isCancelled) {
      throw new CancellationException("the defragmentation was cancelled");
    }
  }
}
