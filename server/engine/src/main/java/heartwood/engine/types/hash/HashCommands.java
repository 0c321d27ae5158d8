package heartwood.engine.types.hash;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.ReplyParts;
import heartwood.engine.command.data.common.FoundKeys;
import heartwood.engine.command.data.common.LongDouble;
import heartwood.engine.command.data.common.RandomDraw;
import heartwood.engine.command.data.common.ScanCursor;
import heartwood.engine.command.data.common.ScanOptions;
import heartwood.engine.command.data.common.SharedNotifications;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.nio.ByteBuffer;

/** Commands on hashes. */
final class HashCommands {
  private HashCommands() {}

  public static void register(CommandTable table) {
    table.write("hset", HashCommands::hset);
    table.write("hmset", HashCommands::hmset);
    table.write("hsetnx", HashCommands::hsetnx);
    table.write("hdel", HashCommands::hdel);
    table.write("hincrby", HashCommands::hincrby);
    table.write("hincrbyfloat", HashCommands::hincrbyfloat);
    table.read("hget", HashCommands::hget);
    table.read("hmget", HashCommands::hmget);
    table.read("hgetall", HashCommands::hgetall);
    table.read("hkeys", HashCommands::hkeys);
    table.read("hvals", HashCommands::hvals);
    table.read("hlen", HashCommands::hlen);
    table.read("hstrlen", HashCommands::hstrlen);
    table.read("hexists", HashCommands::hexists);
    table.read("hrandfield", HashCommands::hrandfield);
    table.read("hscan", HashCommands::hscan);
  }

  /** HSET key field value [field value ...]: replies with the number of fields that are new. */
  private static void hset(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.integer(putAll(args, keyspace, "hset"));
  }

  /** HMSET key field value [field value ...]. */
  private static void hmset(Arguments args, Keyspace keyspace, ReplySink reply) {
    putAll(args, keyspace, "hmset");
    reply.ok();
  }

  private static long putAll(Arguments args, Keyspace keyspace, String command) {
    if (args.count() % 2 == 1) {
      throw Errors.wrongArgumentCount(command);
    }
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    long added = 0;
    for (int i = 2; i < args.count(); i += 2) {
      if (hash.put(args.bytes(i), args.bytes(i + 1))) {
        added++;
      }
    }
    keyspace.events().ofKey(NotificationClass.HASH, "hset", hash.entry());
    return added;
  }

  /** HSETNX key field value: replies 1 if the field was set, or 0 if it already existed. */
  private static void hsetnx(Arguments args, Keyspace keyspace, ReplySink reply) {
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    boolean isNew = hash.get(args.bytes(2)) == null;
    if (isNew) {
      hash.put(args.bytes(2), args.bytes(3));
      keyspace.events().ofKey(NotificationClass.HASH, "hset", hash.entry());
    }
    reply.integer(isNew ? 1 : 0);
  }

  /** HDEL key field [field ...]: replies with the number of fields that existed. */
  private static void hdel(Arguments args, Keyspace keyspace, ReplySink reply) {
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    long removed = args.countFrom(2, hash::remove);
    keyspace.writer().recorder().onUnits(removed, args.count() - 2);
    if (removed > 0) {
      deletedFields(keyspace, hash);
    }
    reply.integer(removed);
  }

  /** HINCRBY key field increment: replies with the sum. */
  private static void hincrby(Arguments args, Keyspace keyspace, ReplySink reply) {
    long increment = Numbers.requireLong(args, 3);
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    byte[] field = args.bytes(2);
    ByteBuffer value = hash.get(field);
    long present =
        value == null
            ? 0
            : Numbers.requireLong(KeyLayout.bytes(value), Errors.HASH_VALUE_NOT_AN_INTEGER);
    long sum = Numbers.addOrThrow(present, increment);
    hash.putKeepingExpiry(field, Numbers.digits(sum));
    keyspace.events().ofKey(NotificationClass.HASH, "hincrby", hash.entry());
    reply.integer(sum);
  }

  /** HINCRBYFLOAT key field increment: replies with the sum. */
  private static void hincrbyfloat(Arguments args, Keyspace keyspace, ReplySink reply) {

    LongDouble increment = LongDouble.parse(args.bytes(3), keyspace, Errors.NOT_A_FLOAT);
    Errors.require(increment.isFinite(), Errors.NAN_OR_INFINITY);
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    byte[] field = args.bytes(2);
    ByteBuffer value = hash.get(field);
    LongDouble present =
        value == null
            ? LongDouble.ZERO
            : LongDouble.parse(KeyLayout.bytes(value), keyspace, Errors.HASH_VALUE_NOT_A_FLOAT);
    byte[] sum = present.plus(increment).digits(keyspace);
    hash.putKeepingExpiry(field, sum);
    keyspace.events().ofKey(NotificationClass.HASH, "hincrbyfloat", hash.entry());
    reply.bulk(sum);
  }

