package heartwood.engine.history.summary;

import static heartwood.engine.history.summary.JsonMembers.ABSENT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import heartwood.engine.history.Excerpt;
import heartwood.engine.history.JsonSlice;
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
import heartwood.engine.keyspace.limit.ReadBudget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parts in which two values of a key differ. It counts its steps and its memory, so any
 * call may end with a {@code LargeChangeException}. Valid within one command.
 */
final class ValueDiff {
  /**
   * A comparison gives up after this many pages of members, because a page of the summary cannot
   * end within a key.
   */
  private static final int MAX_MEMBER_PAGES = 1000;

  private static final int PAGE_CHANGES = 1000;

  /** An object that is nested deeper than this counts as one value. */
  private static final int MAX_DEPTH = 16;

  /** Chooses the parts to visit, by their whole names. */
  @FunctionalInterface
  interface Filter {
    Filter ALL = (kind, names) -> true;

    boolean wants(Part.Kind kind, List<byte[]> names);
  }

  /**
   * Gets each part that differs. A null value means that the part is absent, and a long one is
   * {@linkplain Part#shortened shortened}.
   */
  @FunctionalInterface
  interface Visitor {
    void onPart(KeyType type, Part part, byte @Nullable [] before, byte @Nullable [] after);
  }

  private final Keyspace present;
  private final Filter filter;
  private final Visitor visitor;

  /** The names that lead to the member of a JSON object that is being compared. */
  private final List<byte[]> path = new ArrayList<>();

  /** The same names as a {@link Part} has them, so that the members below them share them. */
  private final List<String> steps = new ArrayList<>();

  private boolean isComplete = true;
  private boolean omitsArrays;

  ValueDiff(Keyspace present, Filter filter, Visitor visitor) {
    this.present = present;
    this.filter = filter;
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
    if (filter.wants(Part.Kind.KEY, List.of())) {
      report(type, Part.KEY, older.shown(), newer.shown());
    }
  }

  /**
   * Compares two large documents, and prints only the members that differ. Successive versions
   * share most of their pages, which are not even read.
   */
  private void compareTrees(TreeType type, KeyVersion older, KeyVersion newer) {
    long mark = present.meter().collectedBytes();
    Tree was = type.tree(older.view(), older.entry());
    Tree is = type.tree(newer.view(), newer.entry());
    TreeChanges changes = new TreeChanges(type, was, is);
    present.budget().onSteps(is.changesSince(was, changes));
    boolean isReordered = !changes.hasChange && !is.isSameLeaf(List.of(), was);
    leaveTo(0);
    present.meter().dropCollectedSince(mark);
    if (isReordered) {
      compareWhole(type, older, newer);
    }
  }

  /** Visits the same parts as a comparison of the texts. */
  private final class TreeChanges implements TreeType.Changes {
    private final TreeType type;
    private final Tree older;
    private final Tree newer;

    /** Whether {@link #path} was compared, with all its members. */
    private boolean hasChange;

    TreeChanges(TreeType type, Tree older, Tree newer) {
      this.type = type;
      this.older = older;
      this.newer = newer;
    }

    @Override
    public void onChange(List<byte[]> fullPath, Shape olderShape, boolean isArray) {
      int depth = Math.min(fullPath.size(), MAX_DEPTH);
      int shared = 0;
      while (shared < Math.min(depth, path.size())
          && Arrays.equals(path.get(shared), fullPath.get(shared))) {
        shared++;
      }
      if (hasChange && shared == path.size()) {
        return;
      }
      hasChange = true;
      leaveTo(shared);
      fullPath.subList(shared, depth).forEach(ValueDiff.this::enter);
      if (isArray && omitsArrays) {
        visitPath(type, null, null);
      } else {
        compareExcerpts(textOf(older), textOf(newer));
      }
    }

    private @Nullable Excerpt textOf(Tree tree) {
      if (tree.shape(path) == Shape.ABSENT) {
        return null;
      }
      Excerpt text = tree.shown(path, KeyVersion.maxTextBytes(present));
      // A text that is cut is only shown.
      return text.isCut() ? new Excerpt(Part.shortened(text.start()), text.length()) : text;
    }

    private void compareExcerpts(@Nullable Excerpt was, @Nullable Excerpt is) {
      byte[] before = was == null ? null : was.start();
      byte[] after = is == null ? null : is.start();
      if ((was != null && was.isCut()) || (is != null && is.isCut())) {
        isComplete = false;
        visitPath(type, shortened(before), shortened(after));
      } else if (path.isEmpty()) {
        compareTexts(type, before, after);
      } else {
        long bytes = collect(before, after);
        compareMember(
            type,
            before == null ? null : new JsonSlice(before),
            after == null ? null : new JsonSlice(after));
        present.meter().collect(-bytes);
      }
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
      visitPath(type, shortened(before), shortened(after));
    }
  }

  /**
   * Visits the members that differ. Returns false if none does, or if a text is not a JSON object.
   */
  private boolean compareObjects(KeyType type, byte @Nullable [] before, byte @Nullable [] after) {
    long bytes = collect(before, after);
    JsonSlice older = before == null ? JsonSlice.EMPTY_OBJECT : new JsonSlice(before);
    JsonSlice newer = after == null ? JsonSlice.EMPTY_OBJECT : new JsonSlice(after);
    int[] pairs = JsonMembers.differences(present, older, newer);
    boolean differs = pairs != null && compareMembers(type, older, newer, pairs);
    present.meter().collect(-bytes);
    return differs;
  }

