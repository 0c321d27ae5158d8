package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns;
import heartwood.engine.history.writers.WriterRow.Kind;
import heartwood.engine.keyspace.FlushedDatabase.Count;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes the rows of TIMELINE WRITERS for one interval. It compares the interval with its
 * baseline, the equally long time before it; both together are the window. Unusual writes get rows
 * with an undo, and all others share a few steady rows. Confined to the thread of its keyspace, and
 * used once.
 */
public final class WriterSearch {
  /** The most rows with an undo. */
  public static final int MAX_ROWS = 32;

  /**
   * The first pass reads backwards in steps, which grow until they have about this many changes.
   */
  private static final long STEP_CHANGES = 1 << 16;

  private static final long UNSAMPLED_CHANGES = 100_000;
  private static final int MAX_SKIPPED = 15;

  /**
   * A window without a baseline is split, and its first half serves as the baseline, if it has at
   * least this much busy time and {@link #MIN_HALVED_WRITES} writes.
   */
  private static final long MIN_HALVED_MILLIS = 5000;

  private static final long MIN_HALVED_WRITES = 200;

  /** A flush gets no row if the baseline has this many flushes of the same database. */
  private static final int ROUTINE_FLUSHES = 3;

  /**
   * @param rows the rows with an undo, those with the most keys first, and then the steady rows
   * @param moreCount the number of further rows with an undo, which were left out
   * @param middle if the window has no baseline, the writes after this revision were compared with
   *     those before; otherwise 0
   */
  public record Result(Window window, List<WriterRow> rows, int moreCount, long middle) {}

  private record FlushId(long revision, int database) {}

  private final WriteLog log;
  private final long maxChanges;
  private final KeyPatterns patterns = new KeyPatterns();
  private final Map<FlushId, Count> flushedKeys = new HashMap<>();
  private final DeletionRows deletionRows;
  private long changeCount;
  private boolean hasRewind;

  /**
   * The number of writes in the window that match the request's pattern, estimated from a sample.
   */
  private long matchingCount;

  /**
   * @param maxChanges the most changes that are read of the interval. Of the baseline, half as many
   */
  public WriterSearch(WriteLog log, long maxChanges) {
    this.log = log;
    this.maxChanges = maxChanges;
    deletionRows = new DeletionRows(log);
  }

  /**
   * Finds the rows for the revisions {@code from < r <= until}.
   *
   * @param from must still be in the history
   * @param rowCount the most rows with an undo, up to {@link #MAX_ROWS}
   */
  public Result find(long from, long fromMillis, long until, long untilMillis, int rowCount) {
    Window window = learn(from, fromMillis, until, untilMillis);
    long after = Math.min(window.baseline(), DeletionRows.contextBefore(window.from(), log));
    List<RowSelector> deletions = deletionRows.find(after, until, window);
    if (hasRewind) {
      log.readRewinds(window.baseline(), until);
    }
    long writeCount =
        matchingCount - deletions.stream().mapToLong(each -> each.guessedKeyCount).sum();
    Survey survey =
        new Survey(log, window, patterns, Math.max(writeCount, matchingCount / 16), deletions);
    long middle = middleOf(survey);
    List<Proposal> proposals = propose(survey);
    if (middle > 0) {
      Window later = window.withBaselineUpTo(middle, log.stampOf(middle));
      proposals =
          withEarlier(
              propose(new Survey(log, later, patterns, survey.all.count, deletions)),
              proposals,
              survey,
              middle);
    }
    proposals.removeIf(
        each -> each.selector().kind == Kind.GROUP && deletionRows.isWidenedBy(each.selector()));
    List<RowSelector> selectors = new ArrayList<>(deletions);
    survey.flushes.stream()
        .filter(each -> survey.earlierFlushCounts[each.database()] < ROUTINE_FLUSHES)
        .forEach(each -> proposeFlush(each, selectors));
    proposals.forEach(each -> selectors.add(each.selector()));
    selectors.sort(Comparator.comparingLong(each -> -each.guessedKeyCount));
    List<RowSelector> counted = selectors.subList(0, Math.min(MAX_ROWS, selectors.size()));
    proposals.stream()
        .filter(each -> counted.contains(each.selector()))
        .forEach(each -> each.narrowing().run());
    survey.flushes.forEach(this::keysOf);
    Result result = list(window, survey.groups, counted, rowCount);
    return new Result(
        window, result.rows, result.moreCount + selectors.size() - counted.size(), middle);
  }

