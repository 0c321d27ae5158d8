package heartwood.server.history.writers;

import heartwood.server.history.KeyPatterns;
import heartwood.server.history.writers.WriterRow.Kind;
import heartwood.server.keyspace.FlushedDatabase.Count;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the rows of one interval. Confined to the thread of its keyspace, and used once. */
public final class WriterSearch {
  /** The most rows with an undo. */
  public static final int MAX_ROWS = 32;

  /** The window is read backwards in steps of about so many changes. */
  private static final long STEP_CHANGES = 1 << 16;

  private static final long UNSAMPLED_CHANGES = 100_000;
  private static final int MAX_SKIPPED = 15;

  /** So many flushes of a database in the baseline make another one routine. */
  private static final int ROUTINE_FLUSHES = 3;

  /**
   * @param rows those with an undo, ordered by their keys, and then the others
   * @param moreCount the further rows with an undo, which were left out
   */
  public record Result(Window window, List<WriterRow> rows, int moreCount) {}

  private record FlushId(long revision, int database) {}

  private final WriteLog log;
  private final long maxChanges;
  private final KeyPatterns patterns = new KeyPatterns();
  private final Map<FlushId, Count> flushedKeys = new HashMap<>();
  private long changeCount;

  /** About the writes that the user asks about. */
  private long askedCount;

  /**
   * @param maxChanges limits the interval. The baseline gets half as many
   */
  public WriterSearch(WriteLog log, long maxChanges) {
    this.log = log;
    this.maxChanges = maxChanges;
  }

  /**
   * @param from not below the horizon
   * @param rowCount the most rows with an undo, up to {@link #MAX_ROWS}
   */
  public Result find(long from, long fromMillis, long until, long untilMillis, int rowCount) {
    Window window = learn(from, fromMillis, until, untilMillis);
    Survey survey = new Survey(log, window, patterns, askedCount);
    List<RowSelector> proposed = propose(survey);
    List<WriterRow> rows = new ArrayList<>();
    proposed.stream().limit(MAX_ROWS).forEach(each -> rows.add(new WriterRow(each)));
    SteadyRows steady = new SteadyRows(log.operations);
    count(survey, proposed.subList(0, rows.size()), rows, steady);

    List<WriterRow> standing = new ArrayList<>();
    for (WriterRow row : rows) {
      if (row.kind() != Kind.CONNECTION || row.keyCount() >= BusyConnections.MIN_KEYS) {
        standing.add(row);
      } else if (row.writeCount() > 0) {
        steady.restOf(row.database()).addAll(row);
      }
    }
    standing.removeIf(row -> row.writeCount() == 0);
    standing.sort(
        Comparator.comparingLong(WriterRow::keyCount)
            .thenComparingLong(WriterRow::firstRevision)
            .reversed());
    List<WriterRow> shown =
        new ArrayList<>(standing.subList(0, Math.min(rowCount, standing.size())));
    int moreCount = standing.size() - shown.size() + proposed.size() - rows.size();
    shown.addAll(steady.finish());
    return new Result(window, shown, moreCount);
  }

  /** The first pass. It learns the patterns, and finds how far back the limit reaches. */
  private Window learn(long asked, long askedMillis, long until, long untilMillis) {
    long from = learnBackwards(asked, until, maxChanges);
    long fromMillis = from == asked ? askedMillis : log.stampOf(from);
    long intervalCount = changeCount;
    long lengthMillis = untilMillis - fromMillis;
    long wanted = Math.min(from, log.revisionAt(fromMillis - lengthMillis - 1));
    long baseline = learnBackwards(Math.max(wanted, log.horizon()), from, (maxChanges - 1) / 2 + 1);
    patterns.fix();

    long baselineCount = changeCount - intervalCount;
    long baselineMillis = baseline == wanted ? fromMillis - lengthMillis : log.stampOf(baseline);
    // A baseline without changes counts if the cluster was idle, and not if it did not exist.
    boolean hasBaseline =
        4 * (fromMillis - baselineMillis) >= lengthMillis
            && (baselineCount > 0 || hasWritesUpTo(baseline));
    return new Window(
        baseline,
        baselineMillis,
        from,
        fromMillis,
        until,
        baselineCount,
        intervalCount,
        hasBaseline,
        from != asked);
  }

