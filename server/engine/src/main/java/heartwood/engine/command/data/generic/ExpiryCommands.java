package heartwood.engine.command.data.generic;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.data.common.ExpiryCondition;
import heartwood.engine.keyspace.CommandClock;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.ReplySink;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.ToLongBiFunction;

/**
 * The expiry of keys. Expiries are stored in log time. A time in the past deletes the key at once.
 */
public final class ExpiryCommands {
  private static final long NO_KEY = -2;
  private static final long NO_EXPIRY = -1;

  private ExpiryCommands() {}

  public static void register(CommandTable table) {
    registerExpire(table, "expire", true, false);
    registerExpire(table, "pexpire", false, false);
    registerExpire(table, "expireat", true, true);
    registerExpire(table, "pexpireat", false, true);
    table.write("persist", ExpiryCommands::persist);
    // TTL rounds to the nearest second, but is at least 1 while the key exists.
    registerTime(table, "ttl", (clock, expiry) -> Math.max(1, seconds(clock.millisUntil(expiry))));
    registerTime(table, "pttl", CommandClock::millisUntil);
    registerTime(
        table, "expiretime", (clock, expiry) -> seconds(clock.offset().toClockMillis(expiry)));
    registerTime(table, "pexpiretime", (clock, expiry) -> clock.offset().toClockMillis(expiry));
  }

  private static void registerExpire(
      CommandTable table, String name, boolean inSeconds, boolean isAbsolute) {
    table.write(
        name,
        (args, keyspace, reply) -> expire(args, keyspace, reply, name, inSeconds, isAbsolute));
  }

  /**
   * EXPIRE key time [NX | XX | GT | LT]: replies 1, or 0 if the key does not exist or the condition
   * is not met.
   */
  private static void expire(
      Arguments args,
      Keyspace keyspace,
      ReplySink reply,
      String command,
      boolean inSeconds,
      boolean isAbsolute) {
    Set<ExpiryCondition> conditions = requireConditions(args);
    long stampMillis = keyspace.context().stampMillis();
    long expiry = Numbers.requireLong(args, 2);
    if (inSeconds) {
      if (expiry > Long.MAX_VALUE / 1000 || expiry < Long.MIN_VALUE / 1000) {
        throw Errors.invalidExpireTime(command);
      }
      expiry *= 1000;
    }
    if (isAbsolute) {
      expiry = keyspace.clock().offset().toLogMillis(expiry);
    } else {
      if (expiry > Long.MAX_VALUE - stampMillis) {
        throw Errors.invalidExpireTime(command);
      }
      if (expiry > 0) {
        keyspace.clock().dependOn(Long.MAX_VALUE - expiry + 1); // From then on, it is invalid.
      }
      expiry += stampMillis;
    }

    KeyEntry entry = keyspace.find(args.bytes(1));
    if (!isAbsolute
        && conditions.contains(ExpiryCondition.GT)
        && expiry > stampMillis
        && expiry <= entry.expiry()) {
      // The new expiry grows with the time, and passes the present one before the key expires.
      keyspace.clock().dependOn(stampMillis + (entry.expiry() - expiry) + 1);
    }
    boolean mayWrite = entry.exists();
    for (ExpiryCondition each : conditions) {
      mayWrite &= each.allows(entry.expiry(), expiry);
    }
    if (mayWrite) {
      // 0 means no expiry, so times before 1970 become 1, which is in the past too.
      entry.setExpiry(Math.max(expiry, 1));
      entry.onPartialChange();
      keyspace.writer().save(entry);
      keyspace.events().ofKey(NotificationClass.GENERIC, entry.exists() ? "expire" : "del", entry);
    }
    reply.integer(mayWrite ? 1 : 0);
  }

  private static Set<ExpiryCondition> requireConditions(Arguments args) {
    Set<ExpiryCondition> all = EnumSet.noneOf(ExpiryCondition.class);
    for (int i = 3; i < args.count(); i++) {
      ExpiryCondition condition = ExpiryCondition.at(args, i);
      if (condition == null) {
        throw new CommandException("ERR Unsupported option " + args.text(i));
      }
      all.add(condition);
    }
    if (all.contains(ExpiryCondition.NX) && all.size() > 1) {
      throw new CommandException(
          "ERR NX and XX, GT or LT options at the same time are not compatible");
    }
    if (all.contains(ExpiryCondition.GT) && all.contains(ExpiryCondition.LT)) {
      throw new CommandException("ERR GT and LT options at the same time are not compatible");
    }
    return all;
  }

  /** PERSIST key: replies 1 if it removed an expiry. */
  private static void persist(Arguments args, Keyspace keyspace, ReplySink reply) {
    KeyEntry entry = keyspace.find(args.bytes(1));
    boolean hadExpiry = entry.expiry() != KeyEntry.NO_EXPIRY;
    if (hadExpiry) {
      entry.onPartialChange();
      entry.setExpiry(KeyEntry.NO_EXPIRY);
      keyspace.writer().save(entry);
      keyspace.events().ofKey(NotificationClass.GENERIC, "persist", entry);
    }
    reply.integer(hadExpiry ? 1 : 0);
  }

  /**
   * TTL key, and its relatives: replies with a time, -2 if there is no key, or -1 if it has no
   * expiry.
   */
  private static void registerTime(
      CommandTable table, String name, ToLongBiFunction<CommandClock, Long> time) {
    table.read(
        name,
        (args, keyspace, reply) -> {
          KeyEntry entry = keyspace.peek(args.bytes(1));
          if (entry.expiry() == KeyEntry.NO_EXPIRY) {
            reply.integer(entry.exists() ? NO_EXPIRY : NO_KEY);
          } else {
            reply.integer(time.applyAsLong(keyspace.clock(), entry.expiry()));
          }
        });
  }

  private static long seconds(long millis) {
    return millis / 1000 + (millis % 1000 >= 500 ? 1 : 0);
  }
}
