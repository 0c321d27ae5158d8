package heartwood.engine.history.summary;

import heartwood.engine.history.rewind.WriteSelector;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One row of TIMELINE SUMMARY: the changes of one kind to one part, in the keys of one pattern. An
 * example is "the field {@code price} of {@code product:*} has changed". Its rule is the factor or
 * difference that explains its numbers, if there is one.
 */
public final class SummaryRow {
  /** An example has only the beginning of a longer name or value. */
  static final int MAX_EXAMPLE_BYTES = NameFolder.MAX_NAME_BYTES;

  static final int MAX_STEPS = 16;

  // The memory of a row, and of a step of a name, an address or a rule in it, besides their texts.
  private static final int ROW_BYTES = 700;
  private static final int STEP_BYTES = 60;
  private static final int ITEM_BYTES = 200;

  private static final int MAX_NAMES = 16;
  private static final int MAX_ADDRESSES = WriteSelector.MAX_VALUES;

  /**
   * The rule must explain one in this many values from an address to make it a suspect. For an
   * exact factor, one value is enough.
   */
  private static final int SUSPECT_SHARE = 20;

  /**
   * What the changes of a row have in common.
   *
   * @param globs the part, with a pattern in place of each name
   */
  record Id(String type, Part globs, PartChange.Kind kind) {}

  KeyGroup group;
  Id id;

  /** The first 16 distinct names of its parts, each as the steps of a path. */
  final Set<List<String>> names = new LinkedHashSet<>();

  /** The memory of {@link #names}. */
  private long nameBytes;

  boolean hasMoreNames;

  // What all its field names have in common: a minimum length, and perhaps a digit where the first
  // star of their pattern begins. An undo uses that to leave out the fields of other rows.
  int shortestNameBytes = Integer.MAX_VALUE;
  boolean hasDigitAtStar = true;

  boolean hasOnlyIntegers = true;
  long startRevision;

  /** The ids of the commands that have removed its keys. */
  final Set<Integer> commands = new TreeSet<>();

  private WriteSpan span = WriteSpan.EMPTY;
  private WriteSpan jumps = WriteSpan.EMPTY;
  private long keyCount;
  private long valueCount;
  private boolean isEstimate;

  /** The serial number of the key that was added last, so that each key counts once. */
  private long lastKeyNumber;

  private String exampleKey;
  private PartChange example;
  private final Map<String, Long> countsByAddress = new LinkedHashMap<>();
  private final NumberRules rules = new NumberRules();

  SummaryRow(KeyGroup group, Id id, String key, PartChange first) {
    this.group = group;
    this.id = id;
    exampleKey = NameFolder.cut(key);
    example = first.cut(MAX_EXAMPLE_BYTES);
    startRevision = first.startRevision();
  }

  void add(long keyNumber, String key, PartChange change) {
    keyCount += keyNumber == lastKeyNumber ? 0 : 1;
    lastKeyNumber = keyNumber;
    valueCount++;
    startRevision = Math.min(startRevision, change.startRevision());
    span = span.with(change.writes());
    addName(change.part().names());
    if (change.command() != 0 && commands.size() < WriteSelector.MAX_VALUES) {
      commands.add(change.command());
    }
    String address = change.address();
    boolean isListed = address != null && addWrites(address, 1);
    boolean isTime =
        change.part().kind() == Part.Kind.EXPIRY || change.part().kind() == Part.Kind.FIELD_EXPIRY;
    double before = isTime ? Double.NaN : NumberRules.numberOf(change.before());
    double after = isTime ? Double.NaN : NumberRules.numberOf(change.after());
    hasOnlyIntegers &= before == Math.rint(before) && after == Math.rint(after);
    if (!Double.isNaN(before) && !Double.isNaN(after)) {
      jumps = NumberRules.isJump(before, after) ? jumps.with(change.writes()) : jumps;
      rules.add(before, after, isListed ? address : null);
      NumberRules.Rule leader = rules.leader();
      if (leader != null && !isExampleOf(leader) && leader.explains(before, after)) {
        exampleKey = NameFolder.cut(key);
        example = change.cut(MAX_EXAMPLE_BYTES);
      }
    }
  }

