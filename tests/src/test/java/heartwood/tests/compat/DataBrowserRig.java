package heartwood.tests.compat;

import heartwood.tests.cluster.LocalCluster;

/**
 * A cluster of three nodes, and its data browser in a Chromium that the caller closes. Confined to
 * one thread.
 */
final class DataBrowserRig implements AutoCloseable {
  final Browser browser;
  final DataPage page;

  private LocalCluster cluster;

  DataBrowserRig(Browser browser) {
    this.browser = browser;
    page = new DataPage(browser);
    cluster = startCluster();
  }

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
    cluster.close();
  }
}
