package heartwood.engine.types.json;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.data.DocumentType;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.json.path.JsonPath;
import heartwood.engine.types.json.path.StepLimit;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.engine.version.Feature;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A JSON document as indexes see it. An identifier is a path. Valid until the next write. */
record JsonContent(Keyspace keyspace, KeyEntry entry) implements DocumentType.Content {
  /** An index's path must select the same values at every moment and in every later version. */
  static JsonPath path(byte[] identifier, JsonMeter meter) {
    return JsonPath.parse(identifier, Feature.CORRECTED_JSON_FILTERS.since(), meter);
  }

  @Override
  public void visit(byte[] identifier, DocumentType.Visitor visitor) {
    JsonMeter meter = new VisitorMeter(visitor);
    for (JsonValue match : path(identifier, meter).find(root(meter), meter)) {
      if (match.kind() == JsonKind.ARRAY) {
        match.children().forEach(element -> visitOne(element, visitor, meter));
        visitor.endArray();
      } else {
        visitOne(match, visitor, meter);
      }
    }
  }

  private static void visitOne(JsonValue value, DocumentType.Visitor visitor, JsonMeter meter) {
    switch (value.kind()) {
      case NULL -> visitor.nullValue();
      case BOOLEAN -> visitor.bool(value.asBoolean());
      case INTEGER, NUMBER -> visitor.number(value.asDouble());
      case ARRAY, OBJECT -> visitor.container();
      case STRING -> {
        meter.requireFree(value.size());
        visitor.string(ByteBuffer.wrap(value.asString()));
      }
    }
  }

  @Override
  public byte @Nullable [] shown(byte[] identifier, boolean asArray) {
    long mark = keyspace.meter().collectedBytes();
    JsonMeter meter = new StepLimit(keyspace);
    JsonPath path = tryParse(identifier, meter);
    byte[] shown = path == null ? null : asArray ? all(path, meter) : first(path, meter);
    keyspace.meter().dropCollectedSince(mark);
    return shown;
  }

  /** RediSearch shows nothing for a malformed path. */
  private static @Nullable JsonPath tryParse(byte[] identifier, JsonMeter meter) {
    try {
      return path(identifier, meter);
    } catch (CommandException malformed) {
      return null;
    }
  }

  private byte @Nullable [] first(JsonPath path, JsonMeter meter) {
    JsonValue match = path.first(root(meter), meter);
    if (match == null) {
      return null;
    }
    return switch (match.kind()) {
      case NULL -> null;
      case STRING -> match.asString();
      case BOOLEAN -> new byte[] {(byte) (match.asBoolean() ? '1' : '0')};
      default -> JsonPrinter.compact(match, meter);
    };
  }

  private byte @Nullable [] all(JsonPath path, JsonMeter meter) {
    List<JsonValue> matches = path.find(root(meter), meter);
    return matches.isEmpty() ? null : JsonType.asArray(matches, meter);
  }

  @Override
  public void forEachShown(boolean asArray, BiConsumer<byte[], byte[]> action) {
    byte[] root = {'$'};
    byte[] text = shown(root, asArray);
    if (text != null) {
      action.accept(root, text);
    }
  }

  private JsonValue root(JsonMeter meter) {
    return new JsonDocument(keyspace, entry, JsonType.JSON, meter).root();
  }

  private record VisitorMeter(DocumentType.Visitor visitor) implements JsonMeter {
    @Override
    public void steps(long steps) {
      visitor.cost(steps, 0);
    }

    @Override
    public void collect(long bytes) {
      visitor.cost(0, bytes);
    }

    @Override
    public void requireFree(long bytes) {
      collect(bytes);
      collect(-bytes);
    }
  }
}
