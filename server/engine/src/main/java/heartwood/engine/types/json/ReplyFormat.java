package heartwood.engine.types.json;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.CommandException;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonKind;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.resp.ReplySink;

/** The ways in which a JSON value becomes a reply. */
enum ReplyFormat {
  /** JSON text. JSON.GET calls it STRING, and JSON.ARRPOP calls it STRINGS. */
  TEXT,
  /** Numbers, booleans and null are RESP3 values. Anything else is JSON text. */
  EXPAND1,
  /** RESP3 values throughout. */
  EXPAND,
  /** That of JSON.RESP: a container is an array that begins with its bracket. */
  RESP;

  static final String NEEDS_RESP3 = "ERR FORMAT argument is not supported on RESP2";

  private static final int STEPS_A_VALUE = 50;

  /**
   * @param textName what the command calls {@link #TEXT}
   */
  static ReplyFormat named(String name, String textName) {
    if (name.equals(textName)) {
      return TEXT;
    }
    return switch (name) {
      case "EXPAND1" -> EXPAND1;
      case "EXPAND" -> EXPAND;
      default -> throw new CommandException("ERR wrong reply format");
    };
  }

  void reply(JsonValue value, JsonPrinter printer, JsonMeter meter, ReplySink reply) {
    meter.steps(STEPS_A_VALUE);
    JsonKind kind = value.kind();
    if (this == TEXT || (this == EXPAND1 && (kind.isContainer() || kind == JsonKind.STRING))) {
      value.emit(printer);
      printer.replyTo(reply);
      return;
    }
    switch (kind) {
      case NULL -> reply.nullBulk();
      case INTEGER -> reply.integer(value.asLong());
      case NUMBER -> {
        meter.steps(60L * STEPS_A_VALUE); // Redis' digits take long to find.
        reply.doubleValue(value.asDouble());
      }
      case STRING -> reply.bulk(value.asString());
      case BOOLEAN -> {
        if (this == RESP) {
          reply.simpleString(String.valueOf(value.asBoolean()));
        } else {
          reply.bool(value.asBoolean());
        }
      }
      case ARRAY, OBJECT -> {
        begin(kind == JsonKind.OBJECT, value.size(), reply);
        for (JsonValue child : value.children()) {
          if (kind == JsonKind.OBJECT) {
            reply.bulk(requireNonNull(child.name()));
          }
          reply(child, printer, meter, reply);
        }
      }
    }
  }

  private void begin(boolean isObject, int size, ReplySink reply) {
    if (this == RESP) {
      reply.array(1 + (isObject ? 2 * size : size));
      reply.simpleString(isObject ? "{" : "[");
    } else if (isObject) {
      reply.map(size);
    } else {
      reply.array(size);
    }
  }
}
