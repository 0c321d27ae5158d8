package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.data.common.LongDouble;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.ReplySink;

/** Commands on strings that are numbers. */
final class CounterCommands {
  private CounterCommands() {}

  public static void register(CommandTable table) {
    table.write("incr", (args, keyspace, reply) -> add(args, keyspace, reply, 1));
    table.write("decr", (args, keyspace, reply) -> add(args, keyspace, reply, -1));
    table.write("incrby", CounterCommands::incrby);
    table.write("decrby", CounterCommands::decrby);
    table.write("incrbyfloat", CounterCommands::incrbyfloat);
    IncrexCommand.register(table);
  }

  /** INCRBY key increment: replies with the sum. */
  private static void incrby(Arguments args, Keyspace keyspace, ReplySink reply) {
    add(args, keyspace, reply, Numbers.requireLong(args, 2));
  }

  /** DECRBY key decrement: replies with the difference. */
  private static void decrby(Arguments args, Keyspace keyspace, ReplySink reply) {
    long decrement = Numbers.requireLong(args, 2);
    Errors.require(decrement != Long.MIN_VALUE, Errors.DECREMENT_WOULD_OVERFLOW);
    add(args, keyspace, reply, -decrement);
  }

  private static void add(Arguments args, Keyspace keyspace, ReplySink reply, long increment) {
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    long sum = Numbers.addOrThrow(requireInteger(string), increment);
    string.set(Numbers.digits(sum));
    keyspace.events().ofKey(NotificationClass.STRING, "incrby", string.entry());
    reply.integer(sum);
  }

  /** The integer in a string. A missing key counts as zero. */
  static long requireInteger(StringValue string) {
    return string.exists() ? Numbers.requireLong(shortCopy(string), Errors.NOT_AN_INTEGER) : 0;
  }

  /**
   * Copies the string. Only the start of a long string is copied, which is enough to show that it
   * is not a number.
   */
  private static byte[] shortCopy(StringValue string) {
    return string.range(0, (int) Math.min(string.length(), 32));
  }

  /** INCRBYFLOAT key increment: replies with the sum. */
  private static void incrbyfloat(Arguments args, Keyspace keyspace, ReplySink reply) {

    StringValue string = StringValue.open(keyspace, args.bytes(1));
    LongDouble value =
        string.exists()
            ? LongDouble.parse(string.copy(), keyspace, Errors.NOT_A_FLOAT)
            : LongDouble.ZERO;
    LongDouble increment = LongDouble.parse(args.bytes(2), keyspace, Errors.NOT_A_FLOAT);
    byte[] sum = value.plus(increment).digits(keyspace);
    string.set(sum);
    keyspace.events().ofKey(NotificationClass.STRING, "incrbyfloat", string.entry());
    reply.bulk(sum);
  }
}