  /**
   * Finds only the flushes and the mass deletions that reach into an interval. It needs no
   * baseline, and follows a deletion beyond both ends.
   */
  public Result findDeletions(long from, long fromMillis, long until, int rowCount) {
    List<RowSelector> selectors = new ArrayList<>();
    try (WriteLog.Scan write = log.scan(from, until)) {
      while (write.next() && write.changeCount() <= maxChanges) {
        if (write.isFlush() && write.isUndoable() && selectors.size() < MAX_ROWS) {
          proposeFlush(
              new Survey.Flush(write.revision(), write.database(), write.sender()), selectors);
        } else if (!write.isFlush()) {
          patterns.of(write.key());
          deletionRows.probe(write, 1);
        }
      }
      changeCount = write.changeCount();
    }
    if (changeCount > maxChanges) {
      return new Result(
          new Window(until, fromMillis, until, fromMillis, until, 0, 0, false, true),
          List.of(),
          0,
          0);
    }
    Window window =
        new Window(from, fromMillis, from, fromMillis, until, 0, changeCount, false, false);
    selectors.addAll(
        deletionRows.find(
            DeletionRows.contextBefore(from, log), DeletionRows.contextAfter(until, log), window));
    patterns.freeze();
    Result result = list(window, new Groups(log, patterns), selectors, rowCount);
    List<WriterRow> rows =
        result.rows.stream()
            .filter(each -> each.selector() != null || each.kind() == Kind.UNDONE)
            .toList();
    return new Result(window, rows, result.moreCount, 0);
  }

