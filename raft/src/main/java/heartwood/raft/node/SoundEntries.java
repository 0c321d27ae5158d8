package heartwood.raft.node;

import heartwood.raft.log.LogException;
import heartwood.raft.log.LogStore;
import heartwood.raft.message.LogEntry;
import java.util.List;

/** Reads entries of a log up to a damaged one. Stateless. */
final class SoundEntries {
  private SoundEntries() {}

  /**
   * Reads consecutive entries from an index on. Stops at an index, at a number of bytes, or before
   * a damaged entry.
   *
   * @throws LogException when the first entry cannot be read
   */
  static List<LogEntry> read(LogStore log, long fromIndex, long toIndex, int maxBytes) {
    try {
      return log.read(fromIndex, toIndex, maxBytes);
    } catch (LogException.Corrupt damage) {
      if (damage.index() <= fromIndex) {
        throw damage; // The damage is in the first entry, or not in an entry at all.
      }
      return log.read(fromIndex, damage.index() - 1, maxBytes);
    }
  }
}
