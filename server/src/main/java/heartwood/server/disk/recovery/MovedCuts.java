package heartwood.server.disk.recovery;

import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.server.replication.EntryFormat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports where a replay may stop an entry's commands at another point than the nodes did, after a
 * skipped entry. The log is cut where an entry uses up its step budget: no further command runs
 * until a later entry resumes it. After a skipped entry, commands see other data, so they may cost
 * more or less, and the log does not say where the old cuts were. Confined to one thread.
 */
final class MovedCuts {
  private final long firstSkippedIndex;
  private final List<String> lines = new ArrayList<>();

  /** The entry that used up its budget, while the log is cut; otherwise null. */
  private @Nullable LogEntry cutting;

  MovedCuts(Set<Long> skippedIndexes) {
    firstSkippedIndex = skippedIndexes.isEmpty() ? Long.MAX_VALUE : Collections.min(skippedIndexes);
  }

  /**
   * @param isCut whether the log is cut after this entry
   */
  void onApplied(LogEntry entry, boolean isCut) {
    if (entry.index() < firstSkippedIndex || entry.kind() != EntryKind.COMMANDS) {
      return;
    }
    boolean resumes = EntryFormat.header(entry.payload()).resumes();
    if (resumes && cutting == null && entry.index() > firstSkippedIndex) {
      lines.add(
          "Entry "
              + entry.index()
              + " repeats commands that a step budget had put off. They may have run twice. A script that was killed may have run too.");
    }
    if (cutting != null && (resumes || entry.term() != cutting.term())) {
      lines.add(describe(cutting, "entry " + entry.index()));
      cutting = null;
    }
    if (isCut && cutting == null) {
      cutting = entry;
    }
  }

  /** In lines for the user. */
  List<String> lines() {
    List<String> all = new ArrayList<>(lines);
    if (cutting != null) {
      all.add(describe(cutting, "the end"));
    }
    return all;
  }

  private static String describe(LogEntry entry, String until) {
    return String.format(
        "Entry %d used up its step budget, so no further command ran before %s. If writes are missing, skip that entry too.",
        entry.index(), until);
  }
}
