package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns.Pattern;
import heartwood.engine.keyspace.name.GlobPattern;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Proposes a row of TIMELINE WRITERS for each new group, whoever wrote it. A group is the writes of
 * one command to one key pattern, and is new if the baseline lacks it. New groups that began
 * together share a row if one undo can select them. Confined to one thread.
 */
final class NewGroups {
  /** Only this many of the largest new groups are considered. Smaller ones would not be shown. */
  private static final int MAX_COMPARED = 256;

  private final Survey survey;
  private final List<Group> all;

  private NewGroups(Survey survey) {
    this.survey = survey;
    all = survey.groups.undoable();
  }

  /**
   * @param writers the rows proposed for client names, addresses and connections
   */
  static List<Proposal> find(Survey survey, List<Proposal> writers) {
    return new NewGroups(survey).find(writers);
  }

  private List<Proposal> find(List<Proposal> writers) {
    List<Group> unclaimed =
        all.stream()
            .filter(each -> each.isNew && survey.log.operations.isSelectable(each.command))
            // The data browser would read an empty pattern as "all keys".
            .filter(each -> each.pattern.glob().length > 0)
            .filter(each -> writers.stream().noneMatch(writer -> standsFor(writer, each)))
            .sorted(Comparator.comparingLong(each -> -each.keys.guess(each.writes.count)))
            .limit(MAX_COMPARED)
            .toList();
    List<List<Group>> rows = new ArrayList<>();
    for (Group group : unclaimed) {
      rows.stream()
          .filter(row -> belongsTo(row, group) && !wouldTakeOldGroup(row, group))
          .findFirst()
          .ifPresentOrElse(row -> row.add(group), () -> rows.add(new ArrayList<>(List.of(group))));
    }
    List<Proposal> proposals = new ArrayList<>();
    for (List<Group> row : rows) {
      RowSelector selector = selectorOf(row);
      if (selector != null) {
        proposals.add(propose(selector, row));
      }
    }
    return proposals;
  }

  private Proposal propose(RowSelector selector, List<Group> row) {
    WriteSeries writes = new WriteSeries(survey.log::stampOf);
    row.forEach(each -> writes.addAll(each.writes));
    Set<Integer> commands = Set.copyOf(selector.commands);
    Narrowing narrowing =
        new Narrowing(survey.log, selector, write -> commands.contains(write.command()));
    return new Proposal(selector, writes, null, false, narrowing::completeCommands);
  }

  private static boolean standsFor(Proposal writer, Group group) {
    return writer.standsForItsGroups()
        && writer.activity() != null
        && 10 * writer.activity().writesTo(group) >= 9 * group.writes.count;
  }

  private boolean belongsTo(List<Group> row, Group group) {
    Group first = row.get(0);
    if (first.database != group.database) {
      return false;
    }
    boolean isTogether = first.writes.isTogetherWith(group.writes, survey.slackMillis());
    if (row.stream().noneMatch(each -> each.command == group.command)) {
      return isTogether && group.pattern == first.pattern && hasOnePattern(row);
    }
    boolean isWithin =
        group.writes.firstRevision >= first.writes.firstRevision
            && group.writes.lastRevision <= first.writes.lastRevision;
    // Ids that contain separators divide one kind of key into several patterns.
    return ((isTogether || isWithin) && covers(first.pattern, group))
        || (isTogether && row.stream().allMatch(this::hasNewCommand));
  }

  /**
   * Whether adding a group to a row would make its undo select a group that is not new. An undo
   * selects every combination of its commands and patterns.
   */
  private boolean wouldTakeOldGroup(List<Group> row, Group group) {
    Set<Integer> commands = new HashSet<>(List.of(group.command));
    Set<Pattern> patterns = new HashSet<>(List.of(group.pattern));
    for (Group each : row) {
      commands.add(each.command);
      patterns.add(each.pattern);
    }
    return all.stream()
        .filter(each -> !each.isNew && each.database == group.database)
        .anyMatch(each -> commands.contains(each.command) && patterns.contains(each.pattern));
  }

  private boolean hasNewCommand(Group group) {
    return all.stream()
        .noneMatch(
            each ->
                each.database == group.database && each.command == group.command && !each.isNew);
  }

  private static boolean hasOnePattern(List<Group> row) {
    return row.stream().allMatch(each -> covers(row.get(0).pattern, each));
  }

  private static boolean covers(Pattern pattern, Group group) {
    return Narrowing.covers(pattern, group.pattern);
  }

  /**
   * The selector for the groups of a row, or null if no undo can select them without other groups.
   */
  private @Nullable RowSelector selectorOf(List<Group> row) {
    Group first = row.get(0);
    long keyCount = row.stream().mapToLong(each -> each.keys.guess(each.writes.count)).sum();
    RowSelector selector = new RowSelector(WriterRow.Kind.GROUP, first.database, keyCount, survey);
    row.forEach(each -> selector.commands.add(each.command));
    selector.lowestRevision =
        row.stream().mapToLong(each -> each.writes.firstRevision).min().orElse(0);
    selector.highestRevision =
        row.stream().mapToLong(each -> each.writes.lastRevision).max().orElse(0);
    // An undo has only one pattern, which must not match more than the request's MATCH.
    if (hasOnePattern(row) && Narrowing.isWithinMatch(first.pattern, survey.log)) {
      selector.match = new GlobPattern(first.pattern.glob());
    }
    // A star also matches separators, so user:* would take the writes to user:*:cart.
    List<Pattern> others = othersTakenBy(selector, row);
    if (others.size() > Narrowing.MAX_EXCLUDED
        || others.stream().anyMatch(other -> row.stream().anyMatch(own -> covers(other, own)))) {
      return null;
    }
    selector.excluded = others.stream().map(each -> new GlobPattern(each.glob())).toList();
    return selector;
  }

  private List<Pattern> othersTakenBy(RowSelector selector, List<Group> row) {
    Set<Pattern> own = row.stream().map(each -> each.pattern).collect(Collectors.toSet());
    return all.stream()
        .filter(each -> each.database == selector.database && !own.contains(each.pattern))
        .filter(each -> selector.commands.contains(each.command))
        .filter(each -> each.writes.lastRevision >= selector.lowestRevision)
        .filter(each -> each.writes.firstRevision <= selector.highestRevision)
        .map(each -> each.pattern)
        .filter(each -> selector.match.matches(each.example()))
        .distinct()
        .toList();
  }
}
