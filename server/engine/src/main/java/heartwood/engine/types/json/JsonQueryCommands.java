package heartwood.engine.types.json;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The commands that tell something about each match of a path. With a JSONPath, the reply is an
 * array that has null for a match of the wrong type. With a legacy path, it is about the first
 * match. Whether a missing key or path gives null or an error differs as it does in RedisJSON.
 */
final class JsonQueryCommands {
  private static final int STEPS_A_VALUE = 30;

  private JsonQueryCommands() {}

  static void register(CommandTable table) {
    table.read("json.type", JsonQueryCommands::type);
    table.read("json.strlen", JsonQueryCommands::strlen);
    table.read("json.arrlen", JsonQueryCommands::arrlen);
    table.read("json.arrindex", JsonQueryCommands::arrindex);
    table.read("json.objlen", JsonQueryCommands::objlen);
    table.read("json.objkeys", JsonQueryCommands::objkeys);
    table.read("json.resp", JsonQueryCommands::resp);
    table.read("json.debug|memory", JsonQueryCommands::memory);
  }

  /** JSON.TYPE key [path]: in RESP3, the reply is inside one more array. */
  private static void type(Arguments args, Keyspace keyspace, ReplySink reply) {
    Query query = new Query(new JsonCall(args, keyspace), 1, reply);
    if (reply.version() == RespVersion.RESP3) {
      reply.array(1);
    }
    if (query.document.exists()) {
      query.nullIfNoMatch().answer((value, meter) -> reply.bulk(typeOf(value)));
    } else {
      reply.nullBulk();
    }
  }

  private static String typeOf(JsonValue value) {
    return value.isUnsigned() ? "integer" : value.kind().name().toLowerCase(Locale.ROOT);
  }

  /** JSON.STRLEN key [path]: counts bytes. */
  private static void strlen(Arguments args, Keyspace keyspace, ReplySink reply) {
    new Query(new JsonCall(args, keyspace), 1, reply)
        .only(JsonKind.STRING, () -> JsonCall.expected("string"))
        .answer((value, meter) -> reply.integer(value.size()));
  }

  /** JSON.ARRLEN key [path] */
  private static void arrlen(Arguments args, Keyspace keyspace, ReplySink reply) {
    new Query(new JsonCall(args, keyspace), 1, reply)
        .only(JsonKind.ARRAY, () -> JsonCall.noPathOr("not an array"))
        .answer((value, meter) -> reply.integer(value.size()));
  }

  /** JSON.ARRINDEX key path value [start [stop]]: stop is exclusive, and 0 means the end. */
  private static void arrindex(Arguments args, Keyspace keyspace, ReplySink reply) {
    JsonCall call = new JsonCall(args, keyspace);
    long start = args.count() > 4 ? call.integer(4) : 0;
    long stop = args.count() > 5 ? call.integer(5) : 0;
    call.requireCount(args.count() <= 6);
    JsonValue wanted = call.operand(3);
    Query query = new Query(call, 1, reply);
    Errors.require(query.document.exists(), JsonCall.NO_PATH);
    query
        .only(JsonKind.ARRAY, () -> JsonCall.expected("array"))
        .answer((array, meter) -> reply.integer(indexOf(array, wanted, start, stop, meter)));
  }

  private static int indexOf(
      JsonValue array, JsonValue wanted, long start, long stop, JsonMeter meter) {
    if (array.size() == 0) {
      return -1;
    }
    long end = stop <= 0 ? array.size() + stop : stop;
    for (JsonValue element : array.children(JsonCall.clamp(start, array.size()))) {
      meter.steps(STEPS_A_VALUE);
      if (element.index() >= end) {
        break;
      }
      if (wanted.isSame(element)) { // In this order, the document's meter counts the lookups.
        return element.index();
      }
    }
    return -1;
  }

