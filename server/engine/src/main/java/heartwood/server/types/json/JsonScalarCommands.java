package heartwood.server.types.json;

import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Errors;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.types.json.text.JsonPrinter;
import heartwood.server.types.json.value.JsonKind;
import heartwood.server.types.json.value.JsonValue;

/** The commands that change numbers, booleans and strings where they are. */
final class JsonScalarCommands {
  private static final String OVERFLOW = "ERR numeric overflow";

  private JsonScalarCommands() {}

  static void register(CommandTable table) {
    for (Arithmetic each : Arithmetic.values()) {
      table.write(each.command, (args, keyspace, reply) -> compute(each, args, keyspace, reply));
    }
    table.write("json.toggle", JsonScalarCommands::toggle);
    table.write("json.strappend", JsonScalarCommands::strappend);
  }

  /** Two integers give an integer. Any other numbers give a double. */
  private enum Arithmetic {
    ADD("json.numincrby"),
    MULTIPLY("json.nummultby"),
    POWER("json.numpowby");

    final String command;

    Arithmetic(String command) {
      this.command = command;
    }

    JsonValue apply(JsonValue left, JsonValue right) {
      if (left.kind() == JsonKind.INTEGER && right.kind() == JsonKind.INTEGER) {
        return JsonValue.of(exact(left.asLong(), right.asLong()));
      }
      double result =
          switch (this) {
            case ADD -> left.asDouble() + right.asDouble();
            case MULTIPLY -> left.asDouble() * right.asDouble();
            case POWER -> StrictMath.pow(left.asDouble(), right.asDouble());
          };
      Errors.require(Double.isFinite(result), "ERR result is not a number");
      return JsonValue.of(result);
    }

    private long exact(long left, long right) {
      try {
        return switch (this) {
          case ADD -> Math.addExact(left, right);
          case MULTIPLY -> Math.multiplyExact(left, right);
          case POWER -> power(left, right);
        };
      } catch (ArithmeticException e) {
        throw new CommandException(OVERFLOW);
      }
    }

    /** RedisJSON takes exponents of 32 bits without a sign. */
    private static long power(long base, long exponent) {
      Errors.require(exponent >>> Integer.SIZE == 0, OVERFLOW);
      if (exponent == 0) {
        return 1;
      }
      long half = power(base, exponent / 2);
      return Math.multiplyExact(Math.multiplyExact(half, half), exponent % 2 == 0 ? 1 : base);
    }
  }

  /**
   * JSON.NUMINCRBY, JSON.NUMMULTBY or JSON.NUMPOWBY key path number. The reply is JSON text in
   * RESP2. In RESP3 it is an array, also for a legacy path.
   */
  private static void compute(
      Arithmetic arithmetic, Arguments args, Keyspace keyspace, ReplySink reply) {
    JsonCall call = new JsonCall(args, keyspace);
    MatchEdits edits = new MatchEdits(call, 2, JsonKind::isNumber);
    if (edits.hasAny()) {
      JsonValue operand = call.operand(3);
      Errors.require(operand.kind().isNumber(), "bad input number");
      edits.apply(
          arithmetic.command, number -> replace(edits, number, arithmetic.apply(number, operand)));
    }
    JsonPrinter printer = new JsonPrinter(call.meter());
    if (reply.version() == RespVersion.RESP3) {
      edits.replyAll(reply, each -> ReplyFormat.EXPAND.reply(each, printer, call.meter(), reply));
    } else if (edits.isLegacy) {
      edits.reply(
          reply,
          "does not contains a number",
          last -> ReplyFormat.TEXT.reply(last, printer, call.meter(), reply));
    } else {
      printer.beginArray();
      edits.results().forEach(each -> each.emit(printer));
      printer.endArray();
      printer.replyTo(reply);
    }
  }

  /** JSON.TOGGLE key path: replies with 0 or 1, but with a word for a legacy path. */
  private static void toggle(Arguments args, Keyspace keyspace, ReplySink reply) {
    MatchEdits edits = new MatchEdits(new JsonCall(args, keyspace), 2, JsonKind.BOOLEAN::equals);
    edits.apply("json.toggle", value -> replace(edits, value, JsonValue.of(!value.asBoolean())));
    edits.reply(
        reply,
        "not a bool",
        value -> {
          if (edits.isLegacy) {
            reply.bulk(String.valueOf(value.asBoolean()));
          } else {
            reply.integer(value.asBoolean() ? 1 : 0);
          }
        });
  }

  private static JsonValue replace(MatchEdits edits, JsonValue old, JsonValue value) {
    edits.document.replace(old, value);
    return value;
  }

  /** JSON.STRAPPEND key [path] string: replies with the new lengths in bytes. */
  private static void strappend(Arguments args, Keyspace keyspace, ReplySink reply) {
    JsonCall call = new JsonCall(args, keyspace);
    boolean hasPath = args.count() > 3;
    MatchEdits edits = new MatchEdits(call, hasPath ? 2 : args.count(), JsonKind.STRING::equals);
    if (edits.hasAny()) {
      JsonValue operand = call.operand(hasPath ? 3 : 2);
      if (operand.kind() != JsonKind.STRING) {
        throw JsonCall.expected("string");
      }
      call.meter().collect(operand.size());
      byte[] suffix = operand.asString();
      edits.apply(
          "json.strappend",
          string -> {
            long length = (long) string.size() + suffix.length;
            edits.document.append(string, suffix);
            return JsonValue.of(length);
          });
    }
    edits.reply(reply, "not a string", length -> reply.integer(length.asLong()));
  }
}
