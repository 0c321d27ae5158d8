package heartwood.engine.command.settings;

import heartwood.engine.keyspace.settings.PatternList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The signs that a valid list of patterns does not mean what its author wanted. Keys may have any
 * bytes, so such a list is obeyed, with a warning. A character after a backslash raises no doubt.
 */
public enum PatternDoubt {
  COMMA("has a comma, which does not separate patterns", ","),
  OTHER_SEPARATOR("has ; or | after a star, which does not separate patterns", "\\*[;|]"),
  QUOTE(
      "has a quote that counts as a letter of the keys",
      "^\\\\x2[27]|^[^\"']*[\"']$|^[\\u2018-\\u201e]|[\\u2018-\\u201e]$"),
  BLANK(
      "has a tab, a line break or an unusual space, which counts as a letter of the keys",
      "^(?!.*\\\\x(?:0[0-8]|[89a-f].)).*\\\\x0[9ad]|[\\p{Z}\\p{Cf}]"),
  LOST_BYTES("has bytes that were not read as such: write them as \\xHH", "\\ufffd|\\\\x5cx"),
  LETTER_ESCAPE("has \\n, \\r or \\t, which counts as the plain letter", "\\\\[nrt]"),
  PUNCTUATION("is a single punctuation mark, or begins a comment", "^(?:[-=:;|>]|\\\\x5c|//)$|^#"),
  BRACKET("has a star inside [ ], where it is no wildcard", "\\[[^\\]]+\\*"),
  PREFIX("ends with a colon and has no wildcard, so it matches only one key", "^[^*?\\[]*:$"),
  STAR("is a lone *, which matches every key, although other patterns follow", "^\\*+$");

  /** The escapes in a spelling. The group is one that makes its character a plain letter. */
  private static final Pattern ESCAPE =
      Pattern.compile("(\\\\x5c\\\\(?:x..| )|\\\\[^xnrt])|\\\\.", Pattern.DOTALL);

  private static final Pattern ESCAPE_OR_COMMA = Pattern.compile("\\\\.|(,)", Pattern.DOTALL);

  private final String text;

  @SuppressWarnings("ImmutableEnumChecker") // A Pattern is immutable.
  private final Pattern sign;

  PatternDoubt(String text, String sign) {
    this.text = text;
    this.sign = Pattern.compile(sign);
  }

  /** The first doubt about a list of spellings; null if there is none. */
  public static @Nullable PatternDoubt of(List<String> patterns) {
    List<String> bare = patterns.stream().map(PatternDoubt::withoutEscapedLetters).toList();
    for (PatternDoubt doubt : values()) {
      if ((doubt != STAR || (patterns.size() > 1 && PatternList.isStar(patterns.get(0))))
          && bare.stream().anyMatch(each -> doubt.sign.matcher(each).find())) {
        return doubt;
      }
    }
    return null;
  }

  private static String withoutEscapedLetters(String spelling) {
    return ESCAPE
        .matcher(spelling)
        .replaceAll(
            found -> found.group(1) == null ? Matcher.quoteReplacement(found.group()) : "_");
  }

  /** Completes "A pattern …". It names no pattern. */
  public String text() {
    return text;
  }

  /** What to do about it, with both spellings of this list if it has a comma. */
  public String remedy(List<String> patterns) {
    if (this != COMMA) {
      return "Correct it. If the keys do have that character, put a backslash before it, or write ? in its place.";
    }
    String list = String.join(" ", patterns);
    return "Write "
        + quoted(String.join(" ", PatternList.parse(replaceCommas(list, " "))))
        + " for separate patterns, or "
        + quoted(replaceCommas(list, "\\,"))
        + " if the keys have a comma.";
  }

  private static String replaceCommas(String list, String replacement) {
    return ESCAPE_OR_COMMA
        .matcher(list)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(found.group(1) == null ? found.group() : replacement));
  }

  /** A file, a shell and redis-cli all keep the backslashes between single quotes. */
  static String quoted(String list) {
    return "'" + list.replace("\\'", "\\x5c'").replace("'", "\\x27") + "'";
  }
}
