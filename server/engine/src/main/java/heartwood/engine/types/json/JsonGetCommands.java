package heartwood.engine.types.json;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.json.path.JsonPath;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.text.JsonPrinter.Layout;
import heartwood.engine.types.json.text.Utf8;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The commands that reply with JSON text: JSON.GET and JSON.MGET. */
final class JsonGetCommands {
  /** The memory that one element of {@link GetOptions#paths} takes. */
  private static final int BYTES_A_PATH = 24;

  private JsonGetCommands() {}

  static void register(CommandTable table) {
    table.read("json.get", JsonGetCommands::get);
    table.read("json.mget", JsonGetCommands::mget);
  }

  /**
   * @param paths the positions of the paths among the arguments; at least one
   */
  private record GetOptions(List<Integer> paths, Layout layout, ReplyFormat format) {
    static GetOptions parse(JsonCall call, boolean isResp3) {
      Arguments args = call.args();
      List<Integer> paths = new ArrayList<>();
      Layout layout = Layout.COMPACT;
      ReplyFormat format = ReplyFormat.TEXT;
      for (OptionCursor words = new OptionCursor(args, 2); words.hasNext(); ) {
        if (words.tryTake("indent")) {
          layout = new Layout(takeText(call, words), layout.newline(), layout.space());
        } else if (words.tryTake("newline")) {
          layout = new Layout(layout.indent(), takeText(call, words), layout.space());
        } else if (words.tryTake("space")) {
          layout = new Layout(layout.indent(), layout.newline(), takeText(call, words));
        } else if (words.tryTake("format")) {
          // In RESP2, RedisJSON ignores a format that follows a path.
          Errors.require(isResp3 || !paths.isEmpty(), ReplyFormat.NEEDS_RESP3);
          format = ReplyFormat.named(args.text(call.takeValue(words)), "STRING");
        } else if (!words.tryTake("noescape")) {
          call.meter().collect(BYTES_A_PATH);
          paths.add(words.take());
        }
      }
      if (paths.isEmpty()) {
        paths.add(args.count());
      }
      return new GetOptions(paths, layout, isResp3 ? format : ReplyFormat.TEXT);
    }

    private static byte[] takeText(JsonCall call, OptionCursor words) {
      byte[] text = call.args().bytes(call.takeValue(words));
      Utf8.require(text, 0, text.length);
      return text;
    }
  }

  /** JSON.GET key [INDENT text] [NEWLINE text] [SPACE text] [FORMAT format] [path ...] */
  private static void get(Arguments args, Keyspace keyspace, ReplySink reply) {
    JsonCall call = new JsonCall(args, keyspace);
    GetOptions options = GetOptions.parse(call, reply.version() == RespVersion.RESP3);
    JsonDocument document = call.open(1);
    // A later path may fail. Then the text is no reply, and only the steps bound it.
    JsonPrinter printer = new JsonPrinter(call.limit(), options.layout);
    if (!document.exists()) {
      reply.nullBulk();
    } else if (options.format == ReplyFormat.TEXT) {
      printPaths(call, document, options.paths, printer);
      printer.replyTo(reply);
    } else {
      reply.array(options.paths.size());
      for (int path : options.paths) {
        List<JsonValue> matches = call.matches(document, path);
        JsonMeter meter = call.limit();
        reply.array(matches.size());
        matches.forEach(match -> options.format.reply(match, printer, meter, reply));
      }
    }
  }

  /**
   * Prints the result of one path, or an object with a member for each of several paths. Several
   * paths count as legacy paths only if all of them are.
   */
  private static void printPaths(
      JsonCall call, JsonDocument document, List<Integer> paths, JsonPrinter printer) {
    if (paths.size() == 1) {
      JsonPath path = call.path(paths.get(0));
      Errors.require(tryPrint(call, document, path, path.isLegacy(), printer), JsonCall.NO_PATH);
      return;
    }
    boolean isLegacy = paths.stream().allMatch(call::isLegacy);
    Set<byte[]> printed = new TreeSet<>(Arrays::compareUnsigned);
    printer.beginObject();
    for (int path : paths) {
      byte[] text = call.pathText(path);
      if (printed.add(text)) {
        printer.name(text, 0, text.length);
        boolean isPrinted = tryPrint(call, document, call.path(path), isLegacy, printer);
        Errors.require(isPrinted, JsonCall.NO_PATH);
      }
    }
    printer.endObject();
  }

  /** Prints an array of all matches, or the first match. Returns false if there is no first. */
  private static boolean tryPrint(
      JsonCall call, JsonDocument document, JsonPath path, boolean isLegacy, JsonPrinter printer) {
    if (isLegacy) {
      JsonValue first = path.first(document.root(), call.limit());
      if (first != null) {
        first.emit(printer);
      }
      return first != null;
    }
    printer.beginArray();
    path.find(document.root(), call.limit()).forEach(match -> match.emit(printer));
    printer.endArray();
    return true;
  }

  /** JSON.MGET key [key ...] path: a key that holds no document gives null. */
  private static void mget(Arguments args, Keyspace keyspace, ReplySink reply) {
    JsonCall call = new JsonCall(args, keyspace);
    JsonPath path = call.path(args.count() - 1);
    reply.array(args.count() - 2);
    for (int i = 1; i < args.count() - 1; i++) {
      long mark = keyspace.meter().collectedBytes();
      KeyEntry entry = keyspace.find(args.bytes(i));
      JsonPrinter printer = new JsonPrinter(call.meter());
      if (entry.exists()
          && entry.type() == JsonType.JSON
          && tryPrint(call, call.open(entry), path, path.isLegacy(), printer)) {
        printer.replyTo(reply);
      } else {
        reply.nullBulk();
      }
      keyspace.meter().dropCollectedSince(mark);
    }
  }
}
