package heartwood.lua.library;

import heartwood.lua.runtime.Conversions;
import heartwood.lua.runtime.LuaString;
import heartwood.lua.runtime.Meter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Splits JSON into tokens. */
final class JsonLexer {
  /** The kinds of tokens. Their names appear in error messages. */
  enum Token {
    OBJ_BEGIN,
    OBJ_END,
    ARR_BEGIN,
    ARR_END,
    STRING,
    NUMBER,
    BOOLEAN,
    NULL,
    COLON,
    COMMA,
    END,
    ERROR
  }

  private final Meter meter;
  private final byte[] json;
  private final boolean allowsInvalidNumbers;
  private int position;
  private int tokenStart;
  private Token token = Token.END;
  private @Nullable Object value;
  private @Nullable String error;

  JsonLexer(Meter meter, LuaString json, boolean allowsInvalidNumbers) {
    this.meter = meter;
    this.json = json.unsafeArray();
    this.allowsInvalidNumbers = allowsInvalidNumbers;
  }

  Token token() {
    return token;
  }

  /** The value of the current token, if it is a string, number or boolean. */
  @Nullable Object value() {
    return value;
  }

  /** What is wrong, if the token is an error. */
  @Nullable String error() {
    return error;
  }

  int tokenStart() {
    return tokenStart;
  }

  private int peek() {
    return peek(0);
  }

  /** Returns the byte at a distance ahead, or 0 past the end, as in a C string. */
  private int peek(int distance) {
    return position + distance < json.length ? json[position + distance] & 0xff : 0;
  }

  void advance() {
    int start = position;
    while (peek() == ' ' || peek() == '\t' || peek() == '\n' || peek() == '\r') {
      position++;
    }
    meter.steps(1 + (position - start) / 8);
    meter.compute(2);
    tokenStart = position;
    value = null;
    token = scan();
  }

  private Token scan() {
    int c = peek();
    switch (c) {
      case '{' -> {
        return symbol(Token.OBJ_BEGIN);
      }
      case '}' -> {
        return symbol(Token.OBJ_END);
      }
      case '[' -> {
        return symbol(Token.ARR_BEGIN);
      }
      case ']' -> {
        return symbol(Token.ARR_END);
      }
      case ',' -> {
        return symbol(Token.COMMA);
      }
      case ':' -> {
        return symbol(Token.COLON);
      }
      case '"' -> {
        return string();
      }
      case 0 -> {
        return Token.END;
      }
      default -> {
        return word(c);
      }
    }
  }

  private Token symbol(Token symbol) {
    position++;
    return symbol;
  }

  private Token fail(String message) {
    error = message;
    tokenStart = position;
    return Token.ERROR;
  }

  private Token word(int c) {
    if (c == '-' || Characters.isDigit(c)) {
      return !allowsInvalidNumbers && isInvalidNumber() ? fail("invalid number") : number();
    } else if (skip("true")) {
      value = true;
      return Token.BOOLEAN;
    } else if (skip("false")) {
      value = false;
      return Token.BOOLEAN;
    } else if (skip("null")) {
      return Token.NULL;
    }
    return allowsInvalidNumbers && isInvalidNumber() ? number() : fail("invalid token");
  }

  private boolean skip(String word) {
    for (int i = 0; i < word.length(); i++) {
      if (peek(i) != word.charAt(i)) {
        return false;
      }
    }
    position += word.length();
    return true;
  }

  // ---- Numbers ----

  /** Whether the next token is a number that C accepts but JSON does not. */
  private boolean isInvalidNumber() {
    if (peek() == '+') {
      return true;
    }
    int sign = peek() == '-' ? 1 : 0;
    if (peek(sign) == '0') {
      return (peek(sign + 1) | 0x20) == 'x' || Characters.isDigit(peek(sign + 1));
    }
    return hasWord(sign, "inf") || hasWord(sign, "nan");
  }

