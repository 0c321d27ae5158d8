package heartwood.engine.types.json.value;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.json.JsonType;
import heartwood.storage.Cursor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One document in a strict store, without commands. A plain value is a Long, Double, Boolean,
 * String, List or Map. Not thread-safe.
 */
final class DocumentRig {
  private static final byte[] KEY = {'k'};

  final DataServer server = new DataServer();

  /** The steps of the last edit, in rows, and the memory that it held at its end. */
  long work;

  long heldBytes;

  /** Edits the document in one revision. */
  void edit(Consumer<JsonDocument> edits) {
    Keyspace keyspace = server.keyspace;
    server.lifecycle.begin(server.store.write(++server.revision), server.context());
    server.lifecycle.beginMetering();
    try {
      JsonDocument document = JsonType.JSON.open(keyspace, keyspace.find(KEY));
      edits.accept(document);
      document.save();
    } catch (RuntimeException e) {
      server.lifecycle.discard();
      throw e;
    }
    work = keyspace.budget().visitedRows();
    heldBytes = keyspace.meter().heldBytes();
    server.lifecycle.commit();
  }

  <T> T read(Function<JsonDocument, T> reader) {
    Keyspace keyspace = server.keyspace;
    server.lifecycle.begin(server.store.read(), server.context());
    return reader.apply(JsonType.JSON.open(keyspace, keyspace.find(KEY)));
  }

  /** Reads the document, and its version before the last edit. */
  void compare(BiConsumer<JsonDocument, JsonDocument> reader) {
    JsonDocument is = read(document -> document);
    Keyspace then = server.keyspace.at(server.revision - 1, 0);
    reader.accept(is, JsonType.JSON.open(then, then.find(KEY)));
  }

  /** The values of the key's own row and of its element rows. */
  Map<String, byte[]> rows() {
    Map<String, byte[]> rows = new HashMap<>();
    long object = read(document -> document.entry().objectId());
    rows.put("key", read(document -> document.entry().encode()));
    try (Cursor cursor =
        server
            .store
            .read()
            .scan(KeyLayout.objectPosition(object), KeyLayout.objectPosition(object + 1))) {
      while (cursor.next()) {
        rows.put(
            HexFormat.of().formatHex(KeyLayout.bytes(cursor.key())),
            KeyLayout.bytes(cursor.value()));
      }
    }
    return rows;
  }

  /** Follows names and indexes. */
  static JsonValue at(JsonValue root, List<?> path) {
    JsonValue value = root;
    for (Object step : path) {
      value =
          step instanceof Integer index
              ? value.child(index)
              : requireNonNull(value.member(step.toString().getBytes(UTF_8)));
    }
    return value;
  }

  static JsonValue literal(Object plain) {
    JsonBuilder builder = new JsonBuilder(JsonMeter.NONE);
    emit(plain, builder);
    return builder.build();
  }

  private static void emit(Object plain, JsonSink sink) {
    if (plain instanceof Map<?, ?> members) {
      sink.beginObject();
      members.forEach(
          (name, value) -> {
            byte[] utf8 = name.toString().getBytes(UTF_8);
            sink.name(utf8, 0, utf8.length);
            emit(value, sink);
          });
      sink.endObject();
    } else if (plain instanceof List<?> elements) {
      sink.beginArray();
      elements.forEach(each -> emit(each, sink));
      sink.endArray();
    } else if (plain instanceof String string) {
      sink.string(string.getBytes(UTF_8), 0, string.length());
    } else if (plain instanceof Double number) {
      sink.number(number);
    } else if (plain instanceof Boolean bool) {
      sink.bool(bool);
    } else {
      sink.integer((Long) plain);
    }
  }

  static Object plain(JsonValue value) {
    return switch (value.kind()) {
      case NULL -> "null";
      case BOOLEAN -> value.asBoolean();
      case INTEGER -> value.asLong();
      case NUMBER -> value.asDouble();
      case STRING -> new String(value.asString(), UTF_8);
      case ARRAY -> {
        List<Object> elements = new ArrayList<>();
        value.children().forEach(each -> elements.add(plain(each)));
        yield elements;
      }
      case OBJECT -> {
        Map<String, Object> members = new LinkedHashMap<>();
        for (JsonValue each : value.children()) {
          members.put(new String(requireNonNull(each.name()), UTF_8), plain(each));
        }
        yield members;
      }
    };
  }
}
