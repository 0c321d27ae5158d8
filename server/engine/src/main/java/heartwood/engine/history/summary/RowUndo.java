package heartwood.engine.history.summary;

import heartwood.engine.history.rewind.Parts;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.summary.PartChange.Kind;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.name.GlobPattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of an undo that takes back one row of a summary, in addition to the summary's own
 * selectors. It never changes a field of another row, or one that the request has left out.
 * Immutable.
 *
 * @param commands the ids of the commands that have removed the row's keys
 * @param needsCommands whether the undo must select those commands
 * @param isOfExpiries whether it must select the commands that only set an expiry
 * @param isWider whether it restores whole keys, and so takes back other rows of the pattern too
 */
public record RowUndo(
    long toRevision,
    byte[] match,
    List<byte[]> excluded,
    List<byte[]> fields,
    List<byte[]> paths,
    List<Integer> commands,
    boolean needsCommands,
    boolean isOfExpiries,
    boolean isOnlyDeleted,
    boolean requeues,
    boolean subtracts,
    boolean isWider) {
  /** The most EXCLUDE patterns that REWIND accepts. */
  private static final int MAX_EXCLUDED = 100;

  /** The most question marks with which a field's pattern demands a minimum length. */
  private static final int MAX_DEMANDED_BYTES = 16;

  /** Finds the undos of a complete summary. Confined to one thread. */
  public static final class Finder {
    /** Only this many rows get an undo, because each undo is checked against all other rows. */
    private static final int MAX_ROWS = 1000;

    /**
     * The MATCH and EXCLUDE patterns for the keys of a group.
     *
     * @param excluded null if no patterns tell its keys from those of other groups
     */
    private record Keys(byte[] match, @Nullable List<byte[]> excluded) {}

    private final Summary summary;
    private final ReadBudget budget;
    private final List<GlobPattern> patterns;
    private final Parts asked;
    private final Map<KeyGroup, Keys> keysOfGroups = new HashMap<>();
    private int rowCount;

    /**
     * @param scope the summary's request, with its patterns and parts
     */
    public Finder(Summary summary, UndoScope scope, ReadBudget budget) {
      this.summary = summary;
      this.budget = budget;
      patterns = scope.patterns();
      asked = scope.parts();
    }

    /** Returns null if no options take back the row and leave the other rows' fields alone. */
    public @Nullable RowUndo of(SummaryRow row) {
      Keys keys =
          ++rowCount > MAX_ROWS ? null : keysOfGroups.computeIfAbsent(row.group, this::keysOf);
      if (keys == null || keys.excluded == null) {
        return null;
      }
      List<SummaryRow> others = new ArrayList<>(row.group.rows.values());
      others.remove(row);
      others.forEach(each -> budget.onSteps((long) ReadBudget.STEPS_A_ROW * each.names.size()));
      return RowUndo.of(row, others, asked, keys.match, keys.excluded, budget);
    }

    private Keys keysOf(KeyGroup group) {
      // A request may have a narrower pattern than the row.
      String given = Part.text(patterns.get(0).bytes());
      byte[] glob = Part.bytes(NameFolder.covers(given, group.glob, budget) ? group.glob : given);
      GlobPattern match = new GlobPattern(glob);
      List<byte[]> excluded = new ArrayList<>();
      patterns.stream().skip(1).forEach(each -> excluded.add(each.bytes()));
      for (KeyGroup other : summary.groups()) {
        if (other != group
            && other.database == group.database
            && match.matches(Part.bytes(other.example), budget)) {
          if (excluded.size() == MAX_EXCLUDED
              || NameFolder.matches(other.glob, group.example, budget)) {
            return new Keys(glob, null);
          }
          excluded.add(Part.bytes(other.glob));
        }
      }
      return new Keys(glob, excluded);
    }
  }

  private static @Nullable RowUndo of(
      SummaryRow row,
      List<SummaryRow> others,
      Parts asked,
      byte[] match,
      List<byte[]> excluded,
      ReadBudget budget) {
    Part.Kind part = row.id.globs().kind();
    Kind kind = row.id.kind();
    List<byte[]> fields = part.isField() ? fieldsOf(row, others, asked, budget) : List.of();
    List<byte[]> paths = part == Part.Kind.PATH ? pathsOf(row, others, asked, budget) : List.of();
    boolean isRemoval = kind == Kind.DELETED || kind == Kind.RECREATED || kind == Kind.EMPTIED;
    boolean isWhole = !isRemoval && !isSelectable(part);
    boolean hasOtherFields = others.stream().anyMatch(each -> isSelectable(each.id.globs().kind()));
    boolean isOfExpiries = part == Part.Kind.EXPIRY && hasOtherFields;
    if (fields == null
        || paths == null
        || kind == Kind.EXPIRED
        || !(asked.isAll() || isSelectable(part))
        || (isWhole && hasOtherFields && !isOfExpiries)) {
      return null;
    }
    return new RowUndo(
        row.startRevision,
        match,
        excluded,
        fields,
        paths,
        List.copyOf(row.commands),
        kind == Kind.EMPTIED,
        isOfExpiries,
        isRemoval,
        isRemoval && kind != Kind.EMPTIED && row.id.type().equals("list"),
        row.hasOnlyIntegers && part != Part.Kind.STRING_PATH,
        isWhole && !isOfExpiries && !others.isEmpty());
  }

  private static boolean isSelectable(Part.Kind part) {
    return part.isField() || part == Part.Kind.PATH;
  }

  /**
   * FIELD patterns that match the row's fields, and no field of another row or outside the request;
   * or null. It tries the row's own pattern, its literal names, narrower forms such as {@code
   * item:[0-9]*} and {@code item:???*}, and last the request's patterns.
   */
  private static @Nullable List<byte[]> fieldsOf(
      SummaryRow row, List<SummaryRow> others, Parts asked, ReadBudget budget) {
    String glob = row.id.globs().names().get(0);
    List<String> literals =
        row.names.stream().map(steps -> NameFolder.literal(steps.get(0))).toList();
    List<List<String>> choices = new ArrayList<>();
    if (literals.size() > 1 || row.hasMoreNames) {
      choices.add(List.of(glob));
    }
    if (!row.hasMoreNames) {
      choices.add(literals);
    }
    int star = glob.indexOf('*');
    if (row.hasDigitAtStar && star >= 0) {
      choices.add(List.of(glob.substring(0, star) + "[0-9]" + glob.substring(star)));
    }
    if (star >= 0 && star == glob.lastIndexOf('*') && glob.indexOf('\\') < 0) {
      int count = Math.min(MAX_DEMANDED_BYTES, row.shortestNameBytes - glob.length() + 1);
      choices.add(List.of(glob.replace("*", "?".repeat(Math.max(0, count)) + "*")));
    }
    if (!asked.isAll()) {
      choices.add(asked.fields().stream().map(each -> Part.text(each.bytes())).toList());
    }
    List<String> foreign =
        namesOfOthers(row, others.stream().filter(each -> each.id.globs().kind().isField()))
            .map(steps -> steps.get(0))
            .toList();
    for (List<String> choice : choices) {
      if (asked.contain(new Parts(patternsOf(choice.stream()), List.of()), budget)
          && choice.stream()
              .noneMatch(
                  each ->
                      foreign.stream().anyMatch(name -> NameFolder.matches(each, name, budget)))) {
        return choice.stream().map(Part::bytes).toList();
      }
    }
    return null;
  }

  private static List<GlobPattern> patternsOf(Stream<String> globs) {
    return globs.map(each -> new GlobPattern(Part.bytes(each))).toList();
  }

  /**
   * PATH options that select the row's members; null if they would include those of another row, or
   * any outside the request.
   */
  private static @Nullable List<byte[]> pathsOf(
      SummaryRow row, List<SummaryRow> others, Parts asked, ReadBudget budget) {
    List<List<String>> foreign =
        namesOfOthers(row, others.stream().filter(each -> each.id.globs().kind() == Part.Kind.PATH))
            .toList();
    Part example = row.example().part();
    List<String> steps = example.names();
    boolean isStarTooWide =
        foreign.stream()
            .anyMatch(
                other ->
                    other.size() >= steps.size()
                        && IntStream.range(0, steps.size())
                            .allMatch(i -> row.variesAt(i) || steps.get(i).equals(other.get(i))));
    List<GlobPattern> starred =
        patternsOf(
            IntStream.range(0, steps.size())
                .mapToObj(i -> row.variesAt(i) ? "*" : NameFolder.literal(steps.get(i))));
    if (!isStarTooWide && asked.contain(new Parts(List.of(), List.of(starred)), budget)) {
      return List.of(example.path(row::variesAt));
    } else if (row.hasMoreNames || foreign.stream().anyMatch(other -> isBelow(other, row.names))) {
      return null;
    }
    return row.names.stream().map(each -> new Part(Part.Kind.PATH, each).path(i -> false)).toList();
  }

  private static boolean isBelow(List<String> path, Collection<List<String>> parents) {
    return parents.stream()
        .anyMatch(each -> each.size() <= path.size() && each.equals(path.subList(0, each.size())));
  }

  /**
   * The names in the other rows, except in rows with the same pattern of names. A field that was
   * changed in some keys and added in others has two such rows, which share one undo.
   */
  private static Stream<List<String>> namesOfOthers(SummaryRow row, Stream<SummaryRow> others) {
    return others
        .filter(each -> !each.id.globs().names().equals(row.id.globs().names()))
        .flatMap(each -> each.names.stream());
  }
}
