package heartwood.engine.types.string;

import static heartwood.engine.command.Errors.require;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.data.common.LongDouble;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.ReplySink;
import java.nio.charset.StandardCharsets;

/** INCREX: an increment with bounds and an expiry. Confined to one command. */
final class IncrexCommand {
  private static final String CROSSED_BOUNDS = "ERR LBOUND can't be greater than UBOUND";

  private final Keyspace keyspace;
  private final IncrexOptions options;
  private final byte[] key;

  private IncrexCommand(Arguments args, Keyspace keyspace) {
    this.keyspace = keyspace;
    this.options = IncrexOptions.parse(args, keyspace);
    this.key = args.bytes(1);
  }

  static void register(CommandTable table) {
    table.write("increx", (args, keyspace, reply) -> new IncrexCommand(args, keyspace).run(reply));
  }

  /**
   * Replies with the new value and the increment that was applied. If the sum is out of bounds,
   * nothing changes and that increment is 0, unless SATURATE stores the bound instead.
   */
  private void run(ReplySink reply) {
    LongDouble increment = options.floatIncrement();
    if (increment == null) {
      addInteger(options.increment(), reply);
    } else {
      addFloat(increment, reply);
    }
  }

  private void addInteger(long increment, ReplySink reply) {
    long lower = options.lowerInteger();
    long upper = options.upperInteger();
    require(lower <= upper, CROSSED_BOUNDS);
    long expiry = options.expiry(keyspace);
    StringValue string = StringValue.open(keyspace, key);
    long value = CounterCommands.requireInteger(string);
    long sum = value + increment;
    boolean overflows = increment > 0 ? sum < value : sum > value;
    long result =
        overflows ? (increment > 0 ? upper : lower) : Math.max(lower, Math.min(upper, sum));
    if (options.saturates() || (!overflows && result == sum)) {
      require((result - value < 0) == (result < value), "ERR applied increment would overflow");
      store(string, Numbers.digits(result), "incrby", expiry);
    } else {
      result = value;
    }
    reply.array(2);
    reply.integer(result);
    reply.integer(result - value);
  }

  private void addFloat(LongDouble increment, ReplySink reply) {
    LongDouble lower = options.lowerFloat();
    LongDouble upper = options.upperFloat();
    require(!lower.isAbove(upper), CROSSED_BOUNDS);
    long expiry = options.expiry(keyspace);
    StringValue string = StringValue.open(keyspace, key);
    LongDouble value =
        string.exists()
            ? LongDouble.parse(string.page(0), keyspace, Errors.NOT_A_FLOAT)
            : LongDouble.ZERO;
    require(value.isFinite(), "ERR value cannot be Infinity");
    LongDouble result = value.plusOrInfinite(increment);
    boolean isWithin = result.isFinite() && !result.isAbove(upper) && !lower.isAbove(result);
    if (!isWithin) {
      result = !options.saturates() ? value : result.isAbove(upper) ? upper : lower;
    }
    LongDouble applied = result.isFinite() ? result.plusOrInfinite(value.negated()) : result;
    require(applied.isFinite(), "ERR applied increment would be Infinity");
    byte[] digits = result.digits(keyspace);
    if (isWithin || options.saturates()) {
      store(string, digits, "incrbyfloat", expiry);
    }
    reply.array(2);
    replyFloat(digits, reply);
    replyFloat(applied.digits(keyspace), reply);
  }

  private static void replyFloat(byte[] digits, ReplySink reply) {
    String text = new String(digits, StandardCharsets.ISO_8859_1);
    reply.doubleValue(Double.parseDouble(text), text);
  }

  private void store(StringValue string, byte[] digits, String event, long expiry) {
    KeyEntry entry = string.entry();
    boolean existed = entry.exists();
    boolean hadExpiry = entry.expiry() != KeyEntry.NO_EXPIRY;
    boolean setsExpiry = expiry != KeyEntry.NO_EXPIRY && !(hadExpiry && options.onlyIfNoExpiry());
    if (setsExpiry && expiry <= keyspace.clock().expiredUntilMillis()) {
      if (existed) {
        keyspace.writer().remove(entry);
        keyspace.events().ofKey(NotificationClass.GENERIC, "del", entry);
      }
      return;
    }
    if (setsExpiry || options.persists()) {
      entry.setExpiry(expiry);
    }
    string.set(digits);
    keyspace.events().ofKey(NotificationClass.STRING, event, entry);
    if (setsExpiry || (hadExpiry && options.persists())) {
      keyspace.events().ofKey(NotificationClass.GENERIC, setsExpiry ? "expire" : "persist", entry);
    }
  }
}
