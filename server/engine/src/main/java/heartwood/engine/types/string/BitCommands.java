package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Commands on the bits of strings, with the most significant bit of a byte first. */
final class BitCommands {
  private static final int PAGE_BYTES = 1 << 16;
  private static final byte[] ZEROS = new byte[PAGE_BYTES];
  private static final byte[] ONES = new byte[PAGE_BYTES];

  static {
    Arrays.fill(ONES, (byte) 0xff);
  }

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
    reply.integer(isEmpty ? 0 : count(string, range.from, range.to, keyspace.budget()));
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
  private static long count(StringValue string, long from, long to, ReadBudget budget) {
    long firstByte = from >>> 3;
    long endByte = (to + 7) >>> 3;
    if (budget.isWrite()) { // It pays for copying the whole range, as in every cluster version.
      string.willRead(endByte - firstByte);
      for (long page = firstByte; page < endByte; page += PAGE_BYTES) {
        string.willCopy((int) Math.min(PAGE_BYTES, endByte - page));
      }
    }
    long[] count = {0};
    string.forEachStored(
        firstByte,
        endByte,
        (part, position) -> {
          if (!budget.isWrite()) {
            budget.onRow();
          }
          count[0] += count(part);
          if (position == firstByte) {
            count[0] -= Integer.bitCount(part.get(0) & 0xff & (0xff00 >>> (from & 7)));
          }
          if (position + part.limit() == endByte) {
            count[0] -= Integer.bitCount(part.get(part.limit() - 1) & ((1 << (-to & 7)) - 1));
          }
        });
    return count[0];
  }

  private static int count(ByteBuffer bytes) {
    bytes.order(ByteOrder.nativeOrder()); // The order changes no count, and a swap costs time.
    int count = 0;
    int i = 0;
    for (; i <= bytes.limit() - Long.BYTES; i += Long.BYTES) {
      count += Long.bitCount(bytes.getLong(i));
    }
    for (; i < bytes.limit(); i++) {
      count += Integer.bitCount(bytes.get(i) & 0xff);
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
      if (page == firstByte) { // The bits before the range become unwanted.
        bytes[0] = (byte) (((bytes[0] ^ inversion) & (0xff >>> (range.from & 7))) ^ inversion);
      }
      int i = Arrays.mismatch(bytes, 0, bytes.length, wantsOne ? ZEROS : ONES, 0, bytes.length);
      if (i >= 0) {
        return (page + i) * 8 + Integer.numberOfLeadingZeros((bytes[i] ^ inversion) << 24);
      }
      page = wantsOne ? string.skipGap(page + PAGE_BYTES) : page + PAGE_BYTES;
    }
    return range.to;
  }
}
