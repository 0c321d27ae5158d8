package heartwood.server.disk.recovery;

import heartwood.engine.keyspace.DeadRows;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.SalvageAdvice;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.storage.DiskAccount;
import heartwood.storage.snapshot.StateRemains;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** Decides whether the new files of a salvage fit beside the old ones. Stateless. */
public final class SalvageSpace {
  /** The option that salvages without history. It ends the advised command. */
  static final String DROP_HISTORY = "--drop-history";

  static final String MORE_SPACE = "Free space, or copy the folder to a larger disk.";

  /** For the new log, and for the pages that a repair rewrites. */
  private static final long MIN_SPARE_BYTES = 16L << 20;

  private SalvageSpace() {}

  /**
   * Keeps the rows of deleted values out of a copy without history, and checks the space for the
   * rest. The files of an interrupted run must be deleted by now.
   *
   * @throws UnusableDirectoryException if space is short. If history is the cause, it ends with a
   *     command
   */
  static void require(SalvageSource source, Path directory, Recovery.Options options) {
    StateRemains state = source.state();
    long spareBytes = DiskAccount.spareBytes(directory);
    long marginBytes = DiskAccount.marginBytes(directory);
    long otherBytes = source.replayedBytes() * 5 / 4 + Math.max(0, MIN_SPARE_BYTES - marginBytes);
    if (state != null && (!state.keepsHistory() || spareBytes < otherBytes + bytesOf(state))) {
      state.markGarbage(new DeadRows(state::forEachCurrent)::includes);
    }
    long neededBytes = otherBytes + (state == null ? 0 : bytesOf(state));
    // A salvage without history is the last way to free space, so it may use most of the margin,
    // which is meant for the log of a running node.
    long lentBytes = state == null ? 0 : Math.max(0, marginBytes - MIN_SPARE_BYTES);
    boolean dropsHistory = state != null && !state.keepsHistory();
    String shortage = DiskAccount.refusal(directory, neededBytes - (dropsHistory ? lentBytes : 0));
    if (shortage == null) {
      return;
    }
    long historyBytes = state == null ? 0 : withBranches(state.historyBytes());
    shortage += " History takes " + (historyBytes >> 20) + " MB of that. ";
    long missingBytes = neededBytes - historyBytes - spareBytes - lentBytes;
    if (missingBytes > 0) {
      throw new UnusableDirectoryException(
          "%s%s Without history, %d MB more would do."
              .formatted(shortage, MORE_SPACE, (missingBytes >> 20) + 1));
    }
    throw new UnusableDirectoryException(
        shortage
            + "Free space, or go on without history. "
            + SalvageAdvice.of(directory)
            + options.skippedIndexes().stream()
                .map(index -> " --skip-entry " + index)
                .collect(Collectors.joining())
            + (options.resetsTime() ? " --reset-time " : " ")
            + DROP_HISTORY);
  }

  /** Tells the operator of a stopped node how to free the space of its history. */
  public static String advice(ServerConfig config) throws IOException {
    Path directory = NodeData.directoryOf(config);
    long historyBytes = 0;
    try (SalvageSource old =
        NodeFile.STATE.isIn(directory) ? new SalvageSource(config, step -> {}) : null) {
      StateRemains state = old == null ? null : old.state();
      if (state != null) {
        state.markGarbage(new DeadRows(state::forEachCurrent)::includes);
        historyBytes = withBranches(state.historyBytes());
      }
    }
    return historyBytes >> 20 == 0
        ? MORE_SPACE
        : "History takes %d MB of the old data. Free space, or drop that history, delete the old files that this leaves, and start again. %s %s"
            .formatted(historyBytes >> 20, SalvageAdvice.of(directory), DROP_HISTORY);
  }

  private static long bytesOf(StateRemains state) {
    return withBranches(state.bytes());
  }

  private static long withBranches(long leafBytes) {
    return leafBytes + leafBytes / 16;
  }
}
