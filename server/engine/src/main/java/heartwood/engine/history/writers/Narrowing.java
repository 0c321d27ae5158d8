package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns;
import heartwood.engine.history.KeyPatterns.Pattern;
import heartwood.engine.keyspace.name.GlobPattern;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Narrows the selector of an undo, so that it takes as little as possible besides the writes that
 * its row is meant to show. It reads the selector's revisions to see what else it would take.
 * Confined to one thread.
 */
final class Narrowing {
  /** The most patterns that an undo can exclude. */
  static final int MAX_EXCLUDED = 100;

  /** The most writes for which the other commands of their transaction are looked up. */
  private static final int MAX_LOOKUPS = 100_000;

  private final WriteLog log;
  private final RowSelector selector;
  private final Predicate<WriteLog.Scan> isMeant;

  /**
   * @param selector is changed in place. It must select by command
   * @param isMeant whether a write that the selector takes belongs to the row
   */
  Narrowing(WriteLog log, RowSelector selector, Predicate<WriteLog.Scan> isMeant) {
    this.log = log;
    this.selector = selector;
    this.isMeant = isMeant;
  }

  /**
   * Whether the request's MATCH pattern surely matches every key of a learned pattern. It is false
   * if MATCH has other special characters than stars.
   */
  static boolean isWithinMatch(Pattern pattern, WriteLog log) {
    byte[] text = log.match.bytes().clone();
    for (int i = 0; i < text.length; i++) {
      text[i] = text[i] == '*' ? (byte) ' ' : text[i];
    }
    return Arrays.equals(KeyPatterns.globOf(text), text) && log.match.matches(pattern.glob());
  }

  static boolean covers(Pattern pattern, Pattern other) {
    return new GlobPattern(pattern.glob()).matches(other.example());
  }

  /**
   * Limits the selector to the row's own key patterns. An undo has only one MATCH, so this sets it
   * if one of those patterns covers the rest, and excludes the patterns of other selected writes.
   */
  Narrowing toPatterns(Collection<Pattern> own, KeyPatterns patterns) {
    own.stream()
        .filter(each -> each.glob().length > 0 && isWithinMatch(each, log))
        .filter(each -> own.stream().allMatch(other -> covers(each, other)))
        .min((one, other) -> Arrays.compare(one.glob(), other.glob()))
        .ifPresent(each -> selector.match = new GlobPattern(each.glob()));
    Set<Pattern> others = new LinkedHashSet<>();
    try (WriteLog.Scan write = scan()) {
      while (write.next()) {
        if (!write.isFlush() && selector.takes(write) && !isMeant.test(write)) {
          others.add(patterns.of(write.key()));
        }
      }
    }
    selector.excluded =
        others.stream()
            .filter(other -> own.stream().noneMatch(each -> covers(other, each)))
            .limit(MAX_EXCLUDED)
            .map(each -> new GlobPattern(each.glob()))
            .toList();
    return this;
  }

  /**
   * An undo leaves a key as a conflict if it selects only some commands of a transaction. So this
   * adds the others, unless the undo would then take further writes.
   */
  void completeCommands() {
    Set<Integer> given = Set.copyOf(selector.commands);
    Set<Integer> all = new TreeSet<>(given);
    selector.otherWriteCount = countOthers(all);
    all.removeIf(each -> !log.operations.isSelectable(each));
    if (selector.commands.addAll(all)) {
      selector.onChanged();
      if (countOthers(all) > selector.otherWriteCount) {
        selector.commands.retainAll(given);
        selector.onChanged();
      }
    }
  }

  /**
   * Counts the selected writes that do not belong to the row.
   *
   * @param commands receives all commands that the row's own writes ran on their keys
   */
  private long countOthers(Collection<Integer> commands) {
    long otherCount = 0;
    long lookupsLeft = MAX_LOOKUPS;
    try (WriteLog.Scan write = scan()) {
      while (write.next()) {
        boolean isTaken = selector.takes(write) && write.isUndoable();
        if (isTaken && !isMeant.test(write)) {
          otherCount++;
        } else if (isTaken && lookupsLeft-- > 0) {
          commands.addAll(write.commands());
        }
      }
    }
    return otherCount;
  }

  private WriteLog.Scan scan() {
    return log.scan(selector.lowestRevision - 1, selector.highestRevision);
  }
}
