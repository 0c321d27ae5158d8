package heartwood.engine.types.json.value;

/**
 * Receives the parts of one JSON value, in the order of its text. Strings and names are UTF-8
 * without escapes, and their arrays are valid only during the call.
 */
public interface JsonSink {
  void nullValue();

  void bool(boolean value);

  void integer(long value);

  /** An integer from 2^63 to 2^64 - 1. It is kept exactly, but arithmetic sees a double. */
  void unsigned(long bits);

  /** A finite number. */
  void number(double value);

  void string(byte[] utf8, int offset, int length);

  void beginArray();

  void endArray();

  void beginObject();

  /** The name of a member, whose value follows. */
  void name(byte[] utf8, int offset, int length);

  void endObject();
}
