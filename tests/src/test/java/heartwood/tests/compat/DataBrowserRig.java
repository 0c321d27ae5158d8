package heartwood.tests.compat;

import heartwood.engine.version.ClusterVersion;
import heartwood.tests.cluster.LocalCluster;

/** A cluster of three nodes, and a browser for its data. Confined to one thread. */
final class DataBrowserRig implements AutoCloseable {
  final Browser browser = Browser.open("about:blank");
  final DataPage page = new DataPage(browser);

  private LocalCluster cluster = startCluster(ClusterVersion.LATEST);

  LocalCluster cluster() {
    return cluster;
  }

  void replaceCluster(int version) {
    cluster.close();
    cluster = startCluster(version);
  }

  private static LocalCluster startCluster(int version) {
    LocalCluster started = LocalCluster.withAdminPorts(3, "--cluster-version-max", "" + version);
    started.awaitVersion(version);
    return started;
  }

  @Override
  public void close() {
    try {
      browser.close();
    } finally {
      cluster.close();
    }
  }
}
