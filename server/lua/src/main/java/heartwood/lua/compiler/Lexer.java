package heartwood.lua.compiler;

import heartwood.lua.runtime.LuaError;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.NumberParser;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Splits a chunk into tokens. Holds the current token and can look one token ahead. */
final class Lexer {
  private static final int END = -1;

  private final String chunk;
  private final byte[] source;
  private final Map<LuaString, LuaString> strings = new HashMap<>();
  private int position;
  private int lineNumber = 1;

  /**
   * The current token, its value if it is a name, string or number, and the line of the previous
   * token.
   */
  Token token = Token.END_OF_FILE;

  @Nullable Object value;
  int lastLine = 1;

  /** Where the bytes of the current token start and end. */
  private int start;

  private int end;

  Lexer(String chunk, byte[] source) {
    this.chunk = chunk;
    this.source = source;
  }

  /** The lexer's current line. */
  int line() {
    return lineNumber;
  }

  void advance() {
    lastLine = lineNumber;
    value = null;
    token = scan();
    end = position;
  }

  /** Whether the token after the current one is {@code =}. */
  boolean isFollowedByAssign() {
    int savedPosition = position;
    int savedLine = lineNumber;
    int savedLastLine = lastLine;
    int savedStart = start;
    int savedEnd = end;
    Token savedToken = token;
    Object savedValue = value;
    advance();
    boolean isAssign = token == Token.ASSIGN;
    position = savedPosition;
    lineNumber = savedLine;
    lastLine = savedLastLine;
    start = savedStart;
    end = savedEnd;
    token = savedToken;
    value = savedValue;
    return isAssign;
  }

  private int peek() {
    return position < source.length ? source[position] & 0xff : END;
  }

  private int peekAfter() {
    return position + 1 < source.length ? source[position + 1] & 0xff : END;
  }

  private boolean skip(char expected) {
    if (peek() == expected) {
      position++;
      return true;
    }
    return false;
  }

  private Token scan() {
    while (true) {
      start = position;
      int c = peek();
      switch (c) {
        case END -> {
          return Token.END_OF_FILE;
        }
        case '\n', '\r' -> skipLineEnd();
        case ' ', '\t', 11, '\f' -> position++;
        case '-' -> {
          position++;
          if (!skip('-')) {
            return Token.MINUS;
          }
          skipComment();
        }
        case '[' -> {
          int level = longBracketLevel();
          if (level >= 0) {
            value = readLong(level, "string");
            return Token.STRING;
          }
          if (level == -1) {
            position++;
            return Token.LEFT_BRACKET;
          }
          throw errorNear("invalid long string delimiter", text(start, position));
        }
        case '=' -> {
          return eitherOr('=', Token.EQUAL, Token.ASSIGN);
        }
        case '<' -> {
          return eitherOr('=', Token.AT_MOST, Token.LESS);
        }
        case '>' -> {
          return eitherOr('=', Token.AT_LEAST, Token.GREATER);
        }
        case '~' -> {
          return eitherOr('=', Token.NOT_EQUAL, Token.UNKNOWN);
        }
        case '"', '\'' -> {
          value = readString(c);
          return Token.STRING;
        }
        case '.' -> {
          if (isDigit(peekAfter())) {
            return readNumber();
          }
          position++;
          return skip('.') ? (skip('.') ? Token.DOTS : Token.CONCAT) : Token.DOT;
        }
        default -> {
          if (isDigit(c)) {
            return readNumber();
          }
          return isWordPart(c) ? readWord() : readSymbol(c);
        }
      }
    }
  }

  private Token eitherOr(char second, Token two, Token one) {
    position++;
    return skip(second) ? two : one;
  }

  private Token readSymbol(int c) {
    position++;
    return switch (c) {
      case '+' -> Token.PLUS;
      case '*' -> Token.STAR;
      case '/' -> Token.SLASH;
      case '%' -> Token.PERCENT;
      case '^' -> Token.CARET;
      case '#' -> Token.HASH;
      case '(' -> Token.LEFT_PAREN;
      case ')' -> Token.RIGHT_PAREN;
      case '{' -> Token.LEFT_BRACE;
      case '}' -> Token.RIGHT_BRACE;
      case ']' -> Token.RIGHT_BRACKET;
      case ';' -> Token.SEMICOLON;
      case ':' -> Token.COLON;
      case ',' -> Token.COMMA;
      default -> Token.UNKNOWN;
    };
  }

  private Token readWord() {
    while (isWordPart(peek())) {
      position++;
    }
    Token keyword = Token.KEYWORDS.get(text(start, position));
    if (keyword != null) {
      return keyword;
    }
    value = shared(Arrays.copyOfRange(source, start, position));
    return Token.NAME;
  }

  /**
   * Interns a string, so that equal strings in a chunk share one object. This speeds up table
   * lookups.
   */
  private LuaString shared(byte[] bytes) {
    LuaString string = LuaString.wrap(bytes);
    LuaString known = strings.putIfAbsent(string, string);
    return known == null ? string : known;
  }

