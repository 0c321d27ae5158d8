package heartwood.engine.history.summary;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import heartwood.engine.history.ScalarType;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.TreeType.Shape;
import heartwood.engine.history.TreeType.Tree;
import heartwood.engine.history.diff.Change;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.DiffType;
import heartwood.engine.history.diff.ValuePair;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.collection.MemberType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the parts in which two values of a key differ. Valid within one command. */
final class ValueDiff {
  /**
   * A comparison gives up after this many pages of members, because a page of the summary cannot
   * end within a key.
   */
  private static final int MAX_MEMBER_PAGES = 1000;

  private static final int PAGE_CHANGES = 1000;

  /** An object that is nested deeper than this counts as one value. */
  private static final int MAX_DEPTH = 16;

  /** Gets each part that differs. A null value means that the part is absent. */
  @FunctionalInterface
  interface Visitor {
    void onPart(KeyType type, Part part, byte @Nullable [] before, byte @Nullable [] after);
  }

  private final Keyspace present;
  private final Predicate<Part> isWanted;
  private final Visitor visitor;
  private boolean isComplete = true;
  private boolean omitsArrays;

  ValueDiff(Keyspace present, Predicate<Part> isWanted, Visitor visitor) {
    this.present = present;
    this.isWanted = isWanted;
    this.visitor = visitor;
  }

  /** Lets the visitor get null for both values of a changed array, which may be long. */
  ValueDiff omittingArrays() {
    omitsArrays = true;
    return this;
  }

  /** False if a value was too large to compare all its parts. */
  boolean isComplete() {
    return isComplete;
  }

  /**
   * Visits the parts that differ. A key that is created, deleted or changes its type is one change.
   */
  void compare(KeyVersion older, KeyVersion newer) {
    KeyType type = newer.type() == null ? older.type() : newer.type();
    if (type == null) {
      return;
    } else if (older.type() != newer.type()) {
      visitKey(type, older, newer);
      return;
    }
    if (type instanceof MemberType members) {
      compareMembers(members, older, newer);
    } else if (type instanceof TreeType trees && older.isPagedTree() && newer.isPagedTree()) {
      compareTrees(trees, older, newer);
    } else {
      compareWhole(type, older, newer);
    }
    compareExpiries(type, Part.EXPIRY, older.event.expiry(), newer.event.expiry());
  }

  /**
   * Like {@link #compare}, but also visits each part of a key that is created, deleted or changes
   * its type.
   */
  void compareAllParts(KeyVersion older, KeyVersion newer) {
    compare(older, newer);
    if (older.type() != newer.type()) {
      expand(older.type(), older, newer.absent());
      expand(newer.type(), older.absent(), newer);
    }
  }

  private void expand(@Nullable KeyType type, KeyVersion older, KeyVersion newer) {
    if (type instanceof MemberType members) {
      compareMembers(members, older, newer);
    } else if (type instanceof ScalarType) {
      compareObjects(type, older.text(), newer.text());
    }
  }

  private void visitKey(KeyType type, KeyVersion older, KeyVersion newer) {
    if (isWanted.test(Part.KEY)) {
      visitor.onPart(type, Part.KEY, older.shown(), newer.shown());
    }
  }

  /**
   * Compares two large documents, and prints only the members that differ. Successive versions
   * share most of their pages, which are not even read.
   */
  private void compareTrees(TreeType type, KeyVersion older, KeyVersion newer) {
    long olderMark = older.view().meter().collectedBytes();
    long newerMark = newer.view().meter().collectedBytes();
    Tree was = type.tree(older.view(), older.entry());
    Tree is = type.tree(newer.view(), newer.entry());
    TreeChanges changes = new TreeChanges(type, was, is);
    present.budget().onSteps(is.changesSince(was, changes));
    boolean isReordered = changes.last == null && !is.isSameLeaf(List.of(), was);
    older.view().meter().dropCollectedSince(olderMark);
    newer.view().meter().dropCollectedSince(newerMark);
    if (isReordered) {
      compareWhole(type, older, newer);
    }
  }