  /** Returns the revision down to which it has read all changes. */
  private long learnBackwards(long lowest, long highest, long limit) {
    long stepChanges = Math.min(STEP_CHANGES, limit / 16);
    long changesLeft = limit;
    long reached = highest;
    long step = 1;
    while (reached > lowest) {
      long after = Math.max(lowest, reached - step);
      try (WriteLog.Scan write = log.scan(after, reached)) {
        for (int skipped = 0; write.next(skipped); skipped = drawSkipped(write)) {
          if (write.changeCount() > changesLeft && changesLeft < limit) {
            return reached;
          } else if (!write.isFlush() && write.isAskedFor()) {
            askedCount += 1 + skipped;
            patterns.of(write.key());
          }
        }
        changesLeft -= write.changeCount();
        changeCount += write.changeCount();
        step = write.changeCount() <= stepChanges ? 2 * step : Math.max(1, step / 2);
      }
      reached = after;
      if (changesLeft <= 0) {
        break;
      }
    }
    return reached;
  }

  /** A long window is learned from a sample. Its gaps vary, because traffic may be periodic. */
  private int drawSkipped(WriteLog.Scan write) {
    long readCount = changeCount + write.changeCount();
    return readCount < UNSAMPLED_CHANGES ? 0 : (int) KeyCounter.mix(readCount) & MAX_SKIPPED;
  }

  private boolean hasWritesUpTo(long revision) {
    if (revision <= log.horizon()) {
      return false;
    }
    try (WriteLog.Scan write = log.scan(log.horizon(), revision)) {
      return write.next();
    }
  }

  /** The most promising selectors come first. */
  private List<RowSelector> propose(Survey survey) {
    List<Proposal> writers = new ArrayList<>(NewWriters.find(survey));
    writers.addAll(BusyConnections.find(survey, List.copyOf(writers)));
    List<RowSelector> selectors = new ArrayList<>(NewGroups.find(survey, writers));
    writers.forEach(each -> selectors.add(each.selector()));
    for (Survey.Flush flush : survey.flushes) {
      Count count = log.removedKeys(flush.revision(), flush.database());
      flushedKeys.put(new FlushId(flush.revision(), flush.database()), count);
      if (count.keys() > 0 && survey.earlierFlushCounts[flush.database()] < ROUTINE_FLUSHES) {
        RowSelector selector = new RowSelector(Kind.FLUSH, flush.database(), count.keys(), survey);
        selector.lowestRevision = flush.revision();
        selector.highestRevision = flush.revision();
        selector.addConnections(List.of(flush.sender()));
        selectors.add(selector);
      }
    }
    selectors.sort(Comparator.comparingLong(each -> -each.guessedKeyCount));
    return selectors;
  }

  /** The last pass. It gives each write to all rows that select it, or else to a steady one. */
  private void count(
      Survey survey, List<RowSelector> selectors, List<WriterRow> rows, SteadyRows steady) {
    Window window = survey.window;
    long after = window.from();
    for (RowSelector each : selectors) {
      after = Math.min(after, each.lowestRevision - 1);
    }
    try (WriteLog.Scan write = log.scan(after, window.until())) {
      while (write.next()) {
        if (write.isAskedFor()) {
          count(write, survey, selectors, rows, steady);
        }
      }
    }
  }

  private void count(
      WriteLog.Scan write,
      Survey survey,
      List<RowSelector> selectors,
      List<WriterRow> rows,
      SteadyRows steady) {
    boolean isTaken = false;
    for (int i = 0; i < selectors.size(); i++) {
      if (selectors.get(i).takes(write) && write.isUndoable()) {
        isTaken = true;
        rows.get(i).add(write, survey.groups.of(write));
        if (write.isFlush()) {
          FlushId flush = new FlushId(write.revision(), write.database());
          rows.get(i).addFlushedKeys(flushedKeys.getOrDefault(flush, new Count(0, false)));
        }
      }
    }
    if (!isTaken && write.revision() > survey.window.from()) {
      Group group = survey.groups.of(write);
      steady.of(group).add(write, group);
    }
  }
}
