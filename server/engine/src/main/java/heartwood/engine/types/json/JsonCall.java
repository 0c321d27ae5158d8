package heartwood.engine.types.json;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.types.json.path.JsonPath;
import heartwood.engine.types.json.path.StepLimit;
import heartwood.engine.types.json.text.JsonParser;
import heartwood.engine.types.json.value.JsonBuilder;
import heartwood.engine.types.json.value.JsonDocument;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import java.util.List;
import java.util.Locale;

/**
 * One call of a JSON command: reads its arguments, with RedisJSON's errors. A path that a request
 * leaves out is the legacy root. Confined to that command.
 *
 * @param meter for work that is linear in the size of the request or of the reply
 * @param limit for paths, and for all work on documents
 */
record JsonCall(Arguments args, Keyspace keyspace, JsonMeter meter, StepLimit limit) {
  static final String NO_KEY = "ERR could not perform this operation on a key that doesn't exist";
  static final String NO_PATH = "ERR Path does not exist";

  private static final byte[] LEGACY_ROOT = {'.'};

  JsonCall(Arguments args, Keyspace keyspace) {
    this(args, keyspace, JsonMeter.of(keyspace), new StepLimit(keyspace));
  }

  /** Opens a key, which may be absent. */
  JsonDocument open(int argument) {
    return open(keyspace.find(args.bytes(argument)));
  }

  JsonDocument open(KeyEntry entry) {
    Errors.require(
        !entry.exists() || entry.type() == JsonType.JSON, "Existing key has wrong Redis type");
    return new JsonDocument(keyspace, entry, JsonType.JSON, limit);
  }

  /** Opens the first argument, a key that must exist. */
  JsonDocument openExisting() {
    JsonDocument document = open(1);
    Errors.require(document.exists(), NO_KEY);
    return document;
  }

  /** Writes a document that was edited, and emits a keyspace notification. */
  void save(JsonDocument document, String event) {
    document.save();
    keyspace.events().ofKey(NotificationClass.MODULE, event, document.entry());
  }

  byte[] pathText(int argument) {
    return argument < args.count() ? args.bytes(argument) : LEGACY_ROOT;
  }

  /**
   * Whether a path has the legacy style, without parsing it. RedisJSON parses a path only if the
   * key exists, but its reply depends on the style even if it does not.
   */
  boolean isLegacy(int argument) {
    return JsonPath.isLegacy(pathText(argument));
  }

  JsonPath path(int argument) {
    return JsonPath.parse(pathText(argument), keyspace.command().clusterVersion(), limit);
  }

  List<JsonValue> matches(JsonDocument document, int argument) {
    return path(argument).find(document.root(), limit);
  }

  /** A value to store. */
  JsonValue value(int argument) {
    return parse(argument, "");
  }

  /** A value to compute with. Only its error differs from that of {@link #value}. */
  JsonValue operand(int argument) {
    return parse(argument, "ERR ");
  }

  private JsonValue parse(int argument, String errorPrefix) {
    JsonBuilder builder = new JsonBuilder(meter);
    JsonParser.parse(
        args.array(), args.offset(argument), args.length(argument), builder, meter, errorPrefix);
    return builder.build();
  }

  long integer(int argument) {
    return Numbers.requireLong(args, argument, "Couldn't parse as integer");
  }

  /** Takes the value of an option, and returns its position. */
  int takeValue(OptionCursor words) {
    requireCount(words.hasNext());
    return words.take();
  }

  void requireCount(boolean isRight) {
    if (!isRight) {
      throw Errors.wrongArgumentCount(args.text(0).toLowerCase(Locale.ROOT));
    }
  }

  static CommandException noPathOr(String otherwise) {
    return new CommandException(NO_PATH + " or " + otherwise);
  }

  static CommandException expected(String type) {
    return new CommandException("WRONGTYPE wrong type of path value - expected " + type);
  }

  /**
   * Clamps an index to a position in an array, which must not be empty. A negative index counts
   * from the end.
   */
  static int clamp(long index, int size) {
    return (int) (index < 0 ? Math.max(0, size + index) : Math.min(index, size - 1L));
  }
}
