package heartwood.engine.types.json;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.List;

/** JSON.DEL, its other name JSON.FORGET, and JSON.CLEAR. They reply with a number of values. */
final class JsonDeleteCommands {
  private JsonDeleteCommands() {}

  static void register(CommandTable table) {
    table.write("json.del", JsonDeleteCommands::delete);
    table.write("json.forget", JsonDeleteCommands::delete);
    table.write("json.clear", JsonDeleteCommands::clear);
  }

  /** JSON.DEL key [path]: also deletes the key if it leaves the root empty. */
  private static void delete(Arguments args, Keyspace keyspace, ReplySink reply) {
    JsonCall call = new JsonCall(args, keyspace);
    JsonDocument document = call.open(1);
    List<JsonValue> targets =
        document.exists()
            ? OutermostMatches.of(call.matches(document, 2), call.limit())
            : List.of();
    for (int i = 0; i < targets.size(); ) {
      i += removeRun(document, targets, i);
    }
    if (!targets.isEmpty()) {
      if (document.exists() && document.root().size() == 0 && !keepsRoot(args, keyspace)) {
        document.remove(document.root());
      }
      call.save(document, "json.del");
    }
    reply.integer(targets.size());
  }

  /** The importer adds KEEPROOT if its source keeps an empty root. For clients it has no effect. */
  private static boolean keepsRoot(Arguments args, Keyspace keyspace) {
    return args.count() == 4
        && args.is(3, "keeproot")
        && keyspace.participants().importMode().trustsSource()
        && keyspace.has(Feature.IMPORTED_EMPTY_ROOTS);
  }

  /** Removes a target, with those that precede it in its array without a gap. Returns how many. */
  private static int removeRun(JsonDocument document, List<JsonValue> targets, int first) {
    JsonValue last = targets.get(first);
    JsonValue array = last.parent();
    if (array == null || array.kind() != JsonKind.ARRAY) {
      document.remove(last);
      return 1;
    }
    int count = 1;
    while (first + count < targets.size()
        && targets.get(first + count).parent() == array
        && targets.get(first + count).index() == last.index() - count) {
      count++;
    }
    document.removeRange(array, last.index() + 1 - count, last.index() + 1);
    return count;
  }

  /** JSON.CLEAR key [path]: empties containers, and sets numbers to 0. */
  private static void clear(Arguments args, Keyspace keyspace, ReplySink reply) {
    JsonCall call = new JsonCall(args, keyspace);
    call.requireCount(args.count() <= 3);
    JsonDocument document = call.openExisting();
    List<JsonValue> filled =
        call.matches(document, 2).stream().filter(JsonDeleteCommands::isFilled).toList();
    List<JsonValue> targets = OutermostMatches.of(filled, call.limit());
    for (JsonValue target : targets) {
      document.replace(
          target,
          switch (target.kind()) {
            case ARRAY -> JsonValue.emptyArray();
            case OBJECT -> JsonValue.emptyObject();
            default -> JsonValue.of(0);
          });
    }
    if (!targets.isEmpty()) {
      call.save(document, "json.clear");
    }
    reply.integer(targets.size());
  }

  private static boolean isFilled(JsonValue value) {
    return value.kind().isNumber()
        ? value.asDouble() != 0
        : value.kind().isContainer() && value.size() > 0;
  }
}
