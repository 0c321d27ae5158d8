package heartwood.engine.search.query;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.search.schema.ByteStrings;
import heartwood.engine.search.text.Tokenizer;
import heartwood.engine.version.Feature;

/**
 * Reads the symbols, words and parameters of one query, and limits its size. Confined to one
 * thread.
 */
final class QueryScanner {
  static final int END = -1;

  /** Of the text together with each use of a parameter. */
  static final int MAX_BYTES = 4 << 20;

  static final int MAX_PARTS = 65_536;

  /** Other punctuation separates words, like a space. */
  private static final String OPERATORS = "()[]{}|-~*%@$:;\"\\";

  private static final int STEPS_A_BYTE = 30;
  private static final int STEPS_A_PART = 600;
  private static final int COPIES_OF_A_BYTE = 6;
  private static final int BYTES_A_PART = 200;

  private final QueryContext context;
  private final String text;
  private int offset;
  private long byteCount;
  private int partCount;

  QueryScanner(byte[] query, QueryContext context) {
    this.context = context;
    countBytes(query.length);
    text = ByteStrings.of(query);
  }

  /** The byte at the position, or {@link #END}. */
  int current() {
    return at(offset);
  }

  /** Skips what only separates words, and returns the byte after it. */
  int peek() {
    while (current() != END
        && Tokenizer.isSeparator(current())
        && OPERATORS.indexOf(current()) < 0
        && !isAtQuote()
        && !isAt("=>")) {
      offset++;
    }
    return current();
  }

  void skipSpaces() {
    while (current() != END && current() <= ' ') {
      offset++;
    }
  }

  boolean isAt(String symbol) {
    return text.startsWith(symbol, offset);
  }

  /** Takes a symbol if it is right at the position. */
  boolean takeAdjacent(String symbol) {
    boolean isThere = isAt(symbol);
    offset += isThere ? symbol.length() : 0;
    return isThere;
  }

  /** Takes all of the symbols or none. Spaces may stand before each. */
  boolean take(String... symbols) {
    int start = offset;
    for (String symbol : symbols) {
      skipSpaces();
      if (!takeAdjacent(symbol)) {
        context.steps().accept(offset - start);
        offset = start;
        return false;
      }
    }
    return true;
  }

  void expect(String symbol) {
    require(take(symbol), "expected " + symbol);
  }

  /** Whether a word, a negative number or a parameter begins at the position. */
  boolean isAtWord() {
    return isWordByte(offset) || current() == '$' || numberEnd() > offset;
  }

  /** A word, a number or the value of a parameter. */
  String word() {
    if (takeAdjacent("$")) {
      return isCorrected() ? withoutEscapes(parameter(), true) : parameter();
    }
    int start = offset;
    offset = numberEnd();
    return offset > start ? text.substring(start, offset) : name();
  }

  /** The tag between the quotes at the position. */
  String quotedTag() {
    return isCorrected() ? withoutEscapes(quoted(true), false) : quoted(false);
  }

  /** Like {@link #parameter}, for a tag. */
  String tagParameter() {
    return isCorrected() ? withoutEscapes(parameter(), false) : parameter();
  }

  private boolean isCorrected() {
    return context.has(Feature.CORRECTED_QUERIES);
  }

  /**
   * A word loses each escaping backslash, as in a document. A tag keeps one before a letter or
   * digit.
   */
  private static String withoutEscapes(String value, boolean isWord) {
    StringBuilder plain = new StringBuilder();
    for (int i = 0; i < value.length(); i++) {
      if (value.charAt(i) == '\\' && i + 1 < value.length()) {
        char next = value.charAt(i + 1);
        i += isWord || next == '_' || Tokenizer.isSeparator(next) ? 1 : 0;
      }
      plain.append(value.charAt(i));
    }
    return plain.toString();
  }

  /** A run of letters, digits and escaped bytes. */
  String name() {
    require(isWordByte(offset), "expected a word");
    StringBuilder name = new StringBuilder();
    while (isWordByte(offset)) {
      name.append(unescaped());
    }
    return name.toString();
  }

  /** The value of the parameter whose name is at the position. */
  String parameter() {
    String name = name();
    byte[] value = context.parameters().get(name);
    if (value == null) {
      throw new CommandException("No such parameter `" + ByteStrings.shown(name) + "`");
    }
    countBytes(value.length);
    return ByteStrings.of(value);
  }

  /** An argument between brackets or of an attribute, which may be a parameter. */
  String argument() {
    countPart();
    String value = take("$") ? parameter() : upTo(" \t\r\n,;]})|");
    require(!value.isEmpty(), "expected a value");
    take(",");
    return value;
  }

  /** The text before the next of some bytes that is not escaped, without spaces around it. */
  String upTo(String ends) {
    skipSpaces();
    StringBuilder value = new StringBuilder();
    int length = 0;
    while (current() != END && ends.indexOf(current()) < 0) {
      length = current() > ' ' ? value.length() + 1 : length;
      value.append(unescaped());
    }
    return value.substring(0, length);
  }

  /** An apostrophe is a quote only from dialect 2, before a word, and if another one follows. */
  boolean isAtQuote() {
    return current() == '"'
        || (current() == '\''
            && context.dialect() > 1
            && !isWordByte(offset - 1)
            && text.indexOf('\'', offset + 1) > 0);
  }

  /** The text between the quote at the position and the next one of its kind. */
  String quoted(boolean keepsEscapes) {
    int quote = at(offset++);
    int start = offset;
    StringBuilder value = new StringBuilder();
    while (current() != quote) {
      require(current() != END, "expected a closing quote");
      value.append(unescaped());
    }
    offset++;
    return keepsEscapes ? text.substring(start, offset - 1) : value.toString();
  }

  void countPart() {
    Errors.require(++partCount <= MAX_PARTS, "Query has more than " + MAX_PARTS + " parts");
    context.steps().accept(STEPS_A_PART);
    context.memory().accept(BYTES_A_PART);
  }

  void require(boolean condition, String reason) {
    if (!condition) {
      throw error(reason);
    }
  }

  CommandException error(String reason) {
    String rest = text.substring(offset, Math.min(text.length(), offset + 20));
    String near = rest.isEmpty() ? "the end" : ByteStrings.shown(rest);
    return new CommandException(
        "Syntax error at offset " + offset + " near " + near + ": " + reason);
  }

  private void countBytes(long more) {
    byteCount += more;
    Errors.require(byteCount <= MAX_BYTES, "Query has more than " + MAX_BYTES + " bytes");
    context.steps().accept(STEPS_A_BYTE * more);
    context.memory().accept(COPIES_OF_A_BYTE * more);
  }

  private char unescaped() {
    takeAdjacent("\\");
    require(current() != END, "expected a character after the backslash");
    return text.charAt(offset++);
  }

  /** Where a whole word like -1.5 ends. If there is none, the position itself. */
  private int numberEnd() {
    int start = current() == '-' ? offset + 1 : offset;
    int end = digitsEnd(start);
    if (end > start && at(end) == '.' && digitsEnd(end + 1) > end + 1) {
      end = digitsEnd(end + 1);
    }
    context.steps().accept(end - start);
    return end == start || isWordByte(end) ? offset : end;
  }

  private int digitsEnd(int start) {
    int end = start;
    while (at(end) >= '0' && at(end) <= '9') {
      end++;
    }
    return end;
  }

  private boolean isWordByte(int position) {
    return at(position) == '\\' || (at(position) != END && !Tokenizer.isSeparator(at(position)));
  }

  private int at(int position) {
    return position >= 0 && position < text.length() ? text.charAt(position) : END;
  }
}