  private Result list(Window window, Groups groups, List<RowSelector> selectors, int rowCount) {
    List<WriterRow> rows = selectors.stream().map(WriterRow::new).toList();
    SteadyRows steady = new SteadyRows(log.operations);
    count(window, groups, selectors, rows, steady);
    List<WriterRow> standing = new ArrayList<>();
    for (WriterRow row : rows) {
      if (row.isUndone()) {
        steady.undoneOf(row.database()).addAll(row);
      } else if (row.kind() != Kind.CONNECTION || row.keyCount() >= BusyConnections.MIN_KEYS) {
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
    int moreCount = standing.size() - shown.size();
    shown.addAll(steady.finish());
    return new Result(window, shown, moreCount, 0);
  }

  /**
   * The first pass. It learns the key patterns, and returns the window, which begins later than
   * requested if it has too many changes.
   */
  private Window learn(long asked, long askedMillis, long until, long untilMillis) {
    long from = learnBackwards(asked, until, maxChanges);
    long fromMillis = from == asked ? askedMillis : log.stampOf(from);
    long intervalCount = changeCount;
    long lengthMillis = untilMillis - fromMillis;
    long wanted = Math.min(from, log.revisionAt(fromMillis - lengthMillis - 1));
    long baseline = learnBackwards(Math.max(wanted, log.horizon()), from, (maxChanges - 1) / 2 + 1);
    patterns.freeze();

    long baselineCount = changeCount - intervalCount;
    long baselineMillis = baseline == wanted ? fromMillis - lengthMillis : log.stampOf(baseline);
    // A baseline without changes is valid if the cluster was idle, but not if it did not exist yet.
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

  /**
   * Learns from the revisions {@code lowest < r <= highest}, the newest first, until it has passed
   * about {@code limit} changes. Returns the revision after which it has passed all changes.
   */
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
          } else if (!write.isFlush() && write.matchesRequest()) {
            matchingCount += 1 + skipped;
            patterns.of(write.key());
            deletionRows.probe(write, 1 + skipped);
            hasRewind |= write.isRewind();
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

  /**
   * How many changes to skip before the next one. After its first 100,000 changes, a window is only
   * sampled. The gaps are pseudo-random, because traffic may be periodic.
   */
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

  /**
   * The revision at which to split a window without a baseline. It is 0 if the window has a
   * baseline, or too few writes.
   */
  private static long middleOf(Survey survey) {
    boolean isEnough =
        survey.all.count >= MIN_HALVED_WRITES && survey.slices.busyMillis() >= MIN_HALVED_MILLIS;
    long middle = isEnough && !survey.window.hasBaseline() ? survey.slices.middleRevision() : 0;
    return middle > survey.window.from() && middle < survey.all.lastRevision ? middle : 0;
  }

  /**
   * Completes the proposals of a split window with those that began in its first half, unless they
   * look like the application's own work, which lasts until the end and has long-lived connections.
   *
   * @param later the proposals from comparing the second half with the first
   * @param all the proposals for the whole window
   */
  private static List<Proposal> withEarlier(
      List<Proposal> later, List<Proposal> all, Survey survey, long middle) {
    List<Proposal> proposals = new ArrayList<>(later);
    for (Proposal each : all) {
      RowSelector selector = each.selector();
      boolean isBrief = survey.slices.fractionOf(each.writes()) <= 0.25;
      boolean standsOut =
          switch (selector.kind) {
            case CONNECTION ->
                isBrief
                    && later.stream()
                        .noneMatch(
                            other -> other.writes().firstRevision == each.writes().firstRevision);
            case GROUP -> isBrief || survey.slices.fractionAfter(each.writes()) >= 0.1;
            default -> true;
          };
      if (standsOut && each.writes().firstRevision <= middle) {
        proposals.add(each);
      }
    }
    return proposals;
  }

  private static List<Proposal> propose(Survey survey) {
    List<Proposal> writers = new ArrayList<>(NewWriters.find(survey));
    writers.addAll(BusyConnections.find(survey, List.copyOf(writers)));
    List<Proposal> proposals = new ArrayList<>(NewGroups.find(survey, writers));
    proposals.addAll(writers);
    return proposals;
  }

  private void proposeFlush(Survey.Flush flush, List<RowSelector> selectors) {
    long keyCount = keysOf(flush).keys();
    if (keyCount > 0) {
      RowSelector selector =
          new RowSelector(Kind.FLUSH, flush.database(), keyCount, log, flush.revision());
      selector.highestRevision = flush.revision();
      selector.addConnections(List.of(flush.sender()));
      selectors.add(selector);
    }
  }

  private Count keysOf(Survey.Flush flush) {
    return flushedKeys.computeIfAbsent(
        new FlushId(flush.revision(), flush.database()),
        each -> log.removedKeys(each.revision, each.database));
  }

  /** The last pass. It gives each write to all rows that select it, or else to a steady one. */
  private void count(
      Window window,
      Groups groups,
      List<RowSelector> selectors,
      List<WriterRow> rows,
      SteadyRows steady) {
    long after = window.from();
    long to = window.until();
    for (RowSelector each : selectors) {
      after = Math.min(after, each.lowestRevision - 1);
      to = each.kind == Kind.DELETION ? Math.max(to, each.highestRevision) : to;
    }
    try (WriteLog.Scan write = log.scan(after, to)) {
      while (write.next()) {
        if (write.matchesRequest()
            && !tryCount(write, groups, selectors, rows)
            && write.revision() > window.from()) {
          Group group = groups.of(write);
          (write.isUndoneRemoval() ? steady.undoneOf(group.database) : steady.of(group))
              .add(write, group);
        }
      }
    }
  }

  private boolean tryCount(
      WriteLog.Scan write, Groups groups, List<RowSelector> selectors, List<WriterRow> rows) {
    boolean isTaken = false;
    for (int i = 0; i < selectors.size(); i++) {
      if (selectors.get(i).takes(write)
          && write.isUndoable()
          && (selectors.get(i).kind == Kind.DELETION || !write.isUndoneRemoval())) {
        isTaken = true;
        rows.get(i).add(write, groups.of(write));
        rows.get(i).inspect(write, log);
        if (write.isFlush()) {
          FlushId flush = new FlushId(write.revision(), write.database());
          rows.get(i).addFlushedKeys(flushedKeys.getOrDefault(flush, new Count(0, false)));
        }
      }
    }
    return isTaken;
  }
}
