package heartwood.engine.search.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Arguments;

/** Strings with one char for each byte. They are binary-safe, and ordered as bytes. Stateless. */
public final class ByteStrings {
  private static final int MAX_SHOWN_BYTES = 128;

  private ByteStrings() {}

  public static String of(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  public static String of(Arguments args, int argument) {
    return new String(args.array(), args.offset(argument), args.length(argument), ISO_8859_1);
  }

  public static byte[] bytes(String string) {
    return string.getBytes(ISO_8859_1);
  }

  /** The beginning of a string as one line of real text, for an error message. */
  public static String shown(String string) {
    byte[] beginning = bytes(string.substring(0, Math.min(string.length(), MAX_SHOWN_BYTES)));
    return new String(beginning, UTF_8).replace('\r', ' ').replace('\n', ' ');
  }
}
