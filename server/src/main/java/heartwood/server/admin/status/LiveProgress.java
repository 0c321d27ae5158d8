package heartwood.server.admin.status;

import heartwood.server.cluster.health.NodeProgress;
import heartwood.server.cluster.health.Problem;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.threads.NodeThreads;
import heartwood.storage.version.VersionedStore;
import java.util.function.BooleanSupplier;

/** Shows a node's threads and store to the watchdog. Thread-safe. */
public record LiveProgress(NodeThreads threads, ReplicatedKeyspace state, BooleanSupplier isInDoubt)
    implements NodeProgress {
  @Override
  public long appliedIndex() {
    return state.store().applied().index();
  }

  @Override
  public void onApplyThread(Runnable task) {
    threads.applying().execute(task);
  }

  @Override
  public long applyCpuNanos() {
    return threads.apply().cpuNanos();
  }

  @Override
  public long checkpointProgress() {
    return state.store().checkpointProgress();
  }

  @Override
  public boolean isThrottled() {
    VersionedStore store = state.store();
    return store.isFull() || store.writeDelayNanos() > 0;
  }

  @Override
  public boolean hasUnreadableFiles() {
    return isInDoubt.getAsBoolean();
  }

  @Override
  public Problem loopProblem() {
    if (threads.log().hasStandIn()) {
      return Problem.JOURNAL;
    }
    return threads.apply().hasStandIn() ? Problem.APPLY : Problem.LOOP;
  }
}
