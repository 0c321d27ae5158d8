package heartwood.raft.node;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs work on snapshot files on the snapshot thread. After a failure the caller tries again. The
 * node stops only if the failure concerns the whole process, such as lack of memory. Confined to
 * the raft loop.
 */
final class SnapshotWork {
  private static final Logger logger = LoggerFactory.getLogger(SnapshotWork.class);

  private final RaftNode node;
  private final NodeExecutors executors;
  private String lastLoggedFailure = "";

  SnapshotWork(RaftNode node, NodeExecutors executors) {
    this.node = node;
    this.executors = executors;
  }

  /**
   * @param onFailure runs on the loop
   */
  void run(Runnable task, Runnable onFailure) {
    executors
        .snapshot()
        .execute(
            () -> {
              try {
                task.run();
              } catch (RuntimeException failure) {
                onLoop(() -> logOnce(failure));
                onLoop(onFailure);
              } catch (VirtualMachineError | AssertionError failure) {
                onLoop(() -> node.fail(failure));
              }
            });
  }

  void onLoop(Runnable task) {
    executors.loop().execute(task);
  }

  /** Logs a repeated failure only once, until an operation succeeds. */
  private void logOnce(RuntimeException failure) {
    if (!failure.toString().equals(lastLoggedFailure)) {
      lastLoggedFailure = failure.toString();
      logger.warn("access to snapshot files failed, will retry", failure);
    }
  }

  void onSuccess() {
    lastLoggedFailure = "";
  }
}
