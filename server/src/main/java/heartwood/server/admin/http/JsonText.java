package heartwood.server.admin.http;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.EnumNamingStrategies;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import heartwood.server.report.ClientDetails;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Formats values as one line of JSON. A record has exactly its components as members, and an enum
 * is a word such as {@code pre-candidate}. Thread-safe.
 *
 * <p>The first call loads Jackson, so neither a node's start nor a health check may make one.
 */
public final class JsonText {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
          .enumNamingStrategy(EnumNamingStrategies.KEBAB_CASE)
          .build();

  private JsonText() {}

  /** Formats a part of the status for a reader who may see clients, or not. */
  static String of(Record status, boolean showsClients) {
    return showsClients ? of(status) : withoutClients(of(status));
  }

  public static String of(@Nullable Object value) {
    try {
      return JSON.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A part of the status as JSON, without the {@link ClientDetails} of its events and warnings. */
  static String withoutClients(String json) {
    try {
      JsonNode tree = JSON.readTree(json);
      for (JsonNode each : tree.findParents("text")) {
        ((ObjectNode) each).put("text", ClientDetails.removeFrom(each.get("text").asText()));
      }
      tree.findParents("user").forEach(change -> ((ObjectNode) change).put("user", ""));
      return of(tree);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The components of a record, in their order. */
  static ObjectNode fields(Record parts) {
    return JSON.valueToTree(parts);
  }
}
