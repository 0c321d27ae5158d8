package heartwood.server.recovery;

import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.directory.FileOwner;
import heartwood.server.directory.NodeData;
import heartwood.server.directory.RecoveryMark;
import heartwood.server.directory.UnusableDirectoryException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * A recovery that was interrupted after it had written its log, and must be finished. Confined to
 * one thread.
 */
final class InterruptedRecovery implements Recovery {
  private final RecoveryFiles files;
  private final RecoveryMark mark;
  private final ServerConfig config;
  private final Options options;

  InterruptedRecovery(
      RecoveryFiles files, RecoveryMark mark, ServerConfig config, Options options) {
    if (!mark.line().endsWith(SkippedEntries.note(options.skippedIndexes()))) {
      throw new UnusableDirectoryException(
          "an earlier recovery is not finished. Finish it without --skip-entry and --reset-time, and then recover again. It did: "
              + mark.line());
    }
    this.files = files;
    this.mark = mark;
    this.config = config;
    this.options = options;
  }

  @Override
  public String begunAs() {
    return mark.clusterName();
  }

  @Override
  public List<String> plan(String newClusterId) {
    requireSameName(newClusterId);
    return List.of(
        String.format(
            "%s: an earlier run wrote the log of a new cluster, %s. It was interrupted, or the node's"
                + " configuration does not name that cluster yet.",
            files.directory(), mark.clusterName()),
        String.format("It did: %s.", mark.line()),
        "This run only does the steps that are left."
            + (options.resetsTime()
                ? " If log time is still ahead, it goes back, and all history and pins are dropped."
                : ""));
  }

  @Override
  public List<String> carryOut(String newClusterId) {
    requireSameName(newClusterId);
    try {
      if (!files.isNoted(mark)) {
        files.note(mark.line());
        FileOwner.keep(files.directory());
      }
    } catch (UncheckedIOException e) {
      throw NodeData.unusable(files.directory(), e);
    }
    return RecoveredLog.maybeApply(config, files, options);
  }

  private void requireSameName(String newClusterId) {
    if (!newClusterId.equals(mark.clusterName())) {
      if (files.cutShort(config.get(Directives.CLUSTER_ID))
          == null) { // The next run is a new recovery.
        throw new UnusableDirectoryException(
            "dir %s: this run has only finished an interrupted recovery, as cluster %s. To recover as %s, repeat this command."
                .formatted(files.directory(), mark.clusterName(), newClusterId));
      }
      throw new UnusableDirectoryException(
          String.format(
              "dir %s: an earlier recovery, as cluster %s, is not finished. Run heartwood recover"
                  + " with --new-cluster-id %s, and put cluster-id %s into the node's configuration,"
                  + " before you choose another name.",
              files.directory(), mark.clusterName(), mark.clusterName(), mark.clusterName()));
    }
  }
}
