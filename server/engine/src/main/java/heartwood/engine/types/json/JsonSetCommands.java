package heartwood.engine.types.json;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.types.json.path.JsonPath;
import heartwood.engine.types.json.text.FloatArrays;
import heartwood.engine.types.json.text.JsonParser;
import heartwood.engine.types.json.value.JsonBuilder;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonSink;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.engine.version.Feature;
import heartwood.rdb.FloatType;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** The commands that store a value at a path: JSON.SET, JSON.MSET and JSON.MERGE. */
final class JsonSetCommands {
  /**
   * The steps that are charged for each member of a patch. A parsed patch does not meter its own
   * traversal.
   */
  private static final int STEPS_A_MEMBER = 100;

  /** The objects that remember one triple of JSON.MSET, besides its value. */
  private static final int BYTES_A_TRIPLE = 400;

  private JsonSetCommands() {}

  static void register(CommandTable table) {
    table.write("json.set", JsonSetCommands::set);
    table.write("json.mset", JsonSetCommands::mset);
    table.write("json.merge", JsonSetCommands::merge);
  }

  /** JSON.SET key path value [NX | XX] [FPHA type] [FORMAT format] */
  private static void set(Arguments args, Keyspace keyspace, ReplySink reply) {
    JsonCall call = new JsonCall(args, keyspace);
    JsonBuilder builder = new JsonBuilder(call.meter());
    JsonSink sink = builder;
    boolean mayAdd = true;
    boolean mayReplace = true;
    for (OptionCursor words = new OptionCursor(args, 4); words.hasNext(); ) {
      if (mayAdd && mayReplace && words.tryTake("nx")) {
        mayReplace = false;
      } else if (mayAdd && mayReplace && words.tryTake("xx")) {
        mayAdd = false;
      } else if (words.tryTake("fpha")) {
        sink = new FloatArrays(builder, floatType(args, call.takeValue(words)), call.meter());
      } else {
        requireTextFormat(call, words);
      }
    }
    JsonDocument document = call.open(1);
    JsonParser.parse(args.array(), args.offset(3), args.length(3), sink, call.meter(), "");
    boolean isChanged =
        (document.exists() || mayAdd)
            && plan(call, document, call.path(2), builder.build(), mayAdd, mayReplace)
                .getAsBoolean();
    finish(call, document, isChanged, "json.set", reply);
  }

  private static FloatType floatType(Arguments args, int argument) {
    FloatType type = args.constant(argument, FloatType.values());
    if (type == null) {
      throw new CommandException("ERR invalid FPHA type");
    }
    return type;
  }

  private static void requireTextFormat(JsonCall call, OptionCursor words) {
    Errors.require(words.tryTake("format"), Errors.SYNTAX);
    String format = call.args().text(call.takeValue(words));
    Errors.require(!format.equals("BSON"), "ERR FORMAT BSON is not supported");
    Errors.require(format.equals("JSON") || format.equals("STRING"), "ERR wrong format");
  }

  /**
   * JSON.MSET key path value [key path value ...]: as in RedisJSON, all paths refer to the
   * documents as they were before the command.
   */
  private static void mset(Arguments args, Keyspace keyspace, ReplySink reply) {
    record Triple(JsonDocument document, BooleanSupplier edit) {}
    JsonCall call = new JsonCall(args, keyspace);
    call.requireCount(args.count() % 3 == 1);
    Map<byte[], JsonDocument> documents = new TreeMap<>(Arrays::compareUnsigned);
    List<Triple> triples = new ArrayList<>();
    for (int i = 1; i < args.count(); i += 3) {
      byte[] key = args.bytes(i);
      JsonDocument document = documents.get(key);
      if (document == null) {
        document = call.open(i);
        keyspace.meter().collectOpenKey(document.entry());
        documents.put(key, document);
      }
      call.meter().collect(BYTES_A_TRIPLE);
      JsonPath path = call.path(i + 1);
      triples.add(new Triple(document, plan(call, document, path, call.value(i + 2), true, true)));
    }
    List<Triple> changes = triples.stream().filter(each -> each.edit.getAsBoolean()).toList();
    documents.values().forEach(JsonDocument::save);
    for (Triple each : changes) {
      keyspace.events().ofKey(NotificationClass.MODULE, "json.mset", each.document.entry());
    }
    reply.ok();
  }

