package heartwood.engine.types.json.text;

import heartwood.engine.command.CommandException;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonSink;
import heartwood.rdb.FloatType;

/**
 * Passes events on, and rounds the numbers of arrays to a {@link FloatType}. As in RedisJSON, the
 * rounding ends at an array's first element that is no number. Confined to one command.
 */
public final class FloatArrays implements JsonSink {
  private final JsonSink sink;
  private final FloatType type;
  private final JsonMeter meter;

  /** Whether the innermost container is an array that has had only numbers. */
  private boolean isRounding;

  public FloatArrays(JsonSink sink, FloatType type, JsonMeter meter) {
    this.sink = sink;
    this.type = type;
    this.meter = meter;
  }

  @Override
  public void integer(long value) {
    if (isRounding) {
      number((double) value);
    } else {
      sink.integer(value);
    }
  }

  @Override
  public void unsigned(long bits) {
    if (isRounding) {
      number(2.0 * (double) ((bits >>> 1) | (bits & 1)));
    } else {
      sink.unsigned(bits);
    }
  }

  @Override
  public void number(double value) {
    meter.steps(FloatType.STEPS);
    double stored = isRounding ? type.narrow(value) : value;
    if (Double.isInfinite(stored)) {
      throw new CommandException("ERR value out of range for " + type);
    }
    sink.number(stored);
  }

  @Override
  public void beginArray() {
    sink.beginArray();
    isRounding = true;
  }

  @Override
  public void nullValue() {
    endRounding().nullValue();
  }

  @Override
  public void bool(boolean value) {
    endRounding().bool(value);
  }

  @Override
  public void string(byte[] utf8, int offset, int length) {
    endRounding().string(utf8, offset, length);
  }

  @Override
  public void endArray() {
    endRounding().endArray();
  }

  @Override
  public void beginObject() {
    endRounding().beginObject();
  }

  @Override
  public void name(byte[] utf8, int offset, int length) {
    sink.name(utf8, offset, length);
  }

  @Override
  public void endObject() {
    sink.endObject();
  }

  private JsonSink endRounding() {
    isRounding = false;
    return sink;
  }
}
