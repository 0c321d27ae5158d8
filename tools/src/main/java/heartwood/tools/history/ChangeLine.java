package heartwood.tools.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An entry of the change feed as a line of JSON. The line is ASCII, so no locale can alter it.
 * Bytes that are not UTF-8 go into {@code key_base64} or {@code value_base64}. Immutable.
 */
final class ChangeLine {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  private final String id;
  private final Map<String, Object> members = new LinkedHashMap<>();

  ChangeLine(Reply entry) {
    id = Words.text(Words.list(entry).get(0));
    List<Reply> fields = Words.list(Words.list(entry).get(1));
    if (!Words.text(fields.get(0)).equals("event")) {
      throw Failure.failed("a real key has the name of this change feed, and hides it");
    }
    members.put("id", id);
    members.put("revision", revision());
    for (int i = 0; i < fields.size(); i += 2) {
      add(Words.text(fields.get(i)), fields.get(i + 1));
    }
  }

  private void add(String name, Reply value) {
    switch (name) {
      case "time", "expires" -> members.put(name, Long.parseLong(Words.text(value)));
      case "last", "truncated" -> members.put(name, true);
      default -> addBytes(name, Words.bytes(value));
    }
  }

  private void addBytes(String name, byte[] bytes) {
    try {
      members.put(
          name, StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException e) {
      members.put(name + "_base64", Base64.getEncoder().encodeToString(bytes));
    }
  }

  String id() {
    return id;
  }

  long revision() {
    return Long.parseLong(id.substring(0, id.indexOf('-')));
  }

  boolean isProgress() {
    return "progress".equals(members.get("event"));
  }

  String json() throws JsonProcessingException {
    return JSON.writeValueAsString(members);
  }
}
