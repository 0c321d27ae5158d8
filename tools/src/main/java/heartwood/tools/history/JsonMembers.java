package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import heartwood.engine.history.diff.Change;
import heartwood.engine.types.json.JsonType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Takes the changes of JSON documents apart. Stateless. */
final class JsonMembers {
  private static final JsonFactory JSON = new JsonFactory();

  /** A plain name, a quoted name or an index. */
  private static final Pattern STEP =
      Pattern.compile("\\.(\\w+)|\\[\"((?:[^\"\\\\]++|\\\\.)*+)\"]|\\[\\d+]");

  private JsonMembers() {}

  /**
   * Turns the change of a whole object or array into one for each value inside. Any other change
   * stays as it is.
   */
  static List<Change> leavesOf(Change change) {
    byte[] name = change.name();
    if (!change.kind().equals("path")
        || name == null
        || change.isCut()
        || !(isContainer(change.before()) || isContainer(change.after()))) {
      return List.of(change);
    }
    try {
      String path = new String(name, UTF_8);
      List<Change> leaves = new ArrayList<>();
      leavesOf(path, change.before()).forEach((at, value) -> leaves.add(leaf(at, value, null)));
      leavesOf(path, change.after()).forEach((at, value) -> leaves.add(leaf(at, null, value)));
      return leaves;
    } catch (IOException beyondTheParsersLimits) {
      return List.of(change);
    }
  }

  private static boolean isContainer(byte @Nullable [] json) {
    return json != null && (json[0] == '{' || json[0] == '[');
  }

  private static Change leaf(String path, byte @Nullable [] before, byte @Nullable [] after) {
    return new Change("path", path.getBytes(UTF_8), null, before, after, false);
  }

  private static Map<String, byte[]> leavesOf(String path, byte @Nullable [] json)
      throws IOException {
    Map<String, byte[]> leaves = new LinkedHashMap<>();
    if (json != null) {
      try (JsonParser parser = JSON.createParser(json)) {
        parser.nextToken();
        collect(parser, json, path, leaves);
      }
    }
    return leaves;
  }

  /** A value keeps its text, with the digits and escapes that the node printed. */
  private static void collect(
      JsonParser parser, byte[] json, String path, Map<String, byte[]> leaves) throws IOException {
    int from = (int) parser.currentTokenLocation().getByteOffset();
    JsonToken first = parser.currentToken();
    int count = 0;
    for (; first.isStructStart() && !parser.nextToken().isStructEnd(); count++) {
      String step = "[" + count + "]";
      if (first == JsonToken.START_OBJECT) {
        step = JsonType.stepTo(parser.currentName().getBytes(UTF_8));
        parser.nextToken();
      }
      collect(parser, json, path + step, leaves);
    }
    if (count == 0) {
      parser.finishToken();
      int to = (int) parser.currentLocation().getByteOffset();
      leaves.put(path, Arrays.copyOfRange(json, from, to));
    }
  }

  /**
   * What {@code --field} may match: each name in a path, and the path up to each step, with or
   * without its {@code $.}.
   */
  static List<String> namesIn(String path) {
    List<String> names = new ArrayList<>(List.of("$"));
    for (Matcher step = STEP.matcher(path); step.find(); ) {
      names.add(path.substring(0, step.end()));
      if (path.startsWith("$.")) {
        names.add(path.substring(2, step.end()));
      }
      if (step.group(1) != null) {
        names.add(step.group(1));
      } else if (step.group(2) != null) {
        names.add(step.group(2).replaceAll("\\\\(.)", "$1"));
      }
    }
    return names;
  }
}