  private boolean isExampleOf(NumberRules.Rule rule) {
    return rule.explains(
        NumberRules.numberOf(example.before()), NumberRules.numberOf(example.after()));
  }

  private boolean addWrites(String address, long count) {
    boolean hasRoom =
        countsByAddress.size() < MAX_ADDRESSES || countsByAddress.containsKey(address);
    if (hasRoom) {
      countsByAddress.merge(address, count, Long::sum);
    }
    return hasRoom;
  }

  private void addName(List<String> steps) {
    if (names.contains(steps)) {
      return;
    }
    boolean isLong = steps.stream().anyMatch(each -> each.length() > MAX_EXAMPLE_BYTES);
    hasMoreNames |= isLong || names.size() == MAX_NAMES;
    if (names.size() < MAX_NAMES) {
      keepName(steps.stream().map(NameFolder::cut).toList());
    }
    if (id.globs.kind().isField()) {
      String name = steps.get(0);
      String glob = id.globs.names().get(0);
      int star = glob.indexOf('\\') < 0 ? glob.indexOf('*') : -1;
      shortestNameBytes = Math.min(shortestNameBytes, name.length());
      hasDigitAtStar &=
          star >= 0 && star < name.length() && name.charAt(star) >= '0' && name.charAt(star) <= '9';
    }
  }

  private void keepName(List<String> steps) {
    if (names.add(steps)) {
      steps.forEach(each -> nameBytes += STEP_BYTES + 2L * each.length());
    }
  }

  /** About its memory. A text counts twice, because the cursor or the reply has it again. */
  long bytes() {
    long textBytes = exampleKey.length() + example.textBytes() + id.globs.nameBytes();
    long itemCount = (long) countsByAddress.size() + rules.candidateCount();
    return ROW_BYTES + 2 * textBytes + nameBytes + ITEM_BYTES * itemCount;
  }

  /** Moves the row to a group, under an id that may have wider patterns. */
  void moveTo(KeyGroup otherGroup, Id otherId) {
    group = otherGroup;
    hasDigitAtStar &= otherId.equals(id);
    id = otherId;
  }

  /**
   * Absorbs a row that now has the same id.
   *
   * @param mayShareKeys whether a key may be counted in both
   */
  void addAll(SummaryRow other, boolean mayShareKeys) {
    long least = Math.max(keyCount, other.keyCount);
    keyCount = Math.min(keyCount + other.keyCount, group.keyCount);
    isEstimate |= other.isEstimate || (mayShareKeys && keyCount > least);
    valueCount += other.valueCount;
    other.names.forEach(this::addName);
    hasMoreNames |= other.hasMoreNames;
    shortestNameBytes = Math.min(shortestNameBytes, other.shortestNameBytes);
    hasDigitAtStar &= other.hasDigitAtStar;
    hasOnlyIntegers &= other.hasOnlyIntegers;
    startRevision = Math.min(startRevision, other.startRevision);
    span = span.with(other.span);
    jumps = jumps.with(other.jumps);
    commands.addAll(other.commands);
    other.countsByAddress.forEach(this::addWrites);
    rules.addAll(other.rules);
    NumberRules.Rule leader = rules.leader();
    if (leader != null && !isExampleOf(leader) && other.isExampleOf(leader)) {
      exampleKey = other.exampleKey;
      example = other.example;
    }
  }

  public int database() {
    return group.database;
  }

  public byte[] pattern() {
    return Part.bytes(group.glob);
  }

  /** The field or path, or a pattern if the row has several. Null if the part has no name. */
  public byte @Nullable [] field() {
    if (names.size() == 1 && !hasMoreNames) {
      return example.part().name();
    }
    return id.globs.kind().isPath() ? example.part().path(this::variesAt) : id.globs.name();
  }

  boolean variesAt(int step) {
    String name = example.part().names().get(step);
    return hasMoreNames
        ? !id.globs.names().get(step).equals(NameFolder.literal(name))
        : names.stream().anyMatch(each -> !each.get(step).equals(name));
  }

  public long keyCount() {
    return keyCount;
  }

  /** The number of changed values. It exceeds the keys if the row has several parts of one key. */
  public long valueCount() {
    return valueCount;
  }

  /** Whether a count may be wrong. */
  public boolean isEstimate() {
    return isEstimate || group.isIncomplete;
  }

