package heartwood.tests.chaos;

import heartwood.tests.cluster.LocalCluster;
import java.util.List;
import java.util.Random;

/** A client that runs on its own thread until it is stopped. Any thread may stop it. */
abstract class LoadClient implements Runnable {
  /** Creates further clients for a run. */
  interface Source {
    List<LoadClient> create(LocalCluster cluster, Workload workload, Recorder recorder);
  }

  protected final int number;
  protected final Workload workload;
  protected final Recorder recorder;
  protected final Random random;
  protected volatile boolean isStopped;

  /**
   * When it last sent a command whose success shows that the cluster serves it; -1 if there was
   * none.
   */
  volatile long lastSuccessNanos = -1;

  LoadClient(int number, Workload workload, Recorder recorder, long seed) {
    this.number = number;
    this.workload = workload;
    this.recorder = recorder;
    this.random = new Random(seed + number);
  }

  final void stop() {
    isStopped = true;
  }
}
