package heartwood.engine.history.summary;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;
import static java.util.Objects.requireNonNull;

import heartwood.engine.history.Excerpt;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.limit.ReadBudget;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sums up changes into rows, by database, key pattern, part and kind. It takes about half of the
 * command budget at most, and leaves out further changes.
 */
public final class Summary {
  /*
   * Patterns are learned as the keys come, so the first keys of user:NAME get a group each. A
   * refold gives all groups and rows their current patterns, and merges those that then are equal.
   */

  /** The most groups, rows and remembered names together. Further changes are only counted. */
  private static final int MAX_ITEMS = 30_000;

  private static final int KEYS_PER_REFOLD = 1000;

  /** Only this many of the largest groups may absorb others in {@link #joinOddNames}. */
  private static final int MAX_HOSTS = 200;

  private record GroupId(int database, String glob) {}

  private final Keyspace present;
  private final NameFolder keyPatterns = new NameFolder();
  private final Map<GroupId, KeyGroup> groups = new LinkedHashMap<>();
  private int itemCount;
  private int itemCountAtRefold;

  /** About its memory, which the meter counts. */
  private long bytes;

  private long visitedKeyCount;
  private long changedKeyCount;
  private long incompleteKeyCount;

  /** Whether this page has lacked the memory to look at a key, which may belong to any group. */
  private boolean hasSkippedKeys;

  // Whether the current key has a change, and whether one of its changes was left out.
  private boolean hasChange;
  private boolean hasOmission;

  public Summary(Keyspace present) {
    this.present = present;
  }

  /** Adds the changes of a key. Each key must come only once. */
  public void add(int database, byte[] key, ChangeSource source) {
    if (++visitedKeyCount % KEYS_PER_REFOLD == 0 && itemCount != itemCountAtRefold) {
      refold();
    }
    if (isOutOfMemory()) {
      if (!hasSkippedKeys) {
        groups.values().forEach(group -> group.isIncomplete = true);
      }
      hasSkippedKeys = true;
      incompleteKeyCount++;
      return;
    }
    String name = Part.text(Excerpt.of(key, NameFolder.MAX_NAME_BYTES).start());
    int sampleCount = keyPatterns.samples().size();
    long patternBytes = keyPatterns.bytes();
    GroupId id = new GroupId(database, keyPatterns.globOf(name));
    itemCount += keyPatterns.samples().size() - sampleCount;
    keep(keyPatterns.bytes() - patternBytes);
    KeyGroup group = groups.get(id);
    if (group == null && itemCount >= MAX_ITEMS) {
      incompleteKeyCount++;
      return;
    } else if (group == null) {
      group = new KeyGroup(database, id.glob, name);
      groups.put(id, group);
      itemCount++;
      keep(group.ownBytes());
    }
    KeyGroup found = group;
    found.keyCount++;
    hasChange = false;
    hasOmission = false;
    boolean isComplete = source.visit(key, change -> add(found, name, change)) && !hasOmission;
    found.isIncomplete |= !isComplete;
    incompleteKeyCount += isComplete ? 0 : 1;
    changedKeyCount += hasChange ? 1 : 0;
  }

  /** Counts a key without adding rows, for a request that gets a {@link Listing} instead. */
  public void count(byte[] key, ChangeSource source) {
    visitedKeyCount++;
    hasChange = false;
    incompleteKeyCount += source.visit(key, change -> hasChange = true) ? 0 : 1;
    changedKeyCount += hasChange ? 1 : 0;
  }

  private void add(KeyGroup group, String key, PartChange change) {
    hasChange = true;
    if (isOutOfMemory()) {
      hasOmission = true;
      return;
    }
    long groupBytes = group.ownBytes();
    boolean isFull = itemCount >= MAX_ITEMS;
    int sampleCount = group.sampleCount();
    // A full summary learns no more patterns, but still finds the rows of plain names.
    Part globs = isFull ? change.part() : group.fold(change.part());
    itemCount += group.sampleCount() - sampleCount;
    SummaryRow.Id id = new SummaryRow.Id(change.type(), globs, change.kind());
    SummaryRow row = group.rows.get(id);
    long rowBytes = row == null ? 0 : row.bytes();
    if (row == null && isFull) {
      hasOmission = true;
      return;
    } else if (row == null) {
      row = new SummaryRow(group, id, key, change);
      group.rows.put(id, row);
      itemCount++;
    }
    row.add(visitedKeyCount, key, change);
    keep(group.ownBytes() - groupBytes + row.bytes() - rowBytes);
  }