  private boolean hasWord(int distance, String word) {
    for (int i = 0; i < word.length(); i++) {
      if ((peek(distance + i) | 0x20) != word.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  private Token number() {
    int end = numberEnd();
    meter.steps(Math.max(0, end - position) / 4);
    meter.requireFree((Conversions.PARSER_BYTES_PER_BYTE + 1L) * (end - position));
    Double number =
        end < 0 ? null : Conversions.parse(Arrays.copyOfRange(json, position, end), meter);
    if (number == null) {
      return fail("invalid number");
    }
    position = end;
    value = number;
    return Token.NUMBER;
  }

  /** The end of the longest text from here that C reads as a number; -1 if there is none. */
  private int numberEnd() {
    int sign = peek() == '-' || peek() == '+' ? 1 : 0;
    if (hasWord(sign, "infinity")) {
      return position + sign + 8;
    } else if (hasWord(sign, "inf") || hasWord(sign, "nan")) {
      return position + sign + 3;
    }
    boolean isHex = peek(sign) == '0' && (peek(sign + 1) | 0x20) == 'x';
    boolean hasHexDigits =
        isHex
            && (Characters.isHexDigit(peek(sign + 2))
                || (peek(sign + 2) == '.' && Characters.isHexDigit(peek(sign + 3))));
    int i = hasHexDigits ? sign + 2 : sign;
    int digits = 0;
    boolean hasPoint = false;
    while (true) {
      int c = peek(i);
      if (hasHexDigits ? Characters.isHexDigit(c) : Characters.isDigit(c)) {
        digits++;
      } else if (c == '.' && !hasPoint) {
        hasPoint = true;
      } else {
        break;
      }
      i++;
    }
    if (digits == 0) {
      return -1;
    }
    if ((peek(i) | 0x20) == (hasHexDigits ? 'p' : 'e')) {
      int exponent = i + (peek(i + 1) == '-' || peek(i + 1) == '+' ? 2 : 1);
      if (Characters.isDigit(peek(exponent))) {
        i = exponent;
        while (Characters.isDigit(peek(i))) {
          i++;
        }
      }
    }
    return position + i;
  }

  // ---- Strings ----

  private Token string() {
    position++;
    ByteBuilder text = new ByteBuilder(meter);
    int plain = position;
    while (peek() != '"') {
      if (peek() == 0) {
        return fail("unexpected end of string");
      }
      if (peek() != '\\') {
        position++;
        continue;
      }
      text.append(json, plain, position);
      int escaped = escaped(peek(1));
      if (escaped >= 0) {
        text.append(escaped);
        position += 2;
      } else if (peek(1) != 'u') {
        return fail("invalid escape code");
      } else if (!unicode(text)) {
        return fail("invalid unicode escape code");
      }
      plain = position;
    }
    text.append(json, plain, position);
    position++;
    value = text.toLuaString();
    return Token.STRING;
  }

  private static int escaped(int c) {
    return switch (c) {
      case '"', '\\', '/' -> c;
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      default -> -1;
    };
  }

  /** Decodes a Unicode escape or a surrogate pair, and appends it as UTF-8. */
  private boolean unicode(ByteBuilder text) {
    int code = hexadecimal(2);
    int length = 6;
    if (code >= 0xd800 && code < 0xe000) {
      int low = peek(6) == '\\' && peek(7) == 'u' ? hexadecimal(8) : -1;
      if (code >= 0xdc00 || low < 0xdc00 || low >= 0xe000) {
        return false;
      }
      code = Character.toCodePoint((char) code, (char) low);
      length = 12;
    }
    if (code < 0) {
      return false;
    }
    meter.steps(1);
    if (code < 0x80) {
      text.append(code);
    } else {
      text.append(LuaString.of(Character.toString(code)));
    }
    position += length;
    return true;
  }

  private int hexadecimal(int distance) {
    int code = 0;
    for (int i = 0; i < 4; i++) {
      int digit = Character.digit(peek(distance + i), 16);
      if (digit < 0) {
        return -1;
      }
      code = code << 4 | digit;
    }
    return code;
  }
}