  /** Visits the same parts as a comparison of the texts. */
  private final class TreeChanges implements TreeType.Changes {
    private final TreeType type;
    private final Tree older;
    private final Tree newer;

    /** The path that was compared last, with all its members. Null before the first change. */
    private @Nullable List<String> last;

    TreeChanges(TreeType type, Tree older, Tree newer) {
      this.type = type;
      this.older = older;
      this.newer = newer;
    }

    @Override
    public void onChange(List<byte[]> fullPath, Shape olderShape, boolean isArray) {
      List<byte[]> path = fullPath.subList(0, Math.min(fullPath.size(), MAX_DEPTH));
      List<String> names = path.stream().map(Part::text).toList();
      if (last != null
          && names.size() >= last.size()
          && names.subList(0, last.size()).equals(last)) {
        return;
      }
      last = names;
      if (isArray && omitsArrays) {
        visit(type, names.isEmpty() ? Part.KEY : new Part(Part.Kind.PATH, names), null, null);
      } else if (names.isEmpty()) {
        compareTexts(type, older.shown(path), newer.shown(path));
      } else {
        int end = names.size() - 1;
        compareMember(
            type, names.subList(0, end), names.get(end), textAt(older, path), textAt(newer, path));
      }
    }

    private static @Nullable JsonText textAt(Tree tree, List<byte[]> path) {
      return tree.shape(path) == Shape.ABSENT ? null : new JsonText(tree.shown(path));
    }
  }

  private void compareWhole(KeyType type, KeyVersion older, KeyVersion newer) {
    byte[] before = older.text();
    byte[] after = newer.text();
    if (before != null && after != null) {
      compareTexts(type, before, after);
    } else if (older.event.size() != newer.event.size() || !isSame(type, older, newer)) {
      isComplete &= !(type instanceof TreeType);
      visitKey(type, older, newer);
    }
  }

  private boolean isSame(KeyType type, KeyVersion older, KeyVersion newer) {
    present.budget().willVisit(type.rowsOf(older.event.size()));
    return ValueComparison.isSame(newer.view(), newer.entry(), older.view(), older.entry());
  }

  /**
   * Compares two strings or documents, by their members if both are JSON objects. Null stands for
   * an absent key.
   */
  void compareTexts(KeyType type, byte @Nullable [] before, byte @Nullable [] after) {
    if (Arrays.equals(before, after)) {
      return;
    }
    boolean hasMembers = compareObjects(type, before, after);
    if (!hasMembers || before == null || after == null) {
      visit(type, Part.KEY, before, after);
    }
  }

  /**
   * Visits the members that differ. Returns false if none does, or if a text is not a JSON object.
   */
  private boolean compareObjects(KeyType type, byte @Nullable [] before, byte @Nullable [] after) {
    Map<String, JsonText> older = before == null ? Map.of() : new JsonText(before).members();
    Map<String, JsonText> newer = after == null ? Map.of() : new JsonText(after).members();
    return older != null && newer != null && compareMembers(type, List.of(), older, newer);
  }

  private boolean compareMembers(
      KeyType type, List<String> path, Map<String, JsonText> older, Map<String, JsonText> newer) {
    boolean differs = false;
    for (Map.Entry<String, JsonText> each : newer.entrySet()) {
      differs |=
          compareMember(type, path, each.getKey(), older.get(each.getKey()), each.getValue());
    }
    for (Map.Entry<String, JsonText> each : older.entrySet()) {
      if (!newer.containsKey(each.getKey())) {
        differs |= compareMember(type, path, each.getKey(), each.getValue(), null);
      }
    }
    return differs;
  }

