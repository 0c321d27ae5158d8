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
 * Proposes a row for each new kind of change, whoever wrote it. New groups that began together
 * share a row if one undo can select them. Confined to one thread.
 */
final class NewGroups {
  /** Smaller new groups could not reach the list. */
  private static final int MAX_COMPARED = 256;

  private final Survey survey;
  private final List<Group> all;

  private NewGroups(Survey survey) {
    this.survey = survey;
    all = survey.groups.undoable();
  }

  /**
   * @param writers the rows that were proposed so far
   */
  static List<Proposal> find(Survey survey, List<Proposal> writers) {
    return new NewGroups(survey).find(writers);
  }

  private List<Proposal> find(List<Proposal> writers) {
    List<Group> unclaimed =
        all.stream()
            .filter(each -> each.isNew && survey.log.operations.isSelectable(each.command))
            // The data browser takes an empty pattern for all keys.
            .filter(each -> each.pattern.glob().length > 0)
            .filter(each -> writers.stream().noneMatch(writer -> standsFor(writer, each)))
            .sorted(Comparator.comparingLong(each -> -each.keys.guess(each.run.count)))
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
    Run run = new Run(survey.log::stampOf);
    row.forEach(each -> run.addAll(each.run));
    Set<Integer> commands = Set.copyOf(selector.commands);
    Narrowing narrowing =
        new Narrowing(survey.log, selector, write -> commands.contains(write.command()));
    return new Proposal(selector, run, null, false, narrowing::completeCommands);
  }

  private static boolean standsFor(Proposal writer, Group group) {
    return writer.standsForItsGroups()
        && writer.activity() != null
        && 10 * writer.activity().writesTo(group) >= 9 * group.run.count;
  }

  private boolean belongsTo(List<Group> row, Group group) {
    Group first = row.get(0);
    if (first.database != group.database) {
      return false;
    }
    boolean isTogether = first.run.isTogetherWith(group.run, survey.slackMillis());
    if (row.stream().noneMatch(each -> each.command == group.command)) {
      return isTogether && group.pattern == first.pattern && hasOnePattern(row);
    }
    boolean isWithin =
        group.run.firstRevision >= first.run.firstRevision
            && group.run.lastRevision <= first.run.lastRevision;
    // Ids that contain separators divide one kind of key into several patterns.
    return ((isTogether || isWithin) && covers(first.pattern, group))
        || (isTogether && row.stream().allMatch(this::hasNewCommand));
  }

  /** An undo takes each of its commands on each of its patterns, also in pairs that are not new. */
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

  /** Returns null if no undo can take these groups without others. */
  private @Nullable RowSelector selectorOf(List<Group> row) {
    Group first = row.get(0);
    long keyCount = row.stream().mapToLong(each -> each.keys.guess(each.run.count)).sum();
    RowSelector selector = new RowSelector(WriterRow.Kind.GROUP, first.database, keyCount, survey);
    row.forEach(each -> selector.commands.add(each.command));
    selector.lowestRevision =
        row.stream().mapToLong(each -> each.run.firstRevision).min().orElse(0);
    selector.highestRevision =
        row.stream().mapToLong(each -> each.run.lastRevision).max().orElse(0);
    // An undo has one pattern, and must not reach beyond the one that the user has given.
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
        .filter(each -> each.run.lastRevision >= selector.lowestRevision)
        .filter(each -> each.run.firstRevision <= selector.highestRevision)
        .map(each -> each.pattern)
        .filter(each -> selector.match.matches(each.example()))
        .distinct()
        .toList();
  }
}
