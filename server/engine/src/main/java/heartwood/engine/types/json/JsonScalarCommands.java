package heartwood.engine.types.json;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.math.BigInteger;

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

    /**
     * @param mayBeUnsigned whether the left number and the result are integers up to 2^64 - 1
     * @param takesUnsigned whether the right number may then be one too, if the result fits
     */
    JsonValue apply(JsonValue left, JsonValue right, boolean mayBeUnsigned, boolean takesUnsigned) {
      boolean isInteger = left.kind() == JsonKind.INTEGER || (mayBeUnsigned && left.isUnsigned());
      if (isInteger && right.kind() == JsonKind.INTEGER) {
        BigInteger result = exact(left.asBigInteger(), right.asBigInteger());
        int signBits = mayBeUnsigned && result.signum() > 0 ? 0 : 1;
        Errors.require(signBits + result.bitLength() <= Long.SIZE, OVERFLOW);
        return JsonValue.of(result);
      }
      if (isInteger && mayBeUnsigned && takesUnsigned && right.isUnsigned() && this != POWER) {
        BigInteger result = exact(left.asBigInteger(), right.asBigInteger());
        if (result.signum() >= 0 && result.bitLength() <= Long.SIZE) {
          return JsonValue.of(result);
        }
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

    private BigInteger exact(BigInteger left, BigInteger right) {
      return switch (this) {
        case ADD -> left.add(right);
        case MULTIPLY -> left.multiply(right);
        case POWER -> power(left, right.longValue());
      };
    }

    /** RedisJSON takes exponents of 32 bits without a sign. */
    private static BigInteger power(BigInteger base, long exponent) {
      Errors.require(exponent >>> Integer.SIZE == 0, OVERFLOW);
      if (exponent == 0) {
        return BigInteger.ONE;
      }
      BigInteger half = power(base, exponent / 2);
      Errors.require(half.bitLength() <= Long.SIZE, OVERFLOW);
      return half.multiply(half).multiply(exponent % 2 == 0 ? BigInteger.ONE : base);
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
          arithmetic.command,
          number ->
              replace(
                  edits,
                  number,
                  arithmetic.apply(
                      number,
                      operand,
                      mayBeUnsigned(number, keyspace),
                      keyspace.has(Feature.LARGE_INTEGERS))));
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

  /** RedisJSON computes with unsigned integers only in arrays. */
  private static boolean mayBeUnsigned(JsonValue number, Keyspace keyspace) {
    JsonValue parent = number.parent();
    return parent != null
        && parent.kind() == JsonKind.ARRAY
        && keyspace.has(Feature.UNSIGNED_JSON_ARITHMETIC);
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
