package heartwood.tests.rig;

import heartwood.tests.cluster.LocalCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/** Tests that share one cluster. A subclass starts it before all of them. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class ClusterPerClass {
  @SuppressWarnings("NullAway.Init") // The subclass sets it, unless its tests are skipped.
  protected LocalCluster cluster;

  @AfterAll
  final void closeCluster() {
    if (cluster != null) {
      cluster.close();
    }
  }
}
