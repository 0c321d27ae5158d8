package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Reads the ids of stream commands. Stateless. */
final class StreamIds {
  private static final String INVALID =
      "ERR Invalid stream ID specified as stream command argument";
  private static final int MAX_TEXT_BYTES = 127;

  /**
   * The default sequence numbers for the start and end of a range, used when an id gives only a
   * time.
   */
  private static final long FIRST = 0;

  private static final long LAST = -1;

  private StreamIds() {}

  /** An id such as 5-1, or 5, which means 5-0. */
  static StreamId require(Arguments args, int argument) {
    StreamId id = tryParse(args, argument);
    if (id == null) {
      throw new CommandException(INVALID);
    }
    return id;
  }

  /** Parses an id such as 5-1 or 5. Returns null if the argument is not an id. */
  static @Nullable StreamId tryParse(Arguments args, int argument) {
    return parse(args.bytes(argument), 0, FIRST);
  }

  /** Takes the number after the keyword IDS. At least that many arguments must follow it. */
  static int takeCount(OptionCursor words, String notPositive, String tooMany) {
    long count = words.takeLong(1, Long.MAX_VALUE, notPositive);
    Errors.require(count <= words.remaining(), tooMany);
    return (int) count;
  }

  /** An id, or {@code -} for the first possible one, or {@code +} for the last. */
  static StreamId requireAny(Arguments args, int argument) {
    return isOpen(args, argument) ? require(args, argument) : requireBound(args, argument, FIRST);
  }

  /** The first id of a range: {@code -}, an id, or {@code (} and the id before it. */
  static StreamId requireStart(Arguments args, int argument) {
    StreamId id = requireBound(args, argument, FIRST);
    StreamId start = isOpen(args, argument) ? id.next() : id;
    if (start == null) {
      throw new CommandException("ERR invalid start ID for the interval");
    }
    return start;
  }

  /** The last id of a range: {@code +}, an id, or {@code (} and the id after it. */
  static StreamId requireEnd(Arguments args, int argument) {
    StreamId id = requireBound(args, argument, LAST);
    StreamId end = isOpen(args, argument) ? id.previous() : id;
    if (end == null) {
      throw new CommandException("ERR invalid end ID for the interval");
    }
    return end;
  }

  private static boolean isOpen(Arguments args, int argument) {
    return args.length(argument) > 1 && args.byteAt(argument, 0) == '(';
  }

  private static StreamId requireBound(Arguments args, int argument, long missingSequence) {
    if (args.is(argument, "-")) {
      return StreamId.ZERO;
    }
    if (args.is(argument, "+")) {
      return StreamId.MAX;
    }
    int begin = isOpen(args, argument) ? 1 : 0;
    StreamId id = parse(args.bytes(argument), begin, missingSequence);
    if (id == null) {
      throw new CommandException(INVALID);
    }
    return id;
  }

  private static @Nullable StreamId parse(byte[] bytes, int begin, long missingSequence) {
    if (bytes.length - begin > MAX_TEXT_BYTES) {
      return null;
    }
    String text = new String(bytes, begin, bytes.length - begin, StandardCharsets.ISO_8859_1);
    int dash = text.indexOf('-');
    Long millis = number(dash < 0 ? text : text.substring(0, dash));
    Long sequence = dash < 0 ? Long.valueOf(missingSequence) : number(text.substring(dash + 1));
    return millis == null || sequence == null ? null : new StreamId(millis, sequence);
  }

  /**
   * The time of an id such as {@code 5-*}, whose sequence number is generated; null for any other
   * id.
   */
  static @Nullable Long timeOnly(Arguments args, int argument) {
    int length = args.length(argument);
    if (length < 3
        || length > MAX_TEXT_BYTES
        || args.byteAt(argument, length - 1) != '*'
        || args.byteAt(argument, length - 2) != '-') {
      return null;
    }
    return number(args.text(argument).substring(0, length - 2));
  }

  /** Parses an unsigned 64-bit number. Any number of leading zeros is allowed. */
  private static @Nullable Long number(String text) {
    if (text.isEmpty() || text.startsWith("-")) {
      return null;
    }
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      return null;
    }
  }
}
