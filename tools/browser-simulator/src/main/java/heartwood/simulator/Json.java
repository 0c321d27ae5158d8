package heartwood.simulator;

import org.jspecify.annotations.Nullable;

/**
 * Writes JSON for the page: objects and arrays of numbers, booleans and strings. Confined to the
 * page.
 */
final class Json {
  private final StringBuilder text = new StringBuilder();

  /**
   * Begins an object or an array. It is a named member, or an array element if the name is null.
   */
  Json open(@Nullable String name, char bracket) {
    begin(name);
    text.append(bracket);
    return this;
  }

  Json close(char bracket) {
    text.append(bracket);
    return this;
  }

  Json put(@Nullable String name, long value) {
    begin(name);
    text.append(value);
    return this;
  }

  Json put(@Nullable String name, boolean value) {
    begin(name);
    text.append(value);
    return this;
  }

  Json put(@Nullable String name, @Nullable String value) {
    begin(name);
    if (value == null) {
      text.append("null");
    } else {
      quote(value);
    }
    return this;
  }

  private void quote(String string) {
    text.append('"');
    for (int i = 0; i < string.length(); i++) {
      char letter = string.charAt(i);
      if (letter < ' ' || letter == '"' || letter == '\\') {
        text.append(letter < 0x10 ? "\\u000" : "\\u00").append(Integer.toHexString(letter));
      } else {
        text.append(letter);
      }
    }
    text.append('"');
  }

  private void begin(@Nullable String name) {
    int length = text.length();
    if (length > 0 && "[{".indexOf(text.charAt(length - 1)) < 0) {
      text.append(',');
    }
    if (name != null) {
      quote(name);
      text.append(':');
    }
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
