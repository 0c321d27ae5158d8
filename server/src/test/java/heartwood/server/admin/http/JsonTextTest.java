package heartwood.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonTextTest {
  enum Role {
    PRE_CANDIDATE
  }

  public record Sample(boolean isUp, Role role, @Nullable String leader) {
    public boolean isDown() {
      return !isUp;
    }
  }

  @Test
  void reservedCharactersAreEscaped() {
    assertThat(JsonText.of("a\"b\\c\n\r\t\b\f\u001fé"))
        .isEqualTo("\"a\\\"b\\\\c\\n\\r\\t\\b\\f\\u001fé\"");
  }

  @Test
  void recordHasExactlyItsComponentsInTheirOrder() {
    Sample sample = new Sample(true, Role.PRE_CANDIDATE, null);
    String expected = "{\"isUp\":true,\"role\":\"pre-candidate\",\"leader\":null}";

    assertThat(JsonText.of(sample)).isEqualTo(expected);
    assertThat(JsonText.of(JsonText.fields(sample))).isEqualTo(expected);
  }

  @Test
  void valuesNest() {
    TreeMap<String, Object> map = new TreeMap<>();
    map.put("list", Arrays.asList(1, 2.5, true, null));
    map.put("none", List.of());

    assertThat(JsonText.of(map)).isEqualTo("{\"list\":[1,2.5,true,null],\"none\":[]}");
  }
}
