package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One row of TIMELINE SUMMARY. Immutable. */
record SummaryRow(SummaryEntry entry) {
  private static final boolean HAS_SIGNS = Charset.defaultCharset().newEncoder().canEncode("×÷");
  private static final String TIMES = HAS_SIGNS ? "×" : "x";
  private static final String BY = HAS_SIGNS ? "÷" : "/";

  /**
   * An address that has written a row's values last.
   *
   * @param explained how many of them the row's rule explains
   */
  record Writer(String address, long values, long explained) {}

  private Reply field(String name) {
    return Words.field(entry.reply(), name);
  }

  byte[] pattern() {
    return Words.bytes(field("pattern"));
  }

  List<Writer> writers() {
    return Words.list(field("writers")).stream()
        .map(Words::list)
        .map(
            each ->
                new Writer(
                    Words.text(each.get(0)), Words.number(each.get(1)), Words.number(each.get(2))))
        .toList();
  }

  /** The addresses whose values the rule explains; empty if that is true of all. */
  List<String> suspects() {
    return Words.list(field("suspects")).stream().map(Words::text).toList();
  }

  /** What has happened to most numbers, as in "x 100"; empty if there is no rule. */
  String rule() {
    if (field("rule") instanceof Reply.Null) {
      return "";
    }
    String kind = Words.text(Words.field(field("rule"), "kind"));
    String amount = Words.text(Words.field(field("rule"), "amount"));
    if (kind.equals("difference")) {
      return amount.startsWith("-") ? "- " + amount.substring(1) : "+ " + amount;
    }
    return (kind.equals("about") ? "about " : "")
        + (amount.matches("0\\.0*1")
            ? BY + " 1" + "0".repeat(amount.length() - 2)
            : TIMES + " " + amount);
  }

  /** The values that the rule does not explain. The row must have a rule. */
  long unexplained() {
    return Words.number(Words.field(field("rule"), "unexplained"));
  }

  boolean isRuleEstimated() {
    return Words.number(Words.field(field("rule"), "estimated")) != 0;
  }

  /** False also if a path has a control character: it has no escape, and a terminal obeys it. */
  boolean hasUndo() {
    return !(field("undo") instanceof Reply.Null)
        && undoList("paths").stream()
            .flatMapToInt(each -> new String(each, UTF_8).chars())
            .noneMatch(Character::isISOControl);
  }

  /** Whether its undo restores whole keys, and so takes back other rows too. */
  boolean isUndoWider() {
    return hasUndo() && isSet("wider");
  }

  private boolean isSet(String flag) {
    return Words.number(Words.field(field("undo"), flag)) != 0;
  }

  private List<byte[]> undoList(String name) {
    return Words.list(Words.field(field("undo"), name)).stream().map(Words::bytes).toList();
  }

  /**
   * The options of {@code heartwood rewind} that undo the row, unquoted. It must have an undo.
   *
   * @param selectors the values of each option with which the summary has selected its writes. A
   *     flag has none
   */
  List<String> undoOptions(Map<String, List<String>> selectors) {
    Reply undo = field("undo");
    return undoOptions(selectors, List.of(Words.field(undo, "to"), Words.field(undo, "until")));
  }

