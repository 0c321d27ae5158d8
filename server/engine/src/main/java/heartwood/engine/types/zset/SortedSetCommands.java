package heartwood.engine.types.zset;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.data.common.FoundKeys;
import heartwood.engine.command.data.common.RandomDraw;
import heartwood.engine.command.data.common.ScanCursor;
import heartwood.engine.command.data.common.ScanOptions;
import heartwood.engine.command.data.common.SharedNotifications;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.version.Feature;
import heartwood.resp.DoubleText;
import heartwood.resp.ReplySink;
import org.jspecify.annotations.Nullable;

/**
 * Commands on members of a sorted set. {@link SortedSetRangeCommands} has those on ranges, {@link
 * SortedSetPopCommands} those that pop, {@code SortedSetAlgebraCommands} those that combine sets.
 */
public final class SortedSetCommands {
  /** The id of ZADD in the log. It never changes. */
  private static final int ZADD = 800;

  private SortedSetCommands() {}

  public static void register(CommandTable table) {
    table.write("zadd", SortedSetCommands::zadd);
    table.write("zincrby", SortedSetCommands::zincrby);
    table.write("zrem", SortedSetCommands::zrem);
    table.read("zcard", SortedSetCommands::zcard);
    table.read("zscore", SortedSetCommands::zscore);
    table.read("zmscore", SortedSetCommands::zmscore);
    table.read("zrandmember", SortedSetCommands::zrandmember);
    table.read("zscan", SortedSetCommands::zscan);
    SortedSetRangeCommands.register(table);
    SortedSetPopCommands.register(table);
  }

  /**
   * ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member [score member ...]: replies with the
   * number of new members; with CH, of changed members too; with INCR, with the new score or null.
   */
  public static void zadd(Arguments args, Keyspace keyspace, ReplySink reply) {
    ZaddOptions update = ZaddOptions.parse(args);
    int first = update.end();
    double[] scores = new double[(args.count() - first) / 2];
    for (int i = 0; i < scores.length; i++) {
      scores[i] = Scores.require(args, first + 2 * i);
    }
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    if (update.isIncrement()) {
      keyspace.writer().markAmending(ZADD);
      increment(set, args.bytes(first + 1), scores[0], update, keyspace, reply);
      return;
    }
    long changed = 0;
    long written = 0;
    for (int i = 0; i < scores.length; i++) {
      byte[] member = args.bytes(first + 2 * i + 1);
      Double stored = set.score(member);
      Double score = update.apply(set, member, stored, scores[i]);
      boolean isNew = stored == null && score != null;
      boolean isUpdated = stored != null && score != null && !stored.equals(score + 0.0);
      changed += isNew || (update.countsChanges() && isUpdated) ? 1 : 0;
      written += isNew || isUpdated ? 1 : 0;
    }
    keyspace.writer().recorder().onUnits(written, scores.length);
    if (written > 0) {
      keyspace.events().ofKey(NotificationClass.SORTED_SET, "zadd", set.entry());
    }
    reply.integer(changed);
  }

  private static void increment(
      SortedSetValue set,
      byte[] member,
      double increment,
      ZaddOptions update,
      Keyspace keyspace,
      ReplySink reply) {
    Double stored = set.score(member);
    Double score = update.apply(set, member, stored, increment);
    if (score != null && !Double.valueOf(score + 0.0).equals(stored)) {
      keyspace.events().ofKey(NotificationClass.SORTED_SET, "zincr", set.entry());
    }
    replyOrNull(reply, score);
  }

  /** ZINCRBY key increment member: replies with the new score. */
  private static void zincrby(Arguments args, Keyspace keyspace, ReplySink reply) {
    double increment = Scores.require(args, 2);
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    increment(set, args.bytes(3), increment, ZaddOptions.INCREMENT, keyspace, reply);
  }

  /** ZREM key member [member ...]: replies with the number of members that existed. */
  private static void zrem(Arguments args, Keyspace keyspace, ReplySink reply) {
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    long removed = args.countFrom(2, set::remove);
    keyspace.writer().recorder().onUnits(removed, args.count() - 2);
    if (removed > 0) {
      SharedNotifications.removedParts(keyspace, NotificationClass.SORTED_SET, "zrem", set.entry());
    }
    reply.integer(removed);
  }

  /** ZCARD key: replies with the number of members. */
  private static void zcard(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.integer(SortedSetValue.open(keyspace, args.bytes(1)).size());
  }

  /** ZSCORE key member: replies with the score or null. */
  private static void zscore(Arguments args, Keyspace keyspace, ReplySink reply) {
    replyOrNull(reply, SortedSetValue.open(keyspace, args.bytes(1)).score(args.bytes(2)));
  }

  /** ZMSCORE key member [member ...]: replies with the score of each, or null. */
  private static void zmscore(Arguments args, Keyspace keyspace, ReplySink reply) {
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    reply.array(args.count() - 2);
    for (int i = 2; i < args.count(); i++) {
      replyOrNull(reply, set.score(args.bytes(i)));
    }
  }

  private static void replyOrNull(ReplySink reply, @Nullable Double score) {
    if (score == null) {
      reply.nullBulk();
    } else {
      reply.doubleValue(score);
    }
  }

  /**
   * ZRANDMEMBER key [count [WITHSCORES]]: replies with one random member or null; with a count,
   * with that many different members; with a negative count, with that many that may repeat.
   */
  private static void zrandmember(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() == 2) {
      RandomDraw.replyOne(
          SortedSetValue.open(keyspace, args.bytes(1)), reply, each -> reply.bulk(each.member()));
      return;
    }
    RandomDraw draw = RandomDraw.parse(args, "withscores");
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    long drawn = draw.outOf(set.size());
    FoundMembers found = new FoundMembers(keyspace);
    draw.visit(set, drawn, found::add);
    found.reply(reply, draw.hasOption());
  }

  /** ZSCAN key cursor [MATCH pattern] [COUNT n]: replies with a cursor, members and scores. */
  private static void zscan(Arguments args, Keyspace keyspace, ReplySink reply) {
    ScanCursor cursor = ScanCursor.parse(args, 2, keyspace);
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    long next = 0;
    FoundKeys found = new FoundKeys(keyspace);
    if (set.exists()) {
      ScanOptions options = ScanOptions.ofZscan(args, keyspace);
      next =
          cursor.advance(
              from ->
                  set.scanPage(
                      from,
                      options.count(),
                      each -> {
                        if (options.matches(each.member(), keyspace.budget())) {
                          found.add(each.member());
                          if (!options.noValues()) {
                            found.add(
                                RedisText.ascii(
                                    DoubleText.of(
                                        each.score(), keyspace.has(Feature.LARGE_INTEGERS))));
                          }
                        }
                      }));
    }
    found.replyAsPage(next, reply);
  }
}
