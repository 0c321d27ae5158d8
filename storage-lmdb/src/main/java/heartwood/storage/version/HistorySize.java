package heartwood.storage.version;

import heartwood.storage.Past;
import heartwood.storage.TablesView;
import heartwood.storage.history.ChangeList;
import heartwood.storage.history.StampList;

/**
 * What a node's old versions, changes and stamps take in its tables. Nodes differ, so no logged
 * command may depend on it. Immutable.
 *
 * @param storedBytes the pages that they take now
 * @param keptBytes about how much of that will stay when checkpoints have caught up with the
 *     horizon. A run counts in full until the horizon has passed all of it
 * @param pendingBytes the {@linkplain Past#writtenBytes written bytes} that are not in the tables
 *     yet
 */
public record HistorySize(long storedBytes, long keptBytes, long pendingBytes) {
  static HistorySize of(
      Layers layers, ChangeList changes, StampList stamps, Past past, long writtenBytes) {
    TablesView view = layers.reader();
    long last = layers.tablesRevision();
    StampList.Stamp first = stamps.ofRevision(view, 0, last);
    StampList.Stamp end = stamps.ofRevision(view, last, last);
    long fromBytes = first == null ? 0 : first.writtenBytes();
    long toBytes = end == null ? 0 : end.writtenBytes();
    // The lists lose their beginning two checkpoints after the horizon has passed it.
    long listBytes = changes.byteCount(view) + stamps.byteCount(view);
    double keptShare =
        (double) (toBytes - past.writtenBytes(past.horizon())) / Math.max(1, toBytes - fromBytes);
    long keptListBytes = (long) (listBytes * Math.max(0, Math.min(1, keptShare)));
    return new HistorySize(
        layers.runs().bytesAfter(0) + listBytes,
        layers.runs().bytesAfter(past.horizon()) + keptListBytes,
        writtenBytes - toBytes);
  }
}