  /** JSON.OBJLEN key [path] */
  private static void objlen(Arguments args, Keyspace keyspace, ReplySink reply) {
    Query query = new Query(new JsonCall(args, keyspace), 1, reply);
    if (!query.document.exists() && !query.isLegacy) {
      throw JsonCall.noPathOr("not an object");
    }
    query
        .only(JsonKind.OBJECT, () -> JsonCall.expected("object"))
        .nullIfNoMatch()
        .answer((value, meter) -> reply.integer(value.size()));
  }

  /** JSON.OBJKEYS key [path] */
  private static void objkeys(Arguments args, Keyspace keyspace, ReplySink reply) {
    new Query(new JsonCall(args, keyspace), 1, reply)
        .only(JsonKind.OBJECT, () -> JsonCall.noPathOr("not an object"))
        .nullIfNoMatch()
        .answer(
            (object, meter) -> {
              reply.array(object.size());
              for (JsonValue member : object.children()) {
                meter.steps(STEPS_A_VALUE);
                reply.bulk(requireNonNull(member.name()));
              }
            });
  }

  /** JSON.RESP key [path] */
  private static void resp(Arguments args, Keyspace keyspace, ReplySink reply) {
    Query query = new Query(new JsonCall(args, keyspace), 1, reply);
    JsonPrinter unused = new JsonPrinter(JsonMeter.NONE);
    if (query.document.exists()) {
      query.answer((value, meter) -> ReplyFormat.RESP.reply(value, unused, meter, reply));
    } else {
      reply.nullBulk();
    }
  }

  /** JSON.DEBUG MEMORY key [path]: the bytes in the store. */
  private static void memory(Arguments args, Keyspace keyspace, ReplySink reply) {
    Query query = new Query(new JsonCall(args, keyspace), 2, reply);
    if (query.document.exists()) {
      query.answer((value, meter) -> reply.integer(JsonDocument.estimatedBytes(value)));
    } else if (query.isLegacy) {
      reply.integer(0);
    } else {
      reply.array(0);
    }
  }

  /** A key, the path after it, and the rules for the reply. */
  private static final class Query {
    final JsonDocument document;
    final boolean isLegacy;
    private final JsonCall call;
    private final int path;
    private final ReplySink reply;
    private @Nullable JsonKind kind;
    private @Nullable Supplier<CommandException> wrongKind;
    private boolean isNullIfNoMatch;

    Query(JsonCall call, int key, ReplySink reply) {
      this.call = call;
      this.reply = reply;
      path = key + 1;
      document = call.open(key);
      isLegacy = call.isLegacy(path);
    }

    /** Only matches of one kind have an answer. Any other is an error for a legacy path. */
    Query only(JsonKind wanted, Supplier<CommandException> error) {
      kind = wanted;
      wrongKind = error;
      return this;
    }

    /** A legacy path without a match gives null instead of an error. */
    Query nullIfNoMatch() {
      isNullIfNoMatch = true;
      return this;
    }

    /** A missing key gives null for a legacy path, and an error for a JSONPath. */
    void answer(BiConsumer<JsonValue, JsonMeter> answer) {
      if (!document.exists()) {
        Errors.require(isLegacy, JsonCall.NO_KEY);
        reply.nullBulk();
      } else if (isLegacy) {
        answerFirst(answer);
      } else {
        answerAll(answer);
      }
    }

    private void answerFirst(BiConsumer<JsonValue, JsonMeter> answer) {
      JsonValue first = call.path(path).first(document.root(), call.limit());
      if (first == null) {
        Errors.require(isNullIfNoMatch, JsonCall.NO_PATH);
        reply.nullBulk();
      } else if (kind != null && first.kind() != kind) {
        throw requireNonNull(wrongKind).get();
      } else {
        answer.accept(first, call.limit());
      }
    }

    private void answerAll(BiConsumer<JsonValue, JsonMeter> answer) {
      List<JsonValue> matches = call.matches(document, path);
      JsonMeter meter = call.limit();
      reply.array(matches.size());
      for (JsonValue match : matches) {
        meter.steps(STEPS_A_VALUE);
        if (kind == null || match.kind() == kind) {
          answer.accept(match, meter);
        } else {
          reply.nullBulk();
        }
      }
    }
  }
}
