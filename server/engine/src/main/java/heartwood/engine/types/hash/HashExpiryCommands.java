package heartwood.engine.types.hash;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.ReplyParts;
import heartwood.engine.command.data.common.ExpiryCondition;
import heartwood.engine.keyspace.CommandClock;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.ReplySink;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The expiry of hash fields. Expiries are stored in log time. A time in the past deletes the field
 * at once. Deleting the last field deletes the key.
 */
final class HashExpiryCommands {
  private static final long NO_FIELD = -2;
  private static final long NO_EXPIRY = -1;
  private static final long NOT_ALLOWED = 0;
  private static final long CHANGED = 1;
  private static final long DELETED = 2;

  private HashExpiryCommands() {}

  public static void register(CommandTable table) {
    registerExpire(table, "hexpire", true, false);
    registerExpire(table, "hpexpire", false, false);
    registerExpire(table, "hexpireat", true, true);
    registerExpire(table, "hpexpireat", false, true);
    table.write("hpersist", HashExpiryCommands::hpersist);
    table.write("hgetex", HashExpiryCommands::hgetex);
    table.write("hgetdel", HashExpiryCommands::hgetdel);
    table.write("hsetex", HashExpiryCommands::hsetex);
    registerTime(table, "httl", (clock, expiry) -> seconds(clock.millisUntil(expiry)));
    registerTime(table, "hpttl", CommandClock::millisUntil);
    registerTime(
        table, "hexpiretime", (clock, expiry) -> seconds(clock.offset().toClockMillis(expiry)));
    registerTime(table, "hpexpiretime", (clock, expiry) -> clock.offset().toClockMillis(expiry));
  }

  private static void registerExpire(
      CommandTable table, String name, boolean inSeconds, boolean isAbsolute) {
    table.write(
        name,
        (args, keyspace, reply) -> expire(args, keyspace, reply, name, inSeconds, isAbsolute));
  }

  /**
   * HEXPIRE key time [NX | XX | GT | LT] FIELDS count field [field ...]: replies for each field 1,
   * 2 if it was deleted, 0 if the condition forbids it, -2 if there is no such field.
   */
  private static void expire(
      Arguments args,
      Keyspace keyspace,
      ReplySink reply,
      String command,
      boolean inSeconds,
      boolean isAbsolute) {
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    long expiry = FieldArguments.requireExpiry(args, 2, inSeconds, isAbsolute, keyspace, command);
    ExpiryCondition condition = ExpiryCondition.at(args, 3);
    int first =
        FieldArguments.requireFields(
            args, condition == null ? 3 : 4, FieldArguments.FIELD_COUNT_TOO_SMALL);

    reply.array(args.count() - first);
    long changed = 0;
    for (int i = first; i < args.count(); i++) {
      long outcome =
          expire(hash, args.bytes(i), expiry, condition, keyspace.clock().expiredUntilMillis());
      changed = Math.max(changed, outcome); // All fields that change do so in the same way.
      reply.integer(outcome);
    }
    if (changed == DELETED) {
      HashCommands.deletedFields(keyspace, hash);
    } else if (changed == CHANGED) {
      keyspace.events().ofKey(NotificationClass.HASH, "hexpire", hash.entry());
    }
  }

  private static long expire(
      HashValue hash,
      byte[] field,
      long expiry,
      @Nullable ExpiryCondition condition,
      long expiredUntilMillis) {
    long present = hash.expiry(field);
    if (present == HashValue.NO_FIELD) {
      return NO_FIELD;
    }
    if (condition != null && !condition.allows(present, expiry)) {
      return NOT_ALLOWED;
    }
    if (expiry <= expiredUntilMillis) {
      hash.remove(field);
      return DELETED;
    }
    hash.setExpiry(field, expiry);
    return CHANGED;
  }

  /** What a command does with a field that expires. Returns the reply for the field. */
  @FunctionalInterface
  private interface OfField {
    long reply(HashValue hash, byte[] field, long expiry);
  }

  /**
   * HTTL key FIELDS count field [field ...]: replies for each field with a time, -1 if it does not
   * expire, -2 if there is no such field. Unlike TTL, seconds are rounded up.
   */
  private static void registerTime(
      CommandTable table, String name, ToLongBiFunction<CommandClock, Long> time) {
    table.read(
        name,
        (args, keyspace, reply) ->
            forEach(
                args,
                keyspace,
                reply,
                (hash, field, expiry) -> time.applyAsLong(keyspace.clock(), expiry)));
  }

  private static long seconds(long millis) {
    return (millis + 999) / 1000;
  }

  /**
   * HPERSIST key FIELDS count field [field ...]: replies for each field 1, -1 if it had no expiry,
   * -2 if there is no such field.
   */
  private static void hpersist(Arguments args, Keyspace keyspace, ReplySink reply) {
    forEach(
        args,
        keyspace,
        reply,
        (hash, field, expiry) -> {
          hash.setExpiry(field, KeyEntry.NO_EXPIRY);
          keyspace.events().ofKey(NotificationClass.HASH, "hpersist", hash.entry());
          return CHANGED;
        });
  }