  /** HGET key field: replies with the value, or null. */
  private static void hget(Arguments args, Keyspace keyspace, ReplySink reply) {
    ReplyParts.bulkOrNull(reply, HashValue.open(keyspace, args.bytes(1)).get(args.bytes(2)));
  }

  /**
   * HMGET key field [field ...]: replies with the value of each field, or null if there is none.
   */
  private static void hmget(Arguments args, Keyspace keyspace, ReplySink reply) {
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    reply.array(args.count() - 2);
    for (int i = 2; i < args.count(); i++) {
      ReplyParts.bulkOrNull(reply, hash.get(args.bytes(i)));
    }
  }

  /** HGETALL key: replies with a map of all fields. */
  private static void hgetall(Arguments args, Keyspace keyspace, ReplySink reply) {
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    reply.map((int) hash.size());
    hash.forEach(
        (field, value) -> {
          reply.bulk(field);
          reply.bulk(value);
        });
  }

  /** HKEYS key: replies with all fields. */
  private static void hkeys(Arguments args, Keyspace keyspace, ReplySink reply) {
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    reply.array((int) hash.size());
    hash.forEach((field, value) -> reply.bulk(field));
  }

  /** HVALS key: replies with all values. */
  private static void hvals(Arguments args, Keyspace keyspace, ReplySink reply) {
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    reply.array((int) hash.size());
    hash.forEach((field, value) -> reply.bulk(value));
  }

  /** HLEN key: replies with the number of fields. */
  private static void hlen(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.integer(HashValue.open(keyspace, args.bytes(1)).size());
  }

  /** HSTRLEN key field: replies with the length of the value, 0 if there is none. */
  private static void hstrlen(Arguments args, Keyspace keyspace, ReplySink reply) {
    ByteBuffer value = HashValue.open(keyspace, args.bytes(1)).get(args.bytes(2));
    reply.integer(value == null ? 0 : value.remaining());
  }

  /** HEXISTS key field. */
  private static void hexists(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.integer(HashValue.open(keyspace, args.bytes(1)).get(args.bytes(2)) == null ? 0 : 1);
  }

  /**
   * HRANDFIELD key [count [WITHVALUES]]: replies with one field or null; with a count, with that
   * many different fields; with a negative count, with that many fields that may repeat.
   */
  private static void hrandfield(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() == 2) {
      RandomDraw.replyOne(
          HashValue.open(keyspace, args.bytes(1)), reply, (field, value) -> reply.bulk(field));
      return;
    }
    RandomDraw draw = RandomDraw.parse(args, "withvalues");
    boolean withValues = draw.hasOption();
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    long drawn = draw.outOf(hash.size());

    boolean inPairs = withValues && reply.version() == RespVersion.RESP3;
    HashValue.Visitor visitor =
        (field, value) -> {
          if (inPairs) {
            reply.array(2);
          }
          reply.bulk(field);
          if (withValues) {
            reply.bulk(value);
          }
        };
    reply.array(Math.toIntExact(withValues && !inPairs ? drawn * 2 : drawn));
    draw.visit(hash, drawn, visitor);
  }

  /** HSCAN key cursor [MATCH pattern] [COUNT n] [NOVALUES]: replies with a cursor and fields. */
  private static void hscan(Arguments args, Keyspace keyspace, ReplySink reply) {
    ScanCursor cursor = ScanCursor.parse(args, 2, keyspace);
    HashValue hash = HashValue.open(keyspace, args.bytes(1));
    long next = 0;
    FoundKeys found = new FoundKeys(keyspace);
    if (hash.exists()) {
      ScanOptions options = ScanOptions.ofHscan(args);
      next =
          cursor.advance(
              from ->
                  hash.scanPage(
                      from,
                      options.count(),
                      (field, value) -> {
                        if (options.matches(field, keyspace.budget())) {
                          found.add(field);
                          if (!options.noValues()) {
                            found.add(KeyLayout.bytes(value));
                          }
                        }
                      }));
    }
    found.replyAsPage(next, reply);
  }

  /** Reports that hash fields were deleted. Also reports the key's deletion if no field is left. */
  static void deletedFields(Keyspace keyspace, HashValue hash) {
    SharedNotifications.removedParts(keyspace, NotificationClass.HASH, "hdel", hash.entry());
  }
}
