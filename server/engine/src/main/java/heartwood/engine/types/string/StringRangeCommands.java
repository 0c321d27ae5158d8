package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.ReplySink;

/** Commands on parts of strings. */
final class StringRangeCommands {
  private static final byte[] EMPTY = {};

  private StringRangeCommands() {}

  public static void register(CommandTable table) {
    table.write("append", StringRangeCommands::append);
    table.read("strlen", StringRangeCommands::strlen);
    table.read("getrange", StringRangeCommands::getrange);
    table.read("substr", StringRangeCommands::getrange);
    table.write("setrange", StringRangeCommands::setrange);
  }

  /** APPEND key value: replies with the new length. */
  private static void append(Arguments args, Keyspace keyspace, ReplySink reply) {
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    requireLength(string.length() + args.length(2));
    if (string.exists()) {
      string.append(args.array(), args.offset(2), args.length(2));
    } else {
      string.set(args.array(), args.offset(2), args.length(2));
    }
    keyspace.events().ofKey(NotificationClass.STRING, "append", string.entry());
    reply.integer(string.length());
  }

  /** STRLEN key: replies with the length, or 0 if there is no key. */
  private static void strlen(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.integer(StringValue.open(keyspace, args.bytes(1)).length());
  }

  /**
   * GETRANGE key start end: replies with the bytes from start to end, where negative positions
   * count from the end.
   */
  private static void getrange(Arguments args, Keyspace keyspace, ReplySink reply) {
    long start = Numbers.requireLong(args, 2);
    long end = Numbers.requireLong(args, 3);
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    long length = string.length();
    boolean isBackwards = start < 0 && end < 0 && start > end;
    if (start < 0) {
      start = Math.max(0, start + length);
    }
    if (end < 0) {
      end = Math.max(0, end + length);
    }
    end = Math.min(end, length - 1);
    if (isBackwards || start > end) {
      reply.bulk(EMPTY);
    } else {
      string.reply(start, (int) (end - start + 1), reply);
    }
  }

  /** SETRANGE key offset value: overwrites from offset on and replies with the new length. */
  private static void setrange(Arguments args, Keyspace keyspace, ReplySink reply) {
    long offset = Numbers.requireLong(args, 2);
    Errors.require(offset >= 0, Errors.OFFSET_OUT_OF_RANGE);
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    if (args.length(3) > 0) {
      requireLength(offset + args.length(3));
      string.overwrite(offset, args.array(), args.offset(3), args.length(3));
      keyspace.events().ofKey(NotificationClass.STRING, "setrange", string.entry());
    }
    reply.integer(string.length());
  }

  private static void requireLength(long length) {
    Errors.require(length >= 0 && length <= StringValue.MAX_BYTES, Errors.STRING_TOO_LONG);
  }
}
