package heartwood.tools.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.CommandException;
import heartwood.engine.types.json.text.JsonParser;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.rdb.KeyText;
import heartwood.tools.console.Failure;

/**
 * Divides a large JSON document into edits that build it, so that no command needs much of the
 * cluster's memory or time. A string is not divided. Stateless.
 */
final class DocumentParts {
  /** The edits, in their order. */
  interface Edits {
    void set(String path, byte[] text);

    void append(String pathOfArray, byte[] text);
  }

  private static final int MAX_WHOLE_BYTES = 256 << 10;

  /** Each edit repeats its path. Below a longer one, a value stays whole. */
  private static final int MAX_PATH_LETTERS = 1000;

  private DocumentParts() {}

  /** Reads the text of a key, as the cluster would. */
  static JsonValue parse(byte[] key, byte[] text) {
    try {
      return JsonParser.literal(text, JsonMeter.NONE);
    } catch (CommandException e) {
      throw Failure.failed(
          "cannot import the JSON document " + KeyText.quote(key) + ": " + e.getMessage() + ".");
    }
  }

  static void divide(byte[] key, byte[] text, Edits edits) {
    if (text.length <= MAX_WHOLE_BYTES) {
      edits.set("$", text);
    } else {
      JsonValue root = parse(key, text);
      boolean isDivided = isDivided(root, "$");
      edits.set("$", firstText(root, isDivided));
      if (isDivided) {
        addChildren(root, "$", edits);
      }
    }
  }

  private static void addChildren(JsonValue parent, String path, Edits edits) {
    for (JsonValue child : parent.children()) {
      byte[] name = child.name();
      String step = name == null ? "" + child.index() : quoted(name);
      String childPath = path + "[" + step + "]";
      boolean isDivided = isDivided(child, childPath);
      if (name == null) {
        edits.append(path, firstText(child, isDivided));
      } else {
        edits.set(childPath, firstText(child, isDivided));
      }
      if (isDivided) {
        addChildren(child, childPath, edits);
      }
    }
  }

  private static boolean isDivided(JsonValue value, String path) {
    return value.kind().isContainer()
        && path.length() <= MAX_PATH_LETTERS
        && JsonDocument.estimatedBytes(value) > MAX_WHOLE_BYTES;
  }

  /** A value that is divided begins empty. */
  private static byte[] firstText(JsonValue value, boolean isDivided) {
    return isDivided
        ? (value.kind() == JsonKind.ARRAY ? "[]" : "{}").getBytes(UTF_8)
        : JsonPrinter.compact(value, JsonMeter.NONE);
  }

  /** A path has only these two escapes. */
  private static String quoted(byte[] name) {
    return '"' + new String(name, UTF_8).replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
