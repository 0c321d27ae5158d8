package heartwood.engine.types.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.types.json.path.JsonPath;
import heartwood.engine.types.json.path.RandomPaths;
import heartwood.engine.types.json.text.JsonParser;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.engine.version.ClusterVersion;
import heartwood.resp.RespVersion;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An edit hits exactly the values that matched, even if they are nested or matched repeatedly. */
class JsonMatchesTest {
  private static final String VALUE = "[{\"a\":[7]}]";

  private final JsonRig rig = new JsonRig(RespVersion.RESP2);

  @ParameterizedTest
  @ValueSource(strings = {"DEL", "SET", "ARRINSERT"})
  void agreesWithRebuildingTheDocument(String command) {
    Random random = new Random(1);
    for (int i = 0; i < Integer.getInteger("json.seeds", 1000); i++) {
      String text =
          "{\"a\":" + RandomJsonText.text(new RandomJsonText(random).value(4)) + ",\"\":0}";
      String path = "$.a" + new RandomPaths(random).next().text().substring(1);
      JsonValue root = parse(text);
      List<String> matches =
          JsonPath.parse(path.getBytes(UTF_8), ClusterVersion.LATEST, JsonMeter.NONE)
              .find(root, JsonMeter.NONE)
              .stream()
              .map(JsonMatchesTest::addressOf)
              .toList();
      rig.call("JSON.SET", "k", "$", text);

      switch (command) {
        case "DEL" -> rig.call("JSON.DEL", "k", path);
        case "SET" -> rig.call("JSON.SET", "k", path, VALUE, "XX");
        default -> rig.call("JSON.ARRINSERT", "k", path, "0", VALUE);
      }

      String actual = rig.call("JSON.GET", "k").substring(1);
      assertThat(parse(actual).isSame(parse(rebuilt(root, matches, command))))
          .as("%s in %s gave %s", path, text, actual)
          .isTrue();
    }
  }

  private static String rebuilt(JsonValue value, List<String> matches, String command) {
    int hits = Collections.frequency(matches, addressOf(value));
    if (hits > 0 && command.equals("SET")) {
      return VALUE;
    }
    if (!value.kind().isContainer()) {
      return new String(JsonPrinter.compact(value, JsonMeter.NONE), UTF_8);
    }
    boolean isArray = value.kind() == JsonKind.ARRAY;
    StringJoiner children = new StringJoiner(",", isArray ? "[" : "{", isArray ? "]" : "}");
    Collections.nCopies(isArray ? hits : 0, VALUE).forEach(children::add);
    for (JsonValue child : value.children()) {
      byte[] name = child.name();
      if (!command.equals("DEL") || !matches.contains(addressOf(child))) {
        String label = name == null ? "" : RandomJsonText.text(new String(name, UTF_8)) + ":";
        children.add(label + rebuilt(child, matches, command));
      }
    }
    return children.toString();
  }

  private static String addressOf(JsonValue value) {
    JsonValue parent = value.parent();
    return parent == null ? "" : addressOf(parent) + "/" + value.index();
  }

  private static JsonValue parse(String text) {
    return JsonParser.literal(text.getBytes(UTF_8), JsonMeter.NONE);
  }
}