  /**
   * Finds where a value belongs, and returns an edit that stores it there. The edit returns whether
   * it stored the value.
   */
  private static BooleanSupplier plan(
      JsonCall call,
      JsonDocument document,
      JsonPath path,
      JsonValue value,
      boolean mayAdd,
      boolean mayReplace) {
    if (path.isRoot() && document.exists() && !mayReplace) {
      return () -> false;
    }
    if (path.isRoot()) {
      return () -> {
        document.set(value);
        return true;
      };
    }
    Errors.require(document.exists(), "ERR new objects must be created at the root");
    List<JsonValue> matches = mayReplace ? path.find(document.root(), call.limit()) : List.of();
    if (matches.isEmpty()) {
      return mayAdd ? planNewMember(call, document, path, value) : () -> false;
    }
    List<JsonValue> targets = OutermostMatches.of(matches, call.limit());
    if (call.keyspace().has(Feature.WRITE_MARKS) && targets.get(0).isSameInOrder(value)) {
      call.keyspace().writer().recorder().onUnits(0, 1);
    }
    return () -> {
      boolean isChanged = false;
      for (JsonValue target : targets) {
        isChanged |= document.replace(target, value);
      }
      return isChanged;
    };
  }

  /**
   * Returns an edit that adds a member to an existing object. The path must be static, and only its
   * last name may be new.
   */
  private static BooleanSupplier planNewMember(
      JsonCall call, JsonDocument document, JsonPath path, JsonValue value) {
    Errors.require(path.isStatic(), "Err wrong static path");
    byte[] name = path.lastName();
    if (name == null) {
      boolean exists = path.first(document.root(), call.limit()) != null;
      Errors.require(exists, "ERR array index out of range");
      return () -> false;
    }
    JsonValue parent = path.parent().first(document.root(), call.limit());
    if (parent == null) {
      return () -> false;
    }
    return () -> {
      JsonValue object = document.find(parent);
      return object != null && object.member(name) == null && document.put(object, name, value);
    };
  }

  /**
   * JSON.MERGE key path patch [FORMAT format]: applies a merge patch (RFC 7396) to each match. At a
   * new key or member, RedisJSON stores the patch as it is, with its nulls.
   */
  private static void merge(Arguments args, Keyspace keyspace, ReplySink reply) {
    JsonCall call = new JsonCall(args, keyspace);
    for (OptionCursor words = new OptionCursor(args, 4); words.hasNext(); ) {
      requireTextFormat(call, words);
    }
    JsonDocument document = call.open(1);
    JsonValue patch = call.value(3);
    JsonPath path = call.path(2);
    JsonMeter meter = call.limit();
    List<JsonValue> matches = document.exists() ? path.find(document.root(), meter) : List.of();
    boolean isChanged =
        matches.isEmpty() && plan(call, document, path, patch, true, false).getAsBoolean();
    for (JsonValue match : matches) {
      JsonValue target = document.find(match); // The patch of an outer match may have removed it.
      if (target != null) {
        merge(document, target, patch, meter);
        isChanged = true;
      }
    }
    finish(call, document, isChanged, "json.merge", reply);
  }

  private static void merge(
      JsonDocument document, JsonValue target, JsonValue patch, JsonMeter meter) {
    meter.steps(STEPS_A_MEMBER);
    if (target.kind() != JsonKind.OBJECT || patch.kind() != JsonKind.OBJECT) {
      document.replace(target, withoutNulls(patch, meter));
      return;
    }
    for (JsonValue change : patch.children()) {
      byte[] name = requireNonNull(change.name());
      meter.steps((long) STEPS_A_MEMBER + name.length);
      JsonValue member = requireNonNull(document.find(target)).member(name);
      if (change.kind() == JsonKind.NULL) {
        if (member != null) {
          document.remove(member);
        }
      } else if (member == null) {
        document.put(target, name, withoutNulls(change, meter));
      } else {
        merge(document, member, change, meter);
      }
    }
  }

  /**
   * The patch without its null members. This is the result of applying it to a value that is not an
   * object.
   */
  private static JsonValue withoutNulls(JsonValue patch, JsonMeter meter) {
    if (patch.kind() != JsonKind.OBJECT) {
      return patch;
    }
    JsonBuilder builder = new JsonBuilder(meter);
    emitWithoutNulls(patch, builder, meter);
    return builder.build();
  }

  private static void emitWithoutNulls(JsonValue patch, JsonSink sink, JsonMeter meter) {
    if (patch.kind() != JsonKind.OBJECT) {
      patch.emit(sink);
      return;
    }
    sink.beginObject();
    for (JsonValue member : patch.children()) {
      meter.steps(STEPS_A_MEMBER);
      if (member.kind() != JsonKind.NULL) {
        byte[] name = requireNonNull(member.name());
        sink.name(name, 0, name.length);
        emitWithoutNulls(member, sink, meter);
      }
    }
    sink.endObject();
  }

  private static void finish(
      JsonCall call, JsonDocument document, boolean isChanged, String event, ReplySink reply) {
    if (isChanged) {
      call.save(document, event);
      reply.ok();
    } else {
      reply.nullBulk();
    }
  }
}
