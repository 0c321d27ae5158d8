package heartwood.engine.command.data.history;

import heartwood.engine.command.ReplyParts;
import heartwood.engine.command.Timeline;
import heartwood.engine.history.DiskLimit;
import heartwood.engine.history.Pins;
import heartwood.engine.history.SpaceUse;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.history.rewind.ValueRestorer.Outcome;
import heartwood.engine.keyspace.GarbageSize;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RowSize;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.resp.ReplySink;
import heartwood.storage.Cursor;
import heartwood.storage.Past;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The option SPACE of a dry run: estimates what the undo adds to the state, and says if that does
 * not fit. An undo frees nothing, because the values that it replaces stay in the history. Confined
 * to the thread of its keyspace, valid within one revision.
 */
final class RewindSpace {
  /** The size of a value with more rows than this is extrapolated from its first rows. */
  private static final int SAMPLE_ROWS = 256;

  /**
   * The bytes that a key takes besides its name and payload: its row header and its history record.
   */
  private static final int KEY_BYTES = 32;

  /**
   * The bytes of LMDB pages for each byte of small rows, which leave about a third of a page empty.
   */
  private static final double PAGE_EXPANSION = 1.5;

  /**
   * The warning advises a max-data-bytes of this multiple of the size after the undo. The margin
   * keeps the quota from dropping history.
   */
  private static final double ADVISED_EXPANSION = 1.3;

  private static final long MB = 1 << 20;

  private final Keyspace keyspace;
  private final long revision;
  private final SpaceUse use;

  /**
   * @param revision the oldest revision that the undo reads
   */
  RewindSpace(Keyspace keyspace, long revision, SpaceUse use) {
    this.keyspace = keyspace;
    this.revision = revision;
    this.use = use;
  }

  /**
   * Replies with the bytes that this page and the earlier pages add, and with a warning or null.
   */
  void reply(long earlierBytes, List<RewindJob.KeyResult> results, ReplySink reply) {
    Keyspace then = keyspace.at(revision, 0);
    long bytes = earlierBytes;
    for (RewindJob.KeyResult each : results) {
      Outcome outcome = each.result().outcome();
      if (each.isInPlace() && outcome.isWrite()) {
        bytes +=
            pageBytes(each.key().length, KEY_BYTES + keyspace.find(each.key()).payloadLength());
      } else if (outcome == Outcome.RESTORED || outcome == Outcome.MERGED) {
        if (each.sources().isEmpty()) {
          // The undo of one writer can restore a value that others wrote after the moment.
          bytes += bytesOf(each.key(), then.find(each.key()).exists() ? then : keyspace);
        }
        for (long source : each.sources()) {
          bytes += bytesOf(each.key(), keyspace.at(source, 0));
        }
      }
    }
    String warning = bytes == 0 ? null : warning(bytes);
    reply.array(2);
    reply.integer(bytes);
    ReplyParts.textOrNull(reply, warning);
  }

  private static long bytesOf(byte[] key, Keyspace view) {
    KeyEntry entry = view.find(key);
    long bytes = pageBytes(key.length, KEY_BYTES + entry.payloadLength());
    if (entry.expiry() != KeyEntry.NO_EXPIRY) {
      bytes += pageBytes(key.length, 2 * Long.BYTES);
    }
    return bytes + (entry.hasElementRows() ? elementBytes(entry, view) : 0);
  }

  private static long elementBytes(KeyEntry entry, Keyspace view) {
    KeyType type = entry.requireType();
    byte[] from = KeyLayout.objectPosition(entry.objectId());
    long bytes = 0;
    double weight = 0;
    try (Cursor rows = entry.linkedRows(view.reads()).scan(from, KeyLayout.after(from))) {
      for (int count = 0; rows.next(); count++) {
        if (count == SAMPLE_ROWS) {
          return (long) (bytes * Math.max(1, type.rowsOf(entry.size()) / Math.max(1, weight)));
        }
        bytes += pageBytes(rows.key().remaining(), rows.value().remaining());
        weight += type.weightOf(rows.value());
      }
    }
    return bytes;
  }

  private static long pageBytes(int keyBytes, int valueBytes) {
    long bytes = RowSize.storedBytes(keyBytes, valueBytes);
    return bytes < RowSize.PAGE_BYTES ? (long) (bytes * PAGE_EXPANSION) : bytes;
  }

  private @Nullable String warning(long neededBytes) {
    long setBytes = SharedLimit.MAX_DATA_BYTES.read(keyspace.reads());
    long quotaBytes = setBytes > 0 ? setBytes : Long.MAX_VALUE;
    if (use.usedBytes() + neededBytes <= Math.min(quotaBytes, use.diskBytes())) {
      return null;
    }
    long keptBytes = use.usedBytes() - olderHistoryBytes(neededBytes);
    if (keptBytes + neededBytes > use.diskBytes()) {
      return shortage(neededBytes, "the leader's disk", use.diskBytes() - keptBytes)
          + " Enlarge the disks first, or undo fewer keys."
          + " A full disk can drop the history that the undo reads.";
    }
    if (!Timeline.letsQuotaCut(keyspace, HistorySettings.read(keyspace.reads()))) {
      keptBytes = use.usedBytes();
    }
    if (keptBytes + neededBytes <= quotaBytes) {
      return null;
    }
    return shortage(neededBytes, "max-data-bytes", quotaBytes - keptBytes)
        + " Raise it first: CONFIG SET max-data-bytes "
        + megabytes((long) (ADVISED_EXPANSION * (use.usedBytes() + neededBytes)))
        + "mb";
  }

  /**
   * Estimates the bytes of history from before the undo's moment, which can be dropped to free
   * space.
   */
  private long olderHistoryBytes(long neededBytes) {
    boolean isPinned =
        Pins.all(keyspace.reads(), keyspace.context().stampMillis()).stream()
            .anyMatch(pin -> pin.revision() < revision && !pin.isOfRestore());
    if (isPinned || DiskLimit.read(keyspace.reads()).isForbidden()) {
      return 0;
    }
    Past past = keyspace.history().past();
    long writtenBytes =
        past.writtenBytes(keyspace.history().lastRevision()) - past.writtenBytes(revision);
    long deletedBytes = Math.max(neededBytes, GarbageSize.bytesAfter(keyspace.reads(), revision));
    return Math.max(0, use.historyBytes() - writtenBytes - deletedBytes);
  }

  private static String shortage(long neededBytes, String limit, long freeBytes) {
    return String.format(
        Locale.ROOT,
        "The undo will not fit. It needs about %,d MB, and %s leaves %,d MB.",
        megabytes(neededBytes),
        limit,
        Math.max(0, freeBytes) / MB);
  }

  private static long megabytes(long bytes) {
    return (bytes + MB - 1) / MB;
  }
}