  public byte[] exampleKey() {
    return Part.bytes(exampleKey);
  }

  /** One of its changes, which the rule explains if there is one. */
  public PartChange example() {
    return example;
  }

  public NumberRules.@Nullable Rule rule() {
    return rules.best(valueCount, countsByAddress);
  }

  /** For each address, the number of values that it wrote last. */
  public Map<String, Long> countsByAddress() {
    return countsByAddress;
  }

  /** The addresses whose values the rule explains. Empty if that is true of all addresses. */
  public List<String> suspects() {
    NumberRules.Rule rule = rule();
    List<String> suspects =
        countsByAddress.entrySet().stream()
            .filter(
                each ->
                    rule != null
                        && rule.countOf(each.getKey())
                                * (rule.kind == NumberRules.Kind.FACTOR
                                    ? each.getValue()
                                    : SUSPECT_SHARE)
                            >= each.getValue())
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    return suspects.size() == countsByAddress.size() ? List.of() : suspects;
  }

  /**
   * The revisions in which numbers changed at least fivefold, if a power of ten explains the row
   * and other values were written outside them; otherwise null. It covers every such change, not
   * only those that fit the rule, because a value may have got the factor twice.
   */
  public @Nullable WriteSpan spanOfFactor() {
    NumberRules.Rule rule = rule();
    boolean isOfUnit = rule != null && rule.isPowerOfTen();
    return isOfUnit && jumps.isBounded() && !jumps.equals(span) ? jumps : null;
  }

  void save(CursorWriter out) {
    out.text(id.type).text(id.kind.name()).text(id.globs.kind().name()).texts(id.globs.names());
    out.text(exampleKey).texts(example.part().names());
    out.bytes(example.before()).bytes(example.after()).number(startRevision);
    out.each(names, out::texts).flag(hasMoreNames).number(shortestNameBytes).flag(hasDigitAtStar);
    out.number(keyCount).number(valueCount).flag(isEstimate).flag(hasOnlyIntegers);
    out.each(commands, each -> out.number(each));
    saveCounts(countsByAddress, out);
    span.save(out);
    jumps.save(out);
    rules.save(out);
  }

  static SummaryRow load(KeyGroup group, CursorReader in) {
    String type = in.text();
    PartChange.Kind kind = in.choice(PartChange.Kind.class);
    Part globs = new Part(in.choice(Part.Kind.class), in.texts(MAX_STEPS));
    CursorReader.require(!globs.kind().isField() || globs.names().size() == 1);
    String key = in.text();
    Part part = new Part(globs.kind(), namesLike(globs, in));
    PartChange example =
        new PartChange(
            type,
            part,
            kind,
            in.bytesOrNull(),
            in.bytesOrNull(),
            null,
            0,
            WriteSpan.of(0),
            in.number());
    SummaryRow row = new SummaryRow(group, new Id(type, globs, kind), key, example);
    in.repeat(MAX_NAMES, () -> row.keepName(namesLike(globs, in)));
    row.hasMoreNames = in.flag();
    row.shortestNameBytes = in.upTo(Integer.MAX_VALUE);
    row.hasDigitAtStar = in.flag();
    row.keyCount = in.number();
    row.valueCount = in.number();
    row.isEstimate = in.flag();
    row.hasOnlyIntegers = in.flag();
    in.repeat(2 * WriteSelector.MAX_VALUES, () -> row.commands.add(in.upTo(Short.MAX_VALUE)));
    loadCounts(row.countsByAddress, in);
    row.span = WriteSpan.load(in);
    row.jumps = WriteSpan.load(in);
    row.rules.load(in);
    return row;
  }

  private static List<String> namesLike(Part globs, CursorReader in) {
    List<String> names = in.texts(MAX_STEPS);
    CursorReader.require(names.size() == globs.names().size());
    return names;
  }

  static void saveCounts(Map<String, Long> counts, CursorWriter out) {
    out.each(
        counts.entrySet().stream().limit(MAX_ADDRESSES).toList(),
        each -> out.text(each.getKey()).number(each.getValue()));
  }

  static void loadCounts(Map<String, Long> counts, CursorReader in) {
    in.repeat(MAX_ADDRESSES, () -> counts.put(in.text(), in.number()));
  }
}
