package heartwood.engine.command.data.history.diff;

import static heartwood.engine.command.Replies.list;
import static heartwood.engine.command.Replies.map;
import static heartwood.engine.command.data.history.diff.DiffRig.ask;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.types.json.text.JsonParser;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A key that is built only from changes. It checks the old value of each. */
final class PatchedKey {
  /** All that has a name, by kind, name and part. */
  private final Map<String, String> named = new HashMap<>();

  private final Map<String, List<String>> entries = new HashMap<>();
  private final List<String> elements = new ArrayList<>();
  private final StringBuilder bytes = new StringBuilder();

  /** Holds a document as the only element of the array "doc". */
  private @Nullable DataServer documents;

  void apply(Map<String, Object> change) {
    assertThat(change.containsKey("cut")).isFalse();
    String kind = String.valueOf(change.get("kind"));
    String name = (String) change.getOrDefault("name", "");
    String part = (String) change.getOrDefault("part", "");
    String old = (String) change.get("old");
    String now = (String) change.get("new");
    assertThat(now).isNotEqualTo(old);
    switch (kind) {
      case "value" -> {
        assertThat(bytes.toString()).isEqualTo(old == null ? "" : old);
        bytes.replace(0, bytes.length(), now == null ? "" : now);
      }
      case "length" -> bytes.setLength(now == null ? 0 : Integer.parseInt(now));
      case "bytes" -> patchBytes(Integer.parseInt(name), old, now);
      case "element" -> splice(elements, Integer.parseInt(name), old, now);
      case "path" -> patchDocument("$[0]" + name.substring(1), old, now);
      case "entry" -> {
        List<String> parts = entries.computeIfAbsent(name, id -> new ArrayList<>());
        splice(
            parts,
            old == null ? parts.size() : 0,
            old == null ? null : part,
            now == null ? null : part);
        splice(parts, old == null ? parts.size() : 0, old, now);
        entries.remove(name, List.of());
      }
      default -> {
        String id = kind + "|" + name + "|" + part;
        assertThat(now == null ? named.remove(id) : named.put(id, now)).as(id).isEqualTo(old);
      }
    }
    if (kind.equals("type") && now == null) {
      assertThat(named.size() + entries.size() + elements.size() + bytes.length()).isZero();
    }
  }

  private static void splice(
      List<String> list, int index, @Nullable String old, @Nullable String now) {
    if (old != null) {
      assertThat(list.remove(index)).isEqualTo(old);
    }
    if (now != null) {
      list.add(index, now);
    }
  }

  private void patchBytes(int offset, @Nullable String old, @Nullable String now) {
    if (old != null) {
      assertThat(bytes.substring(offset, offset + old.length())).isEqualTo(old);
    }
    if (now != null) {
      bytes.setLength(Math.max(bytes.length(), offset));
      bytes.replace(offset, offset + now.length(), now);
    }
  }

  private void patchDocument(String path, @Nullable String old, @Nullable String now) {
    if (documents == null) {
      documents = new DataServer();
    }
    ask(documents, "JSON.SET", "doc", "$", "[]", "NX");
    if (old != null) {
      assertSameJson(ask(documents, "JSON.GET", "doc", path), "[" + old + "]");
    }
    if (now == null) {
      ask(documents, "JSON.DEL", "doc", path);
    } else if (old == null && path.matches("(?s).*\\d]")) {
      int last = path.lastIndexOf('[');
      ask(
          documents,
          "JSON.ARRINSERT",
          "doc",
          path.substring(0, last),
          path.substring(last + 1, path.length() - 1),
          now);
    } else {
      assertThat(ask(documents, "JSON.SET", "doc", path, now, old == null ? "NX" : "XX"))
          .isEqualTo("OK");
    }
  }

  private static void assertSameJson(Object left, Object right) {
    assertThat(left.equals(right) || parse(left).isSame(parse(right)))
        .as("%.500s = %.500s", left, right)
        .isTrue();
  }

  private static JsonValue parse(Object text) {
    return JsonParser.literal(text.toString().getBytes(ISO_8859_1), JsonMeter.NONE);
  }

  boolean exists() {
    return !named.isEmpty();
  }

  /** Compares with what ordinary commands read. */
  void assertEquals(DataServer server, String key) {
    Map<String, Object> real = new HashMap<>();
    String type = ask(server, "TYPE", key).toString();
    real.put("type||", type);
    real.put("expiry||", ask(server, "PEXPIRETIME", key));
    switch (type) {
      case "string" -> assertThat(bytes.toString()).isEqualTo(ask(server, "GET", key));
      case "list" -> assertThat(elements).isEqualTo(ask(server, "LRANGE", key, "0", "-1"));
      case "set" ->
          list(ask(server, "SMEMBERS", key)).forEach(each -> real.put("member|" + each + "|", ""));
      case "zset" ->
          map(ask(server, "ZRANGE", key, "0", "-1", "WITHSCORES"))
              .forEach((member, score) -> real.put("member|" + member + "|", score));
      case "hash" ->
          map(ask(server, "HGETALL", key))
              .forEach(
                  (field, value) -> {
                    real.put("field|" + field + "|", value);
                    real.put(
                        "field-expiry|" + field + "|",
                        list(ask(server, "HPEXPIRETIME", key, "FIELDS", "1", field)).get(0));
                  });
      case "stream" ->
          readStream(map(ask(server, "XINFO", "STREAM", key, "FULL", "COUNT", "0")), real);
      default ->
          assertSameJson(
              ask(requireNonNull(documents), "JSON.GET", "doc"), ask(server, "JSON.GET", key, "$"));
    }
    real.entrySet()
        .removeIf(each -> each.getKey().contains("expiry|") && each.getValue().equals("-1"));
    assertThat(named).as(key).isEqualTo(real);
  }

  private void readStream(Map<String, Object> info, Map<String, Object> real) {
    real.put("last-id||", info.get("last-generated-id"));
    assertThat(entries)
        .isEqualTo(
            map(list(info.get("entries")).stream().flatMap(each -> list(each).stream()).toList()));
    for (Object each : list(info.get("groups"))) {
      Map<String, Object> group = map(each);
      String name = "|" + group.get("name") + "|";
      real.put("group" + name, group.get("last-delivered-id"));
      list(group.get("consumers"))
          .forEach(consumer -> real.put("consumer" + name + map(consumer).get("name"), ""));
      for (Object pending : list(group.get("pending"))) {
        List<?> parts = list(pending);
        real.put(
            "pending" + name + parts.get(0),
            parts.get(3) + " " + parts.get(2) + " " + parts.get(1));
      }
    }
  }
}