  private boolean compareMember(
      KeyType type,
      List<String> parent,
      String name,
      @Nullable JsonText before,
      @Nullable JsonText after) {
    if (before != null && after != null && before.isSame(after)) {
      return false;
    }
    List<String> path = new ArrayList<>(parent);
    path.add(name);
    Part part = new Part(type instanceof TreeType ? Part.Kind.PATH : Part.Kind.STRING_PATH, path);
    Map<String, JsonText> older =
        before == null || path.size() == MAX_DEPTH ? null : before.members();
    Map<String, JsonText> newer =
        after == null || path.size() == MAX_DEPTH ? null : after.members();
    if (older != null && newer != null) {
      return compareMembers(type, path, older, newer);
    } else if (isWanted.test(part)) {
      visit(
          type, part, before == null ? null : before.bytes(), after == null ? null : after.bytes());
    } else {
      // An object that was added or removed may hold a member that is wanted.
      compareMembers(
          type, path, older == null ? Map.of() : older, newer == null ? Map.of() : newer);
    }
    return true;
  }

  private void compareMembers(MemberType type, KeyVersion older, KeyVersion newer) {
    PackedElements before = older.type() == null ? PackedElements.empty(0) : older.packed();
    PackedElements after = newer.type() == null ? PackedElements.empty(0) : newer.packed();
    if (before != null && after != null) {
      comparePacked(type, before, after);
      return;
    }
    List<byte[]> marks = EditMarks.between(present, older, newer);
    ValuePair values =
        new ValuePair(
            older.view(), older.entry(), newer.view(), newer.entry(), marks != null, marks);
    List<byte[]> start = List.of();
    for (int i = 0; i < MAX_MEMBER_PAGES; i++) {
      DiffPage page = new DiffPage(PAGE_CHANGES, DiffPage.MAX_VALUE_BYTES, start, work -> {});
      boolean isLast = ((DiffType) type).diff(values, page);
      present.budget().onSteps(page.work());
      for (Change each : page.take()) {
        Part part = Part.of(Part.Kind.of(each.kind()), requireNonNull(each.name()));
        visit(type, part, each.before(), each.after());
      }
      if (isLast) {
        return;
      }
      start = page.end();
    }
    isComplete = false;
  }

  /**
   * Compares two small collections that are stored in one row each. Most members keep their order,
   * so only the others are looked up.
   */
  private void comparePacked(MemberType type, PackedElements older, PackedElements newer) {
    Part.Kind kind = Part.Kind.of(type.unitKind());
    int expected = older.first();
    for (int at = newer.first(); at < newer.end(); at = newer.next(at)) {
      byte[] name = newer.name(at);
      boolean isInOrder = expected < older.end() && older.compareName(expected, name) == 0;
      int found = isInOrder ? expected : older.find(name);
      expected = isInOrder ? older.next(expected) : expected;
      if (found == PackedElements.NONE) {
        visit(type, Part.of(kind, name), null, shown(type, newer, at));
      } else if (!older.value(found).equals(newer.value(at))) {
        visit(type, Part.of(kind, name), shown(type, older, found), shown(type, newer, at));
      }
    }
    for (int at = expected; at < older.end(); at = older.next(at)) {
      byte[] name = older.name(at);
      if (newer.find(name) == PackedElements.NONE) {
        visit(type, Part.of(kind, name), shown(type, older, at), null);
      }
    }
  }

  private static byte[] shown(MemberType type, PackedElements packed, int position) {
    return type.shown(type.valueIn(packed, position), true);
  }

  void compareExpiries(KeyType type, Part part, long before, long after) {
    if (before != after) {
      visit(type, part, expiryText(before), expiryText(after));
    }
  }

  private static byte @Nullable [] expiryText(long millis) {
    return millis == KeyEntry.NO_EXPIRY ? null : Long.toString(millis).getBytes(US_ASCII);
  }

  private void visit(KeyType type, Part part, byte @Nullable [] before, byte @Nullable [] after) {
    if (isWanted.test(part)) {
      visitor.onPart(type, part, before, after);
    }
  }
}
