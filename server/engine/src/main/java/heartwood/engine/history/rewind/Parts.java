package heartwood.engine.history.rewind;

import heartwood.engine.history.StateWriter;
import heartwood.engine.history.TreeType;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.name.GlobPattern;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields, members and paths to which an undo is limited. Immutable.
 *
 * <pre>
 *   count 4 │ (length 4 │ field …) … │ count 4 │ (steps 4 │ (length 4 │ step …) …) …
 * </pre>
 *
 * @param fields patterns for the members of a {@link MemberType}
 * @param paths for a {@link TreeType}: a pattern for each name on the way from the root
 */
public record Parts(List<GlobPattern> fields, List<List<GlobPattern>> paths) {
  /** No limit: the undo also restores expiries, and creates and deletes keys. */
  public static final Parts ALL = new Parts(List.of(), List.of());

  public boolean isAll() {
    return fields.isEmpty() && paths.isEmpty();
  }

  /** Whether a value of a type can have one of these parts. */
  public boolean areOf(@Nullable KeyType type) {
    return type instanceof MemberType
        ? !fields.isEmpty()
        : type instanceof TreeType && !paths.isEmpty();
  }

  /** Whether a field or member is selected. */
  public boolean hasField(byte[] name, ReadBudget budget) {
    return isAll() || fields.stream().anyMatch(field -> field.matches(name, budget));
  }

  /** Whether a member of a tree is selected, by its own path or by that of an ancestor. */
  public boolean hasPath(List<byte[]> names, ReadBudget budget) {
    return isAll()
        || paths.stream()
            .anyMatch(path -> path.size() <= names.size() && agree(path, names, budget));
  }

  /** Whether a member of a tree is selected, or may have a selected member below it. */
  public boolean leadsToPath(List<byte[]> names, ReadBudget budget) {
    return isAll() || paths.stream().anyMatch(path -> agree(path, names, budget));
  }

  private static boolean agree(List<GlobPattern> path, List<byte[]> names, ReadBudget budget) {
    return IntStream.range(0, Math.min(path.size(), names.size()))
        .allMatch(i -> path.get(i).matches(names.get(i), budget));
  }

  /** The names of the fields; null if one of them has a wildcard. */
  public @Nullable List<byte[]> fieldNames() {
    List<byte[]> names = new ArrayList<>();
    for (GlobPattern field : fields) {
      byte[] name = field.onlyText();
      if (name == null) {
        return null;
      }
      names.add(name);
    }
    return names;
  }

  /** Whether these parts certainly include all of {@code others}. */
  public boolean contain(Parts others, ReadBudget budget) {
    if (isAll() || others.isAll()) {
      return isAll();
    }
    budget.onSteps((long) stepCount() * others.stepCount());
    return others.fields.stream()
            .allMatch(other -> fields.stream().anyMatch(field -> contains(field, other, budget)))
        && others.paths.stream()
            .allMatch(other -> paths.stream().anyMatch(path -> contains(path, other, budget)));
  }

  private static boolean contains(
      List<GlobPattern> path, List<GlobPattern> other, ReadBudget budget) {
    return path.size() <= other.size()
        && IntStream.range(0, path.size())
            .allMatch(i -> contains(path.get(i), other.get(i), budget));
  }

  private static boolean contains(GlobPattern pattern, GlobPattern other, ReadBudget budget) {
    byte[] name = other.onlyText();
    return name != null
        ? pattern.matches(name, budget)
        : Arrays.equals(pattern.bytes(), other.bytes())
            || pattern.matchesAllWith(other.literalPrefix());
  }

  int stepCount() {
    return fields.size() + paths.stream().mapToInt(List::size).sum();
  }

  void encode(StateWriter out) {
    out.patterns(fields).count(paths.size());
    paths.forEach(out::patterns);
  }

  static Parts decode(ByteBuffer in) {
    return new Parts(
        StateWriter.patternsIn(in),
        Stream.generate(() -> StateWriter.patternsIn(in)).limit(in.getInt()).toList());
  }
}
