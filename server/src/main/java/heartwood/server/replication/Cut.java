package heartwood.server.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * How a cut of the log has divided one of this node's entries. The cut may be at the entry's end,
 * or in an earlier entry. Immutable.
 *
 * @param unserved the blocked clients that the entry was to retry, and has not answered
 * @param isOverCap whether the first skipped operation has made the cut, by passing its cap
 */
public record Cut(
    List<CommandBatch> executed,
    List<CommandBatch> skipped,
    List<ScheduledRetry> unserved,
    boolean isOverCap) {

  /** Divides an entry: the first {@code operationCount} operations of its batches were executed. */
  public static Cut after(
      int operationCount, EntryProposal entry, Set<ScheduledRetry> served, boolean isOverCap) {
    List<CommandBatch> executed = new ArrayList<>();
    List<CommandBatch> skipped = new ArrayList<>();
    int left = operationCount;
    for (CommandBatch batch : entry.batches()) {
      if (left >= batch.count()) {
        executed.add(batch);
      } else if (left <= 0) {
        skipped.add(batch);
      } else {
        executed.add(batch.copyOfRange(0, left));
        skipped.add(batch.copyOfRange(left, batch.count()));
      }
      left -= batch.count();
    }
    return new Cut(
        executed,
        skipped,
        entry.blocked().stream().filter(each -> !served.contains(each)).toList(),
        isOverCap);
  }
}
