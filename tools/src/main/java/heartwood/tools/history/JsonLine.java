package heartwood.tools.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * Writes keys and values as JSON. A line is ASCII, so no locale can alter it. Bytes that are not
 * UTF-8 go into a member whose name ends in {@code _base64}. Stateless.
 */
final class JsonLine {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  private JsonLine() {}

  static String of(Map<String, ?> members) throws JsonProcessingException {
    return JSON.writeValueAsString(members);
  }

  static void put(Map<String, ? super String> members, String name, byte[] bytes) {
    try {
      members.put(name, text(bytes));
    } catch (CharacterCodingException e) {
      members.put(name + "_base64", Base64.getEncoder().encodeToString(bytes));
    }
  }

  /** If one part is not UTF-8, all are in Base64. */
  static void putAll(Map<String, ? super List<String>> members, String name, List<byte[]> parts) {
    try {
      List<String> texts = new ArrayList<>();
      for (byte[] part : parts) {
        texts.add(text(part));
      }
      members.put(name, texts);
    } catch (CharacterCodingException e) {
      members.put(
          name + "_base64", parts.stream().map(Base64.getEncoder()::encodeToString).toList());
    }
  }

  private static String text(byte[] bytes) throws CharacterCodingException {
    return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
  }
}
