package heartwood.engine.history.summary;

import heartwood.engine.keyspace.limit.ReadBudget;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * The written keys of one database that have one pattern, such as {@code user:*}, and their rows in
 * the summary.
 */
final class KeyGroup {
  /** The memory of a group, besides its texts, folders and rows. */
  private static final int GROUP_BYTES = 400;

  final int database;
  String glob;

  /** The name of one of its keys. */
  final String example;

  /** The number of its written keys, including those that have no net change. */
  long keyCount;

  /** Whether some changes of its keys may be missing from the rows. */
  boolean isIncomplete;

  final Map<SummaryRow.Id, SummaryRow> rows = new LinkedHashMap<>();

  /**
   * Learn the patterns of the names at each depth of a JSON path. The first also takes fields and
   * members.
   */
  private final List<NameFolder> folders = new ArrayList<>();

  KeyGroup(int database, String glob, String example) {
    this.database = database;
    this.glob = glob;
    this.example = NameFolder.cut(example);
  }

  /**
   * Replaces each name of a part with its pattern, such as the field {@code item:17} with {@code
   * item:*}.
   */
  Part fold(Part part) {
    List<String> globs = new ArrayList<>(part.names().size());
    for (String name : part.names()) {
      globs.add(folder(globs.size()).globOf(name));
    }
    return new Part(part.kind(), globs);
  }

  private NameFolder folder(int step) {
    if (step == folders.size()) {
      folders.add(new NameFolder());
    }
    return folders.get(step);
  }

  /** About its memory, without that of its rows. */
  long ownBytes() {
    long bytes = GROUP_BYTES + 2L * (glob.length() + example.length());
    for (NameFolder each : folders) {
      bytes += each.bytes();
    }
    return bytes;
  }

  int sampleCount() {
    int count = 0;
    for (NameFolder each : folders) {
      count += each.samples().size();
    }
    return count;
  }

  /**
   * Whether this group should absorb another: its pattern covers the other's, their names have
   * equally many separators, and they have a row in common.
   */
  boolean isPatternOf(KeyGroup other, ReadBudget budget) {
    return other.database == database
        && !other.glob.equals(glob)
        && other.rows.keySet().stream().anyMatch(rows::containsKey)
        && levelsOf(other.example) == levelsOf(example)
        && NameFolder.covers(glob, other.glob, budget);
  }

  private static long levelsOf(String name) {
    return name.chars().filter(each -> ":/|#".indexOf(each) >= 0).count();
  }

  /** Absorbs a group whose keys now have this group's pattern. */
  void addAll(KeyGroup other) {
    keyCount += other.keyCount;
    isIncomplete |= other.isIncomplete;
    for (int step = 0; step < other.folders.size(); step++) {
      other.folders.get(step).samples().forEach(folder(step)::globOf);
    }
    other.rows.values().forEach(row -> put(row, row.id, false));
  }

  /** Gives each row the current patterns of its names, and merges the rows that then are equal. */
  void refold(ReadBudget budget) {
    List<SummaryRow> all = List.copyOf(rows.values());
    rows.clear();
    for (SummaryRow row : all) {
      List<String> globs = new ArrayList<>(row.id.globs().names());
      for (int step = 0; step < globs.size(); step++) {
        String name = row.example().part().names().get(step);
        globs.set(step, folder(step).refold(globs.get(step), name, budget));
      }
      Part part = new Part(row.id.globs().kind(), globs);
      put(row, new SummaryRow.Id(row.id.type(), part, row.id.kind()), true);
    }
  }

  private void put(SummaryRow row, SummaryRow.Id id, boolean mayShareKeys) {
    row.moveTo(this, id);
    SummaryRow same = rows.putIfAbsent(id, row);
    if (same != null) {
      same.addAll(row, mayShareKeys);
    }
  }

  void save(CursorWriter out) {
    out.number(database).text(glob).text(example).number(keyCount).flag(isIncomplete);
    out.each(folders, each -> out.texts(each.samples()));
    out.each(rows.values(), row -> row.save(out));
  }

  /**
   * @param onLoaded gets the memory of each part that was loaded, and may throw
   */
  static KeyGroup load(CursorReader in, int maxItems, LongConsumer onLoaded) {
    KeyGroup group = new KeyGroup(in.upTo(Short.MAX_VALUE), in.text(), in.text());
    onLoaded.accept(group.ownBytes());
    group.keyCount = in.number();
    group.isIncomplete = in.flag();
    in.repeat(
        SummaryRow.MAX_STEPS,
        () -> {
          NameFolder folder = group.folder(group.folders.size());
          in.texts(maxItems).forEach(folder::globOf);
          onLoaded.accept(folder.bytes());
        });
    in.repeat(
        maxItems,
        () -> {
          SummaryRow row = SummaryRow.load(group, in);
          group.rows.put(row.id, row);
          onLoaded.accept(row.bytes());
        });
    return group;
  }
}
