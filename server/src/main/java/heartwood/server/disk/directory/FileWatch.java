package heartwood.server.disk.directory;

import heartwood.raft.log.LogException;
import heartwood.storage.DiskFault;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the log's failures in the background, and looks after the files that a repair has put
 * aside. It deletes the copy of a damaged log once that is repaired. If no leader can supply a
 * snapshot and the state that was put aside is sound, it stops the node, so that the next start
 * uses that state. Confined to one thread.
 */
public final class FileWatch {
  private static final Logger logger = LoggerFactory.getLogger(FileWatch.class);

  /**
   * How long to wait for a leader, because its snapshot is safer than a state that has failed once.
   */
  private static final long LEADER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final NodeData data;
  private final BooleanSupplier hasLeader;
  private final BooleanSupplier needsSpace;
  private final Consumer<Throwable> onFailure;

  private boolean wasInDoubt;
  private boolean mayHaveLogAside = true;
  private boolean mayHaveStateAside;
  private boolean mayHaveOldFiles = true;
  private long waitingSinceNanos = System.nanoTime();

  /**
   * @param onFailure stops the node, which its supervisor then starts again
   */
  public FileWatch(
      NodeData data,
      BooleanSupplier hasLeader,
      BooleanSupplier needsSpace,
      Consumer<Throwable> onFailure) {
    this.data = data;
    this.hasLeader = hasLeader;
    this.needsSpace = needsSpace;
    this.onFailure = onFailure;
    mayHaveStateAside = data.store().applied().isLost();
  }

  /** Called regularly. Blocks on the disk. */
  public void step() {
    checkLog();
    mayHaveOldFiles =
        mayHaveOldFiles && SalvageAdvice.updateWarning(data.directory(), data.warnings());
    if (mayHaveLogAside
        && (data.log().suspectTerm() == 0
            || (needsSpace.getAsBoolean() && hasLeader.getAsBoolean()))) {
      LogCopy.discard(NodeFile.LOG.in(data.directory()));
      mayHaveLogAside = false;
    }
    if (hasLeader.getAsBoolean()) {
      waitingSinceNanos = System.nanoTime();
    } else if (mayHaveStateAside && System.nanoTime() - waitingSinceNanos >= LEADER_WAIT_NANOS) {
      checkStateAside();
      waitingSinceNanos = System.nanoTime();
    }
  }

  private void checkLog() {
    Throwable doubt = data.log().doubt();
    if (doubt != null && !wasInDoubt) {
      logger.warn(
          "log files cannot be checked, writes wait reason=\"{}\"", FileFault.describe(doubt));
    } else if (doubt == null && wasInDoubt) {
      logger.info("log files can be checked again dir={}", data.directory());
    }
    wasInDoubt = doubt != null;
    try {
      data.log().requireHealthy();
    } catch (LogException failure) { // An idle node would look healthy until its next write.
      onFailure.accept(failure);
    }
  }

  private void checkStateAside() {
    mayHaveStateAside = false;
    try {
      if (data.files().hasSoundStateAside(data.log().baseIndex())) {
        onFailure.accept(
            new StorageException(
                "no leader can supply a snapshot, and the state that was put aside is sound: the next start uses it"));
      }
    } catch (RuntimeException e) {
      mayHaveStateAside = DiskFault.mayPass(e) || !(e instanceof StorageException.Corrupt);
      logger.warn(
          "state that was put aside is still unusable reason=\"{}\"", FileFault.describe(e));
    }
  }
}
