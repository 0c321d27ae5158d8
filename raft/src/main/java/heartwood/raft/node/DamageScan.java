package heartwood.raft.node;

import heartwood.raft.log.LogException;
import heartwood.raft.log.LogStore;
import heartwood.raft.message.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Reads a log to its end and skips damaged entries. Stateless. */
final class DamageScan {
  private DamageScan() {}

  /**
   * Reads all entries after the base.
   *
   * @param sound receives the readable entries
   * @return the indexes of the damaged entries
   */
  static List<Long> of(LogStore log, int maxBytes, Consumer<LogEntry> sound) {
    return of(log, log.baseIndex() + 1, maxBytes, sound);
  }

  /** Reads all entries starting at {@code fromIndex}. */
  static List<Long> of(LogStore log, long fromIndex, int maxBytes, Consumer<LogEntry> sound) {
    List<Long> damaged = new ArrayList<>();
    long index = fromIndex;
    long end = Long.MAX_VALUE;
    while (index <= Math.min(end, log.lastIndex())) {
      try {
        for (LogEntry entry : log.read(index, end, maxBytes)) {
          sound.accept(entry);
          index = entry.index() + 1;
        }
        end = Long.MAX_VALUE;
      } catch (LogException.Compacted gone) {
        index = Math.max(index, log.baseIndex()) + 1; // Compaction updates the base last.
      } catch (LogException.Corrupt damage) {
        if (damage.index() < index) {
          throw damage; // The damage is not in one of the requested entries.
        }
        if (damage.index() > index) {
          end = damage.index() - 1; // Read the entries before it first.
        } else {
          damaged.add(index);
          index++;
          end = Long.MAX_VALUE;
        }
      }
    }
    return damaged;
  }
}