  private List<String> undoOptions(Map<String, List<String>> selectors, List<Reply> interval) {
    Reply undo = field("undo");
    Map<String, List<byte[]>> globs = new LinkedHashMap<>();
    globs.put("--match", List.of(Words.bytes(Words.field(undo, "match"))));
    globs.put("--exclude", undoList("exclude"));
    globs.put("--field", undoList("fields"));
    boolean isEscaped =
        globs.values().stream().flatMap(List::stream).anyMatch(SummaryRow::needsEscapes);
    List<String> words = new ArrayList<>(List.of("--db", Long.toString(entry.number("db"))));
    words.addAll(isEscaped ? List.of("--escaped") : List.of());
    globs.forEach(
        (option, all) -> all.forEach(each -> WriterRow.add(words, option, WriterRow.shown(each))));
    undoList("paths").forEach(each -> WriterRow.add(words, "--path", new String(each, UTF_8)));
    Map<String, List<String>> options = new LinkedHashMap<>(selectors);
    if (!undoList("commands").isEmpty()) {
      options.put(
          "--command", undoList("commands").stream().map(each -> new String(each, UTF_8)).toList());
    }
    Stream.of("deleted", "requeue")
        .filter(this::isSet)
        .forEach(each -> options.put("--" + each, List.of()));
    options.forEach(
        (option, values) -> {
          words.addAll(values.isEmpty() ? List.of(option) : List.of());
          values.forEach(each -> WriterRow.add(words, option, each));
        });
    if (!(Words.field(undo, "on-conflict") instanceof Reply.Null)) {
      WriterRow.add(words, "--on-conflict", Words.text(Words.field(undo, "on-conflict")));
    }
    WriterRow.add(words, "--to", "@" + Words.number(interval.get(0)));
    WriterRow.add(words, "--until", "@" + Words.number(interval.get(1)));
    return words;
  }

  /** The same for only the writes of the {@link #suspects}. */
  List<String> suspectsUndoOptions(Map<String, List<String>> selectors) {
    return undoOptions(withSuspects(selectors));
  }

  /** Whether it has an undo, and values that were written before or after those of its factor. */
  boolean hasIntervalUndo() {
    return hasUndo() && !(field("interval") instanceof Reply.Null);
  }

  /** The undo of only the time of the factor, and of only its suspects if it has any. */
  List<String> intervalUndoOptions(Map<String, List<String>> selectors) {
    return undoOptions(withSuspects(selectors), Words.list(field("interval")));
  }

  private Map<String, List<String>> withSuspects(Map<String, List<String>> selectors) {
    Map<String, List<String>> narrower = new LinkedHashMap<>(selectors);
    if (!suspects().isEmpty()) {
      narrower.put("--address", suspects());
    }
    return narrower;
  }

  private static boolean needsEscapes(byte[] glob) {
    return !WriterRow.shown(glob).equals(new String(glob, UTF_8));
  }

  /**
   * The members of its line of JSON.
   *
   * @param program the words before the options of an undo
   */
  Map<String, @Nullable Object> json(List<String> program, Map<String, List<String>> selectors) {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    members.put("db", entry.number("db"));
    // A star replaces the bytes that are not UTF-8, so the pattern still matches its keys.
    members.put("pattern", new String(pattern(), UTF_8).replaceAll("\uFFFD+", "*"));
    members.put("field", null);
    entry.put(members, "field", "part", "type", "change");
    members.put("keys", entry.number("keys"));
    members.put("values", entry.number("values"));
    members.put("estimated", entry.number("estimated") != 0);
    Map<String, @Nullable Object> example = new LinkedHashMap<>();
    entry.put(example, "key", "name", "old", "new");
    members.put("example", example);
    members.put("rule", rule().isEmpty() ? null : ruleJson());
    members.put("addresses", writers().stream().map(Writer::address).toList());
    members.put("writers", writers().stream().map(SummaryRow::json).toList());
    members.put("suspects", suspects());
    boolean hasSuspects = hasUndo() && !suspects().isEmpty();
    members.put("undo", hasUndo() ? join(program, undoOptions(selectors)) : List.of());
    members.put(
        "undo_suspects", hasSuspects ? join(program, suspectsUndoOptions(selectors)) : List.of());
    members.put(
        "undo_interval",
        hasIntervalUndo() ? join(program, intervalUndoOptions(selectors)) : List.of());
    members.put("undo_wider", isUndoWider());
    return members;
  }

  private Map<String, Object> ruleJson() {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("kind", Words.text(Words.field(field("rule"), "kind")));
    members.put("amount", new BigDecimal(Words.text(Words.field(field("rule"), "amount"))));
    members.put("unexplained", unexplained());
    members.put("estimated", isRuleEstimated());
    return members;
  }

  private static Map<String, Object> json(Writer writer) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("address", writer.address);
    members.put("values", writer.values);
    members.put("explained", writer.explained);
    return members;
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
