package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns;
import heartwood.engine.history.KeyPatterns.Pattern;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Takes a pooled connection's usual writes out of the row of its burst: those to other patterns or
 * fields, and those just before and after it. Confined to one thread, and used once.
 */
final class PooledBurst {
  /** The fields of a larger burst are not read. */
  private static final int MAX_DIFFS = 20_000;

  private static final int MAX_FIELD_SETS = 64;

  /** A pattern with less of the burst is the usual work, and so is a lower rate. */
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

  /** Kadane's algorithm, with a point for each write and a cost for each millisecond. */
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

  /** Selects the fields of nearly all writes, if the few others have changed none of them. */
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
