package heartwood.simulator;

import org.jspecify.annotations.Nullable;

/**
 * Writes JSON for the page: objects and arrays of numbers, booleans and simple strings. Confined to
 * the page.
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

  /**
   * Writes a string, escaping quotes and backslashes and replacing control characters with spaces.
   * That is enough for text from this module and from the page's two input fields.
   */
  Json put(@Nullable String name, @Nullable String value) {
    begin(name);
    if (value == null) {
      text.append("null");
      return this;
    }
    text.append('"');
    for (int i = 0; i < value.length(); i++) {
      char letter = value.charAt(i);
      if (letter == '"' || letter == '\\') {
        text.append('\\');
      }
      text.append(letter < ' ' ? ' ' : letter);
    }
    text.append('"');
    return this;
  }

  private void begin(@Nullable String name) {
    int length = text.length();
    if (length > 0 && "[{".indexOf(text.charAt(length - 1)) < 0) {
      text.append(',');
    }
    if (name != null) {
      text.append('"').append(name).append("\":");
    }
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
