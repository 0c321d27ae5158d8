package heartwood.server.config;

import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.users.PasswordHash;
import heartwood.resp.ByteText;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Splits a line of redis.conf into words at spaces. Escapes within double quotes are {@code \n \r
 * \t \b \a \" \\ \xHH}, within single quotes {@code \'}; a closing quote ends its word. {@code \x}
 * stands for a byte, which Redis writes in passwords, for example. Several bytes may form a UTF-8
 * character. A password whose bytes are not UTF-8 is replaced by its hash.
 *
 * <p>A list of patterns reads {@code \x} and an escaped space by itself, so both stay as they are.
 * Otherwise the space or byte would split its pattern.
 */
final class ConfigWords {
  private static final Set<String> PASSWORDS =
      Set.of("requirepass", "rescue-password", "masterauth", "primaryauth");

  private static final Pattern LIST_ESCAPE = Pattern.compile(" |x\\p{XDigit}{2}");

  /** The line's UTF-8 bytes, each as one character. */
  private final String line;

  private int at;

  /** Whether the first word has named a setting that lists patterns. */
  private boolean hasPatterns;

  private ConfigWords(String line) {
    this.line = new String(line.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  static List<String> split(String line) throws ConfigException {
    return new ConfigWords(line).words(Integer.MAX_VALUE);
  }

  /**
   * The words of a line in a file, without the comment at its end. A comment begins at a word that
   * starts with {@code #} and follows a value. The first value itself may start with {@code #},
   * because a password may.
   */
  static List<String> splitWithoutComment(String line) throws ConfigException {
    return new ConfigWords(line).words(2);
  }

  /** The comment at the end of such a line, or an empty string. */
  static String comment(String line) throws ConfigException {
    ConfigWords words = new ConfigWords(line);
    words.words(2);
    return decoded(words.line.substring(words.at), "");
  }

  /** Quotes a word for a file, if necessary. */
  static String quoted(String word) {
    boolean plain = !word.isEmpty();
    for (int i = 0; i < word.length(); i++) {
      char letter = word.charAt(i);
      plain &= letter > ' ' && letter != '"' && letter != '\'' && letter != '\\' && letter != '#';
    }
    return plain ? word : '"' + ByteText.ONE_LINE.withShortEscapes("\"\\\n\r\t").of(word) + '"';
  }

  /**
   * Splits the line. After {@code wordsBeforeComment} words, a word that starts with {@code #} ends
   * the line.
   */
  private List<String> words(int wordsBeforeComment) throws ConfigException {
    List<String> words = new ArrayList<>();
    skipBlanks();
    while (at < line.length() && (words.size() < wordsBeforeComment || line.charAt(at) != '#')) {
      words.add(decoded(word(), words.isEmpty() ? "" : words.get(0)));
      if (words.size() == 1) {
        SharedSetting setting = SharedSetting.named(words.get(0).toLowerCase(Locale.ROOT));
        hasPatterns = setting != null && setting.hasPatterns();
      }
      skipBlanks();
    }
    return words;
  }

  private static String decoded(String bytes, String directive) throws ConfigException {
    ByteBuffer buffer = ByteBuffer.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1));
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(buffer).toString();
    } catch (CharacterCodingException e) {
      String name = directive.toLowerCase(Locale.ROOT);
      if (PASSWORDS.contains(name)) {
        return PasswordHash.withoutText(hashOf(bytes));
      }
      if (name.equals("user") && (bytes.startsWith(">") || bytes.startsWith("<"))) {
        return (bytes.startsWith(">") ? "#" : "!")
            + HexFormat.of().formatHex(hashOf(bytes.substring(1)));
      }
      throw new ConfigException("the bytes given by \\x are not UTF-8 text");
    }
  }

  private static byte[] hashOf(String bytes) {
    return PasswordHash.of(bytes.getBytes(StandardCharsets.ISO_8859_1));
  }

  private String word() throws ConfigException {
    StringBuilder word = new StringBuilder();
    while (at < line.length() && !isBlank(line.charAt(at))) {
      char letter = line.charAt(at++);
      if (letter == '"') {
        doubleQuoted(word);
        return word.toString();
      }
      if (letter == '\'') {
        singleQuoted(word);
        return word.toString();
      }
      word.append(letter);
    }
    return word.toString();
  }

  private void doubleQuoted(StringBuilder word) throws ConfigException {
    while (at < line.length()) {
      char letter = line.charAt(at++);
      if (letter == '"') {
        requireEnd();
        return;
      }
      word.append(letter == '\\' && at < line.length() && !isEscapeOfList() ? escaped() : letter);
    }
    throw new ConfigException("Unbalanced quotes in configuration line");
  }

  private boolean isEscapeOfList() {
    return hasPatterns && LIST_ESCAPE.matcher(line).region(at, line.length()).lookingAt();
  }

  private char escaped() {
    char letter = line.charAt(at++);
    if (letter == 'x' && at + 2 <= line.length()) {
      int high = Character.digit(line.charAt(at), 16);
      int low = Character.digit(line.charAt(at + 1), 16);
      if (high >= 0 && low >= 0) {
        at += 2;
        return (char) (16 * high + low);
      }
    }
    return switch (letter) {
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'b' -> '\b';
      case 'a' -> 7;
      default -> letter;
    };
  }

  private void singleQuoted(StringBuilder word) throws ConfigException {
    while (at < line.length()) {
      char letter = line.charAt(at++);
      if (letter == '\'') {
        requireEnd();
        return;
      }
      if (letter == '\\' && line.startsWith("'", at)) {
        letter = line.charAt(at++);
      }
      word.append(letter);
    }
    throw new ConfigException("Unbalanced quotes in configuration line");
  }

  private void requireEnd() throws ConfigException {
    if (at < line.length() && !isBlank(line.charAt(at))) {
      throw new ConfigException("Unbalanced quotes in configuration line");
    }
  }

  private static boolean isBlank(char letter) {
    return letter == ' ' || (letter >= '\t' && letter <= '\r');
  }

  private void skipBlanks() {
    while (at < line.length() && isBlank(line.charAt(at))) {
      at++;
    }
  }
}