  private static void forEach(Arguments args, Keyspace keyspace, ReplySink reply, OfField ofField) {
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    int first = FieldArguments.requireFields(args, 2, FieldArguments.NOT_A_FIELD_COUNT);
    reply.array(args.count() - first);
    for (int i = first; i < args.count(); i++) {
      byte[] field = args.bytes(i);
      long expiry = hash.expiry(field);
      if (expiry == HashValue.NO_FIELD) {
        reply.integer(NO_FIELD);
      } else if (expiry == KeyEntry.NO_EXPIRY) {
        reply.integer(NO_EXPIRY);
      } else {
        reply.integer(ofField.reply(hash, field, expiry));
      }
    }
  }

  /**
   * HGETEX key [EX s | PX ms | EXAT s | PXAT ms | PERSIST] FIELDS count field [field ...]: replies
   * with the values, and changes the expiries of the existing fields.
   */
  private static void hgetex(Arguments args, Keyspace keyspace, ReplySink reply) {
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    boolean persists = args.is(2, "persist");
    boolean hasTime = FieldArguments.isUnit(args, 2);
    long expiry =
        hasTime ? FieldArguments.requireExpiry(args, 2, keyspace, "hgetex") : KeyEntry.NO_EXPIRY;
    int first =
        FieldArguments.requireFields(
            args, hasTime ? 4 : persists ? 3 : 2, FieldArguments.NOT_A_FIELD_COUNT);

    reply.array(args.count() - first);
    boolean isChanged = false;
    boolean isDeleted = false;
    for (int i = first; i < args.count(); i++) {
      byte[] field = args.bytes(i);
      ReplyParts.bulkOrNull(reply, hash.get(field));
      if (hasTime && expiry <= keyspace.clock().expiredUntilMillis()) {
        isDeleted |= hash.remove(field);
      } else if (hasTime || persists) {
        long present = hash.expiry(field);
        if (present != HashValue.NO_FIELD && present != expiry) {
          hash.setExpiry(field, expiry);
          isChanged = true;
        }
      }
    }
    if (isDeleted) {
      HashCommands.deletedFields(keyspace, hash);
    } else if (isChanged) {
      keyspace
          .events()
          .ofKey(NotificationClass.HASH, hasTime ? "hexpire" : "hpersist", hash.entry());
    }
  }

  /** HGETDEL key FIELDS count field [field ...]: replies with the values and deletes the fields. */
  private static void hgetdel(Arguments args, Keyspace keyspace, ReplySink reply) {
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    int first = FieldArguments.requireFields(args, 2, FieldArguments.NOT_A_FIELD_COUNT);
    reply.array(args.count() - first);
    boolean isDeleted = false;
    for (int i = first; i < args.count(); i++) {
      ReplyParts.bulkOrNull(reply, hash.get(args.bytes(i)));
      isDeleted |= hash.remove(args.bytes(i));
    }
    if (isDeleted) {
      HashCommands.deletedFields(keyspace, hash);
    }
  }

  /** HSETEX key … FIELDS count field value [field value ...]: replies 1 if it set all, else 0. */
  private static void hsetex(Arguments args, Keyspace keyspace, ReplySink reply) {
    HsetexOptions options = HsetexOptions.parse(args, keyspace);
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    if (hash.exists() ? options.onlyIfAbsent() : options.onlyIfPresent()) {
      reply.integer(NOT_ALLOWED);
      return;
    }
    for (int i = options.firstField(); i < args.count(); i += 2) {
      boolean isThere = hash.get(args.bytes(i)) != null;
      if (isThere ? options.onlyIfNone() : options.onlyIfAll()) {
        reply.integer(NOT_ALLOWED);
        return;
      }
    }
    boolean existed = hash.exists();
    for (int i = options.firstField(); i < args.count(); i += 2) {
      if (options.hasExpiry() && options.expiry() <= keyspace.clock().expiredUntilMillis()) {
        hash.remove(args.bytes(i));
      } else if (options.keepTtl()) {
        hash.putKeepingExpiry(args.bytes(i), args.bytes(i + 1));
      } else {
        hash.put(args.bytes(i), args.bytes(i + 1), options.expiry());
      }
    }
    if (options.hasExpiry() && options.expiry() <= keyspace.clock().expiredUntilMillis()) {
      // Redis stores the fields, and then deletes them.
      if (!existed) {
        keyspace.events().ofKey(NotificationClass.NEW, "new", hash.entry());
      }
      keyspace.events().ofKey(NotificationClass.HASH, "hset", hash.entry());
      HashCommands.deletedFields(keyspace, hash);
    } else {
      keyspace.events().ofKey(NotificationClass.HASH, "hset", hash.entry());
      if (options.hasExpiry()) {
        keyspace.events().ofKey(NotificationClass.HASH, "hexpire", hash.entry());
      }
    }
    reply.integer(CHANGED);
  }
}
