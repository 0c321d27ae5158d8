package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.ByteText;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.console.Plural;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** One row of TIMELINE WRITERS. Immutable. */
record WriterRow(Reply reply) {
  private static final byte[] ALL = {'*'};

  String kind() {
    return Words.text(Words.field(reply, "kind"));
  }

  int database() {
    return (int) number("db");
  }

  long number(String name) {
    return Words.number(Words.field(reply, name));
  }

  List<String> texts(String name) {
    return textsOf(reply, name);
  }

  List<byte[]> patterns() {
    return bytesOf(reply, "patterns");
  }

  boolean hasUndo() {
    return !(Words.field(reply, "undo") instanceof Reply.Null);
  }

  /** The options of {@code heartwood rewind} that undo the row, unquoted. It must have an undo. */
  List<String> undoOptions() {
    Reply undo = Words.field(reply, "undo");
    byte[] match = Words.bytes(Words.field(undo, "match"));
    List<byte[]> excluded = bytesOf(undo, "exclude");
    List<byte[]> fields = bytesOf(undo, "fields");
    boolean isEscaped =
        !isPrintable(match)
            || !excluded.stream().allMatch(WriterRow::isPrintable)
            || !fields.stream().allMatch(WriterRow::isPrintable);
    List<String> words = new ArrayList<>(List.of("--db", Integer.toString(database())));
    if (isEscaped) {
      words.add("--escaped");
    }
    if (!Arrays.equals(match, ALL)) {
      add(words, "--match", textOf(match, isEscaped));
    }
    excluded.forEach(each -> add(words, "--exclude", textOf(each, isEscaped)));
    for (String name : List.of("by", "client")) {
      if (!(Words.field(undo, name) instanceof Reply.Null)) {
        add(words, "--" + name, Words.text(Words.field(undo, name)));
      }
    }
    textsOf(undo, "addresses").forEach(each -> add(words, "--address", each));
    textsOf(undo, "connections").forEach(each -> add(words, "--connection", each));
    textsOf(undo, "commands").forEach(each -> add(words, "--command", each));
    fields.forEach(each -> add(words, "--field", textOf(each, isEscaped)));
    for (String flag : List.of("deleted", "requeue")) {
      if (undoNumber(flag) != 0) {
        words.add("--" + flag);
      }
    }
    if (undoNumber("subtract") != 0) {
      add(words, "--on-conflict", "subtract");
    }
    add(words, "--to", "@" + Words.number(Words.field(undo, "to")));
    add(words, "--until", "@" + Words.number(Words.field(undo, "until")));
    return words;
  }

  /** A number of the row's undo; 0 if it has no undo. */
  long undoNumber(String name) {
    return hasUndo() ? Words.number(Words.field(Words.field(reply, "undo"), name)) : 0;
  }

  /** What a reader must know before running the undo. */
  List<String> warnings() {
    List<String> lines = new ArrayList<>();
    if (number("earlier") != 0) {
      lines.add("These writes may have begun earlier than the search looked.");
    }
    if (undoNumber("others") > 0) {
      lines.add(
          "WARNING: this undo also selects writes that look like the usual traffic, because no option tells them apart: "
              + Plural.number(undoNumber("others"))
              + ".");
    } else if (undoNumber("lookalikes") != 0) {
      lines.add(
          "WARNING: other connections of this address make the same writes, and cannot be told apart. This undo also takes back those in its time.");
    }
    return lines;
  }

  /** A value that begins with a dash could be taken for an option. */
  static void add(List<String> words, String option, String value) {
    words.addAll(value.startsWith("-") ? List.of(option + "=" + value) : List.of(option, value));
  }

  /** A glob that is safe on a terminal. If it has escapes, it needs {@code --escaped}. */
  static String shown(byte[] glob) {
    return textOf(glob, !isPrintable(glob));
  }

  private static String textOf(byte[] glob, boolean isEscaped) {
    if (!isEscaped) {
      return new String(glob, US_ASCII);
    }
    StringBuilder text = new StringBuilder();
    boolean isQuoted = false;
    for (byte each : glob) {
      boolean isQuote = each == '\\' && !isQuoted;
      if (!isQuote) {
        text.append(
            isQuoted || !isPrintable(each) ? ByteText.escape(each) : Character.toString(each));
      }
      isQuoted = isQuote;
    }
    return isQuoted ? text + "\\x5c" : text.toString();
  }

  private static boolean isPrintable(byte[] text) {
    return IntStream.range(0, text.length).allMatch(i -> isPrintable(text[i]));
  }

  private static boolean isPrintable(byte each) {
    return each >= ' ' && each <= '~';
  }

  /**
   * The members of its line of JSON.
   *
   * @param connection the options that name the cluster
   */
  Map<String, Object> json(List<String> connection) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("kind", kind());
    for (String name :
        List.of(
            "db", "first", "first-ms", "last", "last-ms", "keys", "writes", "connection-count")) {
      members.put(name.replace('-', '_'), number(name));
    }
    for (String name : List.of("estimated", "earlier")) {
      members.put(name, number(name) != 0);
    }
    for (String name : List.of("users", "clients", "addresses", "connections", "commands")) {
      members.put(name, texts(name));
    }
    members.put("patterns", unicodePatterns());
    List<String> undo = new ArrayList<>();
    if (hasUndo()) {
      undo.add("rewind");
      undo.addAll(connection);
      undo.addAll(undoOptions());
    }
    members.put("undo", undo);
    members.put("warnings", warnings());
    return members;
  }

  List<String> unicodePatterns() {
    return patterns().stream().map(WriterRow::asUnicode).toList();
  }

  /** A star replaces the bytes that are not UTF-8, so the glob still matches its keys. */
  private static String asUnicode(byte[] glob) {
    return new String(glob, UTF_8).replaceAll("\uFFFD+", "*");
  }

  private static List<String> textsOf(Reply map, String name) {
    return Words.list(Words.field(map, name)).stream().map(Words::text).toList();
  }

  private static List<byte[]> bytesOf(Reply map, String name) {
    return Words.list(Words.field(map, name)).stream().map(Words::bytes).toList();
  }
}
