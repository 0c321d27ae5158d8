package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns;
import heartwood.engine.history.KeyPatterns.Pattern;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Narrows the undo of a burst that ran on a pooled connection, so that it spares the connection's
 * usual writes: those to other key patterns or fields, and those just before and after the burst.
 * Confined to one thread, and used once.
 */
final class PooledBurst {
  /** A burst with more writes is not narrowed by field, because that needs a diff of each write. */
  private static final int MAX_DIFFS = 20_000;

  private static final int MAX_FIELD_SETS = 64;

  /**
   * A small pattern counts as usual work if the busiest one has over this many times its writes. So
   * do the writes at the burst's ends, if the burst's mean rate is over this many times theirs.
   */
  private static final int USUAL_SHARE = 10;

  private final WriteLog log;
  private final RowSelector selector;
  private final KeyPatterns patterns;
  private final Set<Integer> commands;
  private final Set<Pattern> own = new HashSet<>();

  PooledBurst(WriteLog log, RowSelector selector, KeyPatterns patterns) {
    this.log = log;
    this.selector = selector;
    this.patterns = patterns;
    commands = Set.copyOf(selector.commands);
  }

  void narrow() {
    Map<Pattern, Long> counts = new HashMap<>();
    try (WriteLog.Scan write = scan()) {
      while (write.next()) {
        if (commands.contains(write.command()) && selector.takes(write)) {
          counts.merge(patterns.of(write.key()), 1L, Long::sum);
        }
      }
    }
    long most = counts.values().stream().max(Long::compare).orElse(0L);
    counts.values().removeIf(each -> each < BusyConnections.MIN_KEYS && USUAL_SHARE * each < most);
    own.addAll(counts.keySet());
    long count = counts.values().stream().mapToLong(each -> each).sum();
    trimByTime(count);
    if (log.hasNewOptions && count <= MAX_DIFFS) {
      selectFields();
    }
    new Narrowing(log, selector, this::isMeant).toPatterns(own, patterns).completeCommands();
  }

  private boolean isMeant(WriteLog.Scan write) {
    return commands.contains(write.command()) && own.contains(patterns.of(write.key()));
  }

  /**
   * Drops the slow writes at both ends of the selector's revisions. This is Kadane's algorithm:
   * each write adds 1 to the score, and each millisecond subtracts a tenth of the mean rate.
   */
  private void trimByTime(long count) {
    long millis = log.stampOf(selector.lowestRevision);
    double cost = count / (log.stampOf(selector.highestRevision) - millis + 1.0) / USUAL_SHARE;
    long[] best = {selector.lowestRevision, selector.highestRevision};
    long first = selector.lowestRevision;
    double score = 0;
    double bestScore = 0;
    try (WriteLog.Scan write = scan()) {
      while (write.next()) {
        if (selector.takes(write) && isMeant(write)) {
          long stampMillis = log.stampOf(write.revision());
          score = Math.max(0, score - cost * (stampMillis - millis));
          millis = stampMillis;
          first = score == 0 ? write.revision() : first;
          if (++score > bestScore) {
            bestScore = score;
            best = new long[] {first, write.revision()};
          }
        }
      }
    }
    selector.lowestRevision = best[0];
    selector.highestRevision = best[1];
  }

  /**
   * Limits the undo to one set of hash fields, if at least 80 % of the writes changed exactly
   * those, and the other writes changed none of them.
   */
  private void selectFields() {
    Map<List<String>, Long> counts = new HashMap<>();
    long total = 0;
    try (WriteLog.Scan write = scan()) {
      while (write.next() && counts.size() <= MAX_FIELD_SETS) {
        if (selector.takes(write) && isMeant(write)) {
          counts.merge(write.changedFields(), 1L, Long::sum);
          total++;
        }
      }
    }
    Map.Entry<List<String>, Long> main =
        counts.entrySet().stream().max(Map.Entry.comparingByValue()).orElse(null);
    if (main != null
        && counts.size() > 1
        && counts.size() <= MAX_FIELD_SETS
        && 5 * main.getValue() >= 4 * total
        && counts.keySet().stream()
            .allMatch(each -> each.equals(main.getKey()) || isApart(each, main.getKey()))) {
      selector.fields.addAll(main.getKey());
    }
  }

  private static boolean isApart(List<String> fields, List<String> main) {
    return !fields.isEmpty() && fields.stream().noneMatch(main::contains);
  }

  private WriteLog.Scan scan() {
    return log.scan(selector.lowestRevision - 1, selector.highestRevision);
  }
}