  /** Counts the memory of two texts, and returns it. */
  private long collect(byte @Nullable [] before, byte @Nullable [] after) {
    long bytes = (long) Listing.lengthOf(before) + Listing.lengthOf(after);
    present.meter().collect(bytes);
    return bytes;
  }

  /**
   * Compares the members of the objects at {@link #path}. Returns whether one differs.
   *
   * @param pairs as from {@link JsonMembers#differences}
   */
  private boolean compareMembers(KeyType type, JsonSlice older, JsonSlice newer, int[] pairs) {
    long bytes = (long) Integer.BYTES * pairs.length;
    present.meter().collect(bytes);
    boolean differs = false;
    for (int i = 0; i < pairs.length; i += 2) {
      int was = pairs[i];
      int is = pairs[i + 1];
      enter(requireNonNull(is == ABSENT ? older.nameAt(was) : newer.nameAt(is)));
      differs |=
          compareMember(
              type,
              was == ABSENT ? null : older.valueAt(was),
              is == ABSENT ? null : newer.valueAt(is));
      leaveTo(path.size() - 1);
    }
    present.meter().collect(-bytes);
    return differs;
  }

  /** Compares the values at {@link #path}. Returns whether they differ. */
  private boolean compareMember(
      KeyType type, @Nullable JsonSlice before, @Nullable JsonSlice after) {
    present.budget().onRow();
    boolean isDeepest = path.size() == MAX_DEPTH;
    if (before != null && after != null) {
      if (before.isSame(after)) {
        return false;
      }
      int[] pairs = isDeepest ? null : JsonMembers.differences(present, before, after);
      if (pairs != null) {
        return compareMembers(type, before, after, pairs);
      }
    }
    boolean isWanted =
        visitPath(
            type,
            before == null ? null : Part.shortened(before),
            after == null ? null : Part.shortened(after));
    if (!isWanted && !isDeepest) {
      // An object that was added or removed may hold a member that is wanted.
      JsonSlice older = JsonMembers.objectOrEmpty(present, before);
      JsonSlice newer = JsonMembers.objectOrEmpty(present, after);
      compareMembers(
          type, older, newer, requireNonNull(JsonMembers.differences(present, older, newer)));
    }
    return true;
  }

  private void enter(byte[] name) {
    present.budget().onSteps(name.length);
    present.meter().collect(name.length);
    path.add(name);
    steps.add(Part.text(Part.shortened(name)));
  }

  /** Shortens {@link #path} to so many names. */
  private void leaveTo(int depth) {
    while (path.size() > depth) {
      present.meter().collect(-path.remove(path.size() - 1).length);
      steps.remove(steps.size() - 1);
    }
  }

  /** Visits the member at {@link #path}, or the key if that is empty. False if it is not wanted. */
  private boolean visitPath(KeyType type, byte @Nullable [] before, byte @Nullable [] after) {
    Part.Kind ofMember = type instanceof TreeType ? Part.Kind.PATH : Part.Kind.STRING_PATH;
    Part.Kind kind = path.isEmpty() ? Part.Kind.KEY : ofMember;
    boolean isWanted = filter.wants(kind, path);
    if (isWanted) {
      report(type, new Part(kind, List.copyOf(steps)), before, after);
    }
    return isWanted;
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
        visitMember(
            type,
            Part.Kind.of(each.kind()),
            requireNonNull(each.name()),
            each.before(),
            each.after());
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
        visitMember(type, kind, name, null, shown(type, newer, at));
      } else if (!older.value(found).equals(newer.value(at))) {
        visitMember(type, kind, name, shown(type, older, found), shown(type, newer, at));
      }
    }
    for (int at = expected; at < older.end(); at = older.next(at)) {
      byte[] name = older.name(at);
      if (newer.find(name) == PackedElements.NONE) {
        visitMember(type, kind, name, shown(type, older, at), null);
      }
    }
  }

  private static byte[] shown(MemberType type, PackedElements packed, int position) {
    return type.shown(type.valueIn(packed, position), true);
  }

  void compareExpiries(KeyType type, Part part, long before, long after) {
    if (before != after
        && filter.wants(part.kind(), part.names().stream().map(Part::bytes).toList())) {
      report(type, part, expiryText(before), expiryText(after));
    }
  }

  private static byte @Nullable [] expiryText(long millis) {
    return millis == KeyEntry.NO_EXPIRY ? null : Long.toString(millis).getBytes(US_ASCII);
  }

  private void visitMember(
      KeyType type,
      Part.Kind kind,
      byte[] name,
      byte @Nullable [] before,
      byte @Nullable [] after) {
    if (filter.wants(kind, List.of(name))) {
      report(type, Part.of(kind, name), shortened(before), shortened(after));
    }
  }

  private void report(KeyType type, Part part, byte @Nullable [] before, byte @Nullable [] after) {
    present.budget().onSteps(ReadBudget.STEPS_A_ROW + (long) part.nameBytes());
    visitor.onPart(type, part, before, after);
  }

  private static byte @Nullable [] shortened(byte @Nullable [] value) {
    return value == null ? null : Part.shortened(value);
  }
}
