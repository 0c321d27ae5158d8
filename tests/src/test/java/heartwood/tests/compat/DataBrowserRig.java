package heartwood.tests.compat;

import heartwood.tests.cluster.LocalCluster;

/** A cluster of three nodes, and a browser for its data. Confined to one thread. */
final class DataBrowserRig implements AutoCloseable {
  final Browser browser = Browser.open("about:blank");
  final DataPage page = new DataPage(browser);

  private LocalCluster cluster = startCluster();

  LocalCluster cluster() {
    return cluster;
  }

  void replaceCluster() {
    cluster.close();
    cluster = startCluster();
  }

  private static LocalCluster startCluster() {
    LocalCluster started = LocalCluster.withAdminPorts(3);
    started.awaitVersion();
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
