package heartwood.tools.importing;

import heartwood.tools.client.RetryingClient;
import heartwood.tools.console.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Copies a server with SCAN and DUMP, where it forbids PSYNC. This sees no consistent state, so the
 * writers must be stopped. Stateless.
 */
final class ScanCopy {
  /** The origin of its marks. Their part is 1 when a server is done. */
  static final String ORIGIN = "scan";

  private ScanCopy() {}

  /** Returns a summary of what it has imported. */
  static String run(
      RetryingClient server,
      int shard,
      BatchWriter writer,
      Unsupported unsupported,
      Settings settings) {
    // A page is repeated as a whole after a crash, so no records count as done.
    Mark start = writer.mark(shard);
    writer.setMark(shard, Mark.startOf(ORIGIN, start.part()).at(start.offset(), start.database()));
    RdbLoad load = new RdbLoad(writer, shard, unsupported, 0);
    if (start.part() == 0) {
      Libraries.of(server).forEach(load::function);
      if (start.offset() == 0 && start.database() == 0) {
        RemoteIndexes.read(server, load, settings);
      }
      copyKeys(server, shard, writer, load, settings);
    }
    writer.setMark(shard, Mark.startOf(ORIGIN, 1));
    writer.flush();
    return load.summary();
  }

  private static void copyKeys(
      RetryingClient server, int shard, BatchWriter writer, RdbLoad load, Settings settings) {
    RemoteValues values = new RemoteValues(server);
    Mark start = writer.mark(shard);
    Map<Integer, Long> counts = RemoteValues.keyCounts(server);
    counts.keySet().removeIf(database -> database < start.database());
    long total = counts.values().stream().mapToLong(Long::longValue).sum();
    try (Progress progress = Progress.beginKeys("importing", total)) {
      for (int database : counts.keySet()) {
        long cursor = database == start.database() ? start.offset() : 0;
        do {
          writer.setMark(shard, start.at(cursor, database));
          List<byte[]> keys = new ArrayList<>();
          cursor = RemoteValues.scan(server, database, cursor, keys);
          values.read(database, keys, load);
          progress.add(keys.size());
        } while (cursor != 0);
      }
    }
    values.warnOfUnknownRecords(settings);
  }
}
