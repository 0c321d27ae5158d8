package heartwood.server.types.string;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Errors;
import heartwood.server.command.Numbers;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.event.NotificationClass;
import heartwood.server.version.Feature;

/** Commands on the bits of strings, with the most significant bit of a byte first. */
public final class BitCommands {
  private static final int PAGE_BYTES = 1 << 16;

  private BitCommands() {}

  public static void register(CommandTable table) {
    table.write("setbit", BitCommands::setbit);
    table.read("getbit", BitCommands::getbit);
    table.read("bitcount", BitCommands::bitcount);
    table.read("bitpos", BitCommands::bitpos);
    BitopCommand.register(table);
    BitfieldCommands.register(table);
  }

  /**
   * SETBIT key offset value: replies with the old bit. From cluster version 3 on, it writes only a
   * change.
   */
  private static void setbit(Arguments args, Keyspace keyspace, ReplySink reply) {
    long offset = requireOffset(args);
    long bit = Numbers.requireBetween(args, 3, 0, 1, Errors.BIT_VALUE);
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    int shift = shift(offset);
    int former = string.byteAt(offset >>> 3);
    byte[] changed = {(byte) ((former & ~(1 << shift)) | ((int) bit << shift))};
    if (changed[0] != former
        || offset >>> 3 >= string.length()
        || !keyspace.has(Feature.IDLE_SETBIT)) {
      string.overwrite(offset >>> 3, changed, 0, 1);
      keyspace.events().ofKey(NotificationClass.STRING, "setbit", string.entry());
    }
    reply.integer((former >>> shift) & 1);
  }

  /** GETBIT key offset: replies with the bit, or 0 past the end. */
  private static void getbit(Arguments args, Keyspace keyspace, ReplySink reply) {
    long offset = requireOffset(args);
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    reply.integer((string.byteAt(offset >>> 3) >>> shift(offset)) & 1);
  }

  private static long requireOffset(Arguments args) {
    return requireOffset(Numbers.requireLong(args, 2, Errors.BIT_OFFSET));
  }

  static long requireOffset(long offset) {
    if (offset < 0 || offset >>> 3 >= StringValue.MAX_BYTES) {
      throw new CommandException(Errors.BIT_OFFSET);
    }
    return offset;
  }

  private static int shift(long offset) {
    return 7 - (int) (offset & 7);
  }

  /** BITCOUNT key [start end [BYTE | BIT]]: replies with the number of bits that are set. */
  private static void bitcount(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() == 3 || args.count() > 5) {
      throw Errors.syntax();
    }
    long start = args.count() > 2 ? Numbers.requireLong(args, 2) : 0;
    long end = args.count() > 2 ? Numbers.requireLong(args, 3) : -1;
    boolean isBackwards = start < 0 && end < 0 && start > end;
    int unitBits = unitBits(args, 4);
    StringValue string =
        StringValue.open(keyspace, args.bytes(1)); // Redis 7.2 and later also read the key last.
    Range range = Range.of(string, start, end, unitBits);
    boolean isEmpty = isBackwards || range.isEmpty() || !string.exists();
    reply.integer(isEmpty ? 0 : count(string, range.from, range.to));
  }

  /** The bits of the unit that an argument names. Without that argument, the unit is a byte. */
  private static int unitBits(Arguments args, int argument) {
    if (argument >= args.count() || args.is(argument, "byte")) {
      return 8;
    }
    if (!args.is(argument, "bit")) {
      throw Errors.syntax();
    }
    return 1;
  }

  /** The bits {@code from <= bit < to} of a string. */
  private record Range(long from, long to) {
    /** Both ends are included, and negative ones count from the end of the string. */
    static Range of(StringValue string, long start, long end, int unitBits) {
      long length = string.length() * 8 / unitBits;
      long first = start < 0 ? Math.max(0, start + length) : start;
      long last = Math.min(end < 0 ? Math.max(0, end + length) : end, length - 1);
      return first > last ? new Range(0, 0) : new Range(first * unitBits, (last + 1) * unitBits);
    }

    boolean isEmpty() {
      return from == to;
    }
  }

  /** Counts the bits that are set in a range of bits. */
  private static long count(StringValue string, long from, long to) {
    long count = 0;
    long lastByte = (to + 7) >>> 3;
    string.willRead(lastByte - (from >>> 3));
    for (long page = from >>> 3; page < lastByte; page += PAGE_BYTES) {
      byte[] bytes = string.range(page, (int) Math.min(PAGE_BYTES, lastByte - page));
      if (page == from >>> 3) {
        bytes[0] &= (byte) (0xff >>> (from & 7));
      }
      if (page + bytes.length == lastByte && (to & 7) != 0) {
        bytes[bytes.length - 1] &= (byte) (0xff00 >>> (to & 7));
      }
      for (byte each : bytes) {
        count += Integer.bitCount(each & 0xff);
      }
    }
    return count;
  }

  /**
   * BITPOS key bit [start [end [BYTE | BIT]]]: replies with the position of the first such bit, or
   * -1. Without an end, the string counts as followed by zeros.
   */
  private static void bitpos(Arguments args, Keyspace keyspace, ReplySink reply) {
    long bit = Numbers.requireLong(args, 2);
    if (bit != 0 && bit != 1) {
      throw new CommandException("ERR The bit argument must be 1 or 0.");
    }
    if (args.count() > 6) {
      throw Errors.syntax();
    }
    long start = args.count() > 3 ? Numbers.requireLong(args, 3) : 0;
    int unitBits = unitBits(args, 5);
    boolean hasEnd = args.count() > 4;
    long end = hasEnd ? Numbers.requireLong(args, 4) : -1;
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    Range range = Range.of(string, start, end, unitBits);
    if (!string.exists()) {
      reply.integer(bit == 0 ? 0 : -1);
    } else if (range.isEmpty()) {
      reply.integer(-1);
    } else {
      long found = find(string, range, bit == 1);
      reply.integer(found < range.to ? found : bit == 0 && !hasEnd ? range.to : -1);
    }
  }

  /** The position of the first wanted bit, or a position after the range. */
  private static long find(StringValue string, Range range, boolean wantsOne) {
    long firstByte = range.from >>> 3;
    long endByte = (range.to + 7) >>> 3;
    int inversion = wantsOne ? 0 : 0xff;
    long page = wantsOne ? string.skipGap(firstByte) : firstByte;
    while (page < endByte) {
      byte[] bytes = string.range(page, (int) Math.min(PAGE_BYTES, endByte - page));
      for (int i = 0; i < bytes.length; i++) {
        int wanted =
            (bytes[i] ^ inversion) & (page + i == firstByte ? 0xff >>> (range.from & 7) : 0xff);
        if (wanted != 0) {
          return (page + i) * 8 + Integer.numberOfLeadingZeros(wanted << 24);
        }
      }
      page = wantsOne ? string.skipGap(page + PAGE_BYTES) : page + PAGE_BYTES;
    }
    return range.to;
  }
}
