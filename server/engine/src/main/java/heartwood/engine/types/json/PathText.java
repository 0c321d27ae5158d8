package heartwood.engine.types.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.history.Excerpt;
import heartwood.engine.types.json.text.Utf8;
import java.io.ByteArrayOutputStream;

/**
 * Writes a path as in {@code $.items[0]["unit price"]}. It keeps only the beginning, because a name
 * can have megabytes. Confined to one command.
 */
final class PathText {
  private final ByteArrayOutputStream start = new ByteArrayOutputStream();
  private final int maxBytes;
  private long length;

  PathText(int maxBytes) {
    this.maxBytes = maxBytes;
    put('$');
  }

  PathText addIndex(long index) {
    put("[" + index + "]");
    return this;
  }

  PathText addName(byte[] name) {
    boolean isWord = isWord(name);
    put(isWord ? "." : "[\"");
    byte[] text =
        Utf8.isValid(name, 0, name.length) ? name : new String(name, UTF_8).getBytes(UTF_8);
    for (byte each : text) {
      if (each == '"' || each == '\\') { // A string in a path has only these two escapes.
        put('\\');
      }
      put(each);
    }
    put(isWord ? "" : "\"]");
    return this;
  }

  Excerpt finish() {
    return new Excerpt(start.toByteArray(), length);
  }

  private static boolean isWord(byte[] name) {
    for (int i = 0; i < name.length; i++) {
      int letter = name[i] | 0x20;
      boolean isDigit = name[i] >= '0' && name[i] <= '9';
      if (!((letter >= 'a' && letter <= 'z') || name[i] == '_' || (isDigit && i > 0))) {
        return false;
      }
    }
    return name.length > 0;
  }

  private void put(String ascii) {
    ascii.chars().forEach(this::put);
  }

  private void put(int each) {
    if (length++ < maxBytes) {
      start.write(each);
    }
  }
}
