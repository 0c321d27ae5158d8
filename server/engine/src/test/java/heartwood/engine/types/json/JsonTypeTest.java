package heartwood.engine.types.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.resp.RespVersion;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTypeTest {
  @ParameterizedTest
  @ValueSource(strings = {"plan", "", "a.b", "a\"b", "a\\b", "a\nb", "\0", "é"})
  void thePathOfAConflictLeadsToItsMember(String member) {
    byte[] name = member.getBytes(UTF_8);
    String quoted =
        new String(JsonPrinter.compact(JsonValue.ofString(name), JsonMeter.NONE), UTF_8);
    JsonRig rig = new JsonRig(RespVersion.RESP2);
    rig.call("JSON.SET", "k", "$", "{" + quoted + ":7}");

    String path = new String(JsonType.JSON.pathOf(List.of(name), 100), UTF_8);

    assertThat(rig.call("JSON.GET", "k", path)).isEqualTo("$[7]");
  }
}
