package heartwood.engine.types.json;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonBuilder;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/** The commands that add and remove elements. All but JSON.ARRPOP reply with the new lengths. */
final class JsonArrayCommands {
  private static final String NO_ARRAY = "not an array";

  /** The objects of a literal, besides its bytes. */
  private static final int BYTES_A_LITERAL = 2 * JsonValue.BYTES;

  private JsonArrayCommands() {}

  static void register(CommandTable table) {
    table.write("json.arrappend", JsonArrayCommands::arrappend);
    table.write("json.arrinsert", JsonArrayCommands::arrinsert);
    table.write("json.arrpop", JsonArrayCommands::arrpop);
    table.write("json.arrtrim", JsonArrayCommands::arrtrim);
  }

  /** JSON.ARRAPPEND key path value [value ...] */
  private static void arrappend(Arguments args, Keyspace keyspace, ReplySink reply) {
    insert(new JsonCall(args, keyspace), 3, size -> size, "json.arrappend", reply);
  }

  /** JSON.ARRINSERT key path index value [value ...]: inserts before the index. */
  private static void arrinsert(Arguments args, Keyspace keyspace, ReplySink reply) {
    JsonCall call = new JsonCall(args, keyspace);
    long index = call.integer(3);
    insert(call, 4, size -> index < 0 ? size + index : index, "json.arrinsert", reply);
  }

  private static void insert(
      JsonCall call, int firstValue, IntToLongFunction indexBySize, String event, ReplySink reply) {
    List<JsonValue> values = new ArrayList<>();
    for (int i = firstValue; i < call.args().count(); i++) {
      call.meter().collect(BYTES_A_LITERAL);
      values.add(call.value(i));
    }
    MatchEdits edits = new MatchEdits(call, 2, JsonKind.ARRAY::equals);
    edits.apply(
        event,
        array -> {
          int size = array.size();
          long index = indexBySize.applyAsLong(size);
          Errors.require(index >= 0 && index <= size, "ERR index out of bounds");
          edits.document.insert(array, (int) index, values);
          return JsonValue.of((long) size + values.size());
        });
    edits.reply(reply, NO_ARRAY, length -> reply.integer(length.asLong()));
  }

  /** JSON.ARRPOP key [FORMAT format] [path [index]]: an index beyond an end means that end. */
  private static void arrpop(Arguments args, Keyspace keyspace, ReplySink reply) {
    JsonCall call = new JsonCall(args, keyspace);
    boolean hasFormat = args.count() > 3 && args.is(2, "format");
    ReplyFormat format = hasFormat ? ReplyFormat.named(args.text(3), "STRINGS") : ReplyFormat.TEXT;
    Errors.require(!hasFormat || reply.version() == RespVersion.RESP3, ReplyFormat.NEEDS_RESP3);
    int path = hasFormat ? 4 : 2;
    Errors.require(
        format == ReplyFormat.TEXT || !call.isLegacy(path),
        "Legacy paths are supported only with FORMAT STRINGS");
    long index = path + 1 < args.count() ? call.integer(path + 1) : -1;
    MatchEdits edits = new MatchEdits(call, path, JsonKind.ARRAY::equals);
    JsonMeter meter = call.meter();
    edits.apply("json.arrpop", array -> pop(edits.document, array, index, meter));
    JsonPrinter printer = new JsonPrinter(meter);
    edits.reply(reply, NO_ARRAY, element -> format.reply(element, printer, meter, reply));
  }

  private static @Nullable JsonValue pop(
      JsonDocument document, JsonValue array, long index, JsonMeter meter) {
    if (array.size() == 0) {
      return null;
    }
    JsonValue element = array.child(JsonCall.clamp(index, array.size()));
    JsonBuilder copy = new JsonBuilder(meter);
    element.emit(copy);
    document.remove(element);
    return copy.build();
  }

  /** JSON.ARRTRIM key path start stop: keeps the elements from start to stop, both included. */
  private static void arrtrim(Arguments args, Keyspace keyspace, ReplySink reply) {
    JsonCall call = new JsonCall(args, keyspace);
    long start = call.integer(3);
    long stop = call.integer(4);
    MatchEdits edits = new MatchEdits(call, 2, JsonKind.ARRAY::equals);
    edits.apply(
        "json.arrtrim",
        array -> {
          int size = array.size();
          int end = size == 0 ? 0 : JsonCall.clamp(stop, size) + 1;
          int first = size == 0 || start >= size ? end : Math.min(JsonCall.clamp(start, size), end);
          // A trim that removes nothing must not add a version: max-data-bytes allows deletes.
          if (end - first < size) {
            edits.document.removeRange(array, end, size);
            edits.document.removeRange(array, 0, first);
          }
          return JsonValue.of((long) end - first);
        });
    edits.reply(reply, NO_ARRAY, length -> reply.integer(length.asLong()));
  }
}
