package heartwood.tests.chaos;

import heartwood.tests.cluster.LocalCluster;
import java.util.List;

/** A client that runs on its own thread until it is stopped. Any thread may call these methods. */
interface LoadClient extends Runnable {
  /** Creates further clients for a run. */
  interface Source {
    List<LoadClient> create(LocalCluster cluster, Workload workload, Recorder recorder);
  }

  void stop();

  /**
   * When it last sent a command whose success shows that the cluster serves it; -1 if there was
   * none.
   */
  long lastSuccessNanos();
}