  private Token readNumber() {
    while (isDigit(peek()) || peek() == '.') {
      position++;
    }
    if (peek() == 'e' || peek() == 'E') {
      position++;
      if (peek() == '+' || peek() == '-') {
        position++;
      }
    }
    while (isWordPart(peek())) {
      position++;
    }
    value = NumberParser.parse(Arrays.copyOfRange(source, start, position));
    if (value == null) {
      throw errorNear("malformed number", text(start, position));
    }
    return Token.NUMBER;
  }

  private void skipLineEnd() {
    int first = peek();
    position++;
    int second = peek();
    if ((second == '\n' || second == '\r') && second != first) {
      position++;
    }
    lineNumber++;
  }

  private void skipComment() {
    if (peek() == '[') {
      int open = position;
      int level = longBracketLevel();
      if (level >= 0) {
        readLong(level, "comment");
        return;
      }
      position = open;
    }
    while (peek() != '\n' && peek() != '\r' && peek() != END) {
      position++;
    }
  }

  /**
   * Returns the level of the long bracket at the current {@code [}: the number of equals signs
   * before the second bracket. Returns -1 for a lone bracket and -2 for a malformed long bracket.
   */
  private int longBracketLevel() {
    int i = position + 1;
    while (i < source.length && source[i] == '=') {
      i++;
    }
    int level = i - position - 1;
    if (i < source.length && source[i] == '[') {
      return level;
    }
    if (level > 0) {
      position = i;
    }
    return level == 0 ? -1 : -2;
  }

  private LuaString readLong(int level, String what) {
    position += level + 2;
    if (peek() == '\n' || peek() == '\r') {
      skipLineEnd();
    }
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    while (true) {
      int c = peek();
      if (c == END) {
        throw errorNear("unfinished long " + what, Token.END_OF_FILE.text);
      } else if (c == ']' && closesLong(level)) {
        position += level + 2;
        return shared(content.toByteArray());
      } else if (c == '\n' || c == '\r') {
        skipLineEnd();
        content.write('\n');
      } else {
        content.write(c);
        position++;
      }
    }
  }

  private boolean closesLong(int level) {
    int last = position + level + 1;
    if (last >= source.length || source[last] != ']') {
      return false;
    }
    for (int i = position + 1; i < last; i++) {
      if (source[i] != '=') {
        return false;
      }
    }
    return true;
  }

  private LuaString readString(int quote) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    position++;
    while (true) {
      int c = peek();
      if (c == quote) {
        position++;
        return shared(content.toByteArray());
      } else if (c == END) {
        throw errorNear("unfinished string", Token.END_OF_FILE.text);
      } else if (c == '\n' || c == '\r') {
        throw errorNear("unfinished string", readSoFar(content));
      }
      position++;
      if (c == '\\') {
        readEscape(content);
      } else {
        content.write(c);
      }
    }
  }

  private String readSoFar(ByteArrayOutputStream content) {
    return text(start, start + 1) + content.toString(StandardCharsets.ISO_8859_1);
  }

  private void readEscape(ByteArrayOutputStream content) {
    int c = peek();
    if (c == END) {
      return; // the loop reports the unfinished string
    }
    if (c == '\n' || c == '\r') {
      skipLineEnd();
      content.write('\n');
      return;
    }
    if (isDigit(c)) {
      int code = 0;
      for (int i = 0; i < 3 && isDigit(peek()); i++) {
        code = code * 10 + peek() - '0';
        position++;
      }
      if (code > 255) {
        throw errorNear("escape sequence too large", readSoFar(content));
      }
      content.write(code);
      return;
    }
    position++;
    content.write(
        switch (c) {
          case 'a' -> 7;
          case 'b' -> '\b';
          case 'f' -> '\f';
          case 'n' -> '\n';
          case 'r' -> '\r';
          case 't' -> '\t';
          case 'v' -> 11;
          default -> c;
        });
  }

  // ---- Errors ----

  /** An error at the current token. */
  LuaError error(String message) {
    String near =
        switch (token) {
          case NAME, STRING, NUMBER -> text(start, end);
          case UNKNOWN -> unknown();
          default -> token.text;
        };
    return errorNear(message, near);
  }

  private String unknown() {
    int c = source[start] & 0xff;
    return c < ' ' || c == 127 ? "char(" + c + ")" : text(start, start + 1);
  }

  private LuaError errorNear(String message, String near) {
    return plainError(message + " near '" + near + "'");
  }

  LuaError plainError(String message) {
    byte[] text = (chunk + ":" + lineNumber + ": " + message).getBytes(StandardCharsets.ISO_8859_1);
    return new LuaError(LuaString.wrap(text));
  }

  private String text(int from, int to) {
    return new String(source, from, to - from, StandardCharsets.ISO_8859_1);
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isWordPart(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || isDigit(c);
  }
}