  private boolean isOutOfMemory() {
    return bytes > present.meter().limitBytes() / 2;
  }

  private void keep(long more) {
    bytes += more;
    present.meter().keep(more);
  }

  private void refold() {
    List<KeyGroup> all = List.copyOf(groups.values());
    groups.clear();
    for (KeyGroup group : all) {
      group.glob = keyPatterns.refold(group.glob, group.example, present.budget());
      KeyGroup same = groups.putIfAbsent(new GroupId(group.database, group.glob), group);
      if (same != null) {
        same.addAll(group);
      }
    }
    groups.values().forEach(group -> group.refold(present.budget()));
    itemCount = keyPatterns.samples().size();
    groups.values().forEach(group -> itemCount += itemCountOf(group));
    itemCountAtRefold = itemCount;
    present.budget().onSteps((long) ReadBudget.STEPS_A_ROW * itemCount);
    keep(keyPatterns.bytes() + groups.values().stream().mapToLong(Summary::bytesOf).sum() - bytes);
  }

  private static long bytesOf(KeyGroup group) {
    return group.ownBytes() + group.rows.values().stream().mapToLong(SummaryRow::bytes).sum();
  }

  private static int itemCountOf(KeyGroup group) {
    return 1 + group.rows.size() + group.sampleCount();
  }

  /** The rows. Those of one pattern are together, and the larger ones come first. */
  public List<SummaryRow> rows() {
    refold();
    joinOddNames();
    return groups.values().stream()
        .map(
            group ->
                group.rows.values().stream()
                    .sorted(
                        comparingLong((SummaryRow row) -> -row.keyCount())
                            .thenComparing(row -> row.id.toString()))
                    .toList())
        .filter(rows -> !rows.isEmpty())
        .sorted(
            comparing((List<SummaryRow> rows) -> -rows.get(0).keyCount())
                .thenComparing(rows -> rows.get(0).group.database)
                .thenComparing(rows -> rows.get(0).group.glob))
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Merges groups such as {@code room:lobby} into {@code room:*}. Such names look like no id, so
   * they get their own group at first, and the undo of {@code room:*} would leave them out.
   */
  private void joinOddNames() {
    List<KeyGroup> hosts =
        groups.values().stream()
            .filter(each -> each.glob.contains("*"))
            .sorted(comparingLong(each -> -each.keyCount))
            .limit(MAX_HOSTS)
            .toList();
    for (KeyGroup host : hosts) {
      present.budget().onSteps((long) ReadBudget.STEPS_A_ROW * itemCount);
      if (groups.containsKey(new GroupId(host.database, host.glob))) {
        List<KeyGroup> odd =
            groups.values().stream()
                .filter(each -> host.isPatternOf(each, present.budget()))
                .toList();
        odd.forEach(
            each ->
                host.addAll(requireNonNull(groups.remove(new GroupId(each.database, each.glob)))));
      }
    }
  }

  Collection<KeyGroup> groups() {
    return groups.values();
  }

  /** The number of written keys that it has looked at. */
  public long visitedKeyCount() {
    return visitedKeyCount;
  }

  public long changedKeyCount() {
    return changedKeyCount;
  }

  /** The number of keys whose changes may be missing from the rows. */
  public long incompleteKeyCount() {
    return incompleteKeyCount;
  }

  public void save(CursorWriter out) {
    refold();
    out.number(visitedKeyCount).number(changedKeyCount).number(incompleteKeyCount);
    out.texts(keyPatterns.samples()).each(groups.values(), group -> group.save(out));
  }

  public static Summary load(Keyspace present, CursorReader in) {
    // Joining groups may have added a few items.
    int maxItems = 4 * MAX_ITEMS;
    Summary summary = new Summary(present);
    summary.visitedKeyCount = in.number();
    summary.changedKeyCount = in.number();
    summary.incompleteKeyCount = in.number();
    CursorReader.require(summary.visitedKeyCount >= 0);
    in.texts(maxItems).forEach(summary.keyPatterns::globOf);
    summary.itemCount = summary.keyPatterns.samples().size();
    summary.keep(summary.keyPatterns.bytes());
    in.repeat(
        maxItems,
        () -> {
          KeyGroup group = KeyGroup.load(in, maxItems, summary::keep);
          summary.groups.put(new GroupId(group.database, group.glob), group);
          summary.itemCount += itemCountOf(group);
          CursorReader.require(summary.itemCount <= maxItems);
        });
    return summary;
  }
}
