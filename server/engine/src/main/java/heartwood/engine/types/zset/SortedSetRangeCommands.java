package heartwood.engine.types.zset;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.data.common.SharedNotifications;
import heartwood.engine.keyspace.EarlyRefusal;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.types.zset.RangeRequest.Kind;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands on ranges of a sorted set, and on ranks. */
public final class SortedSetRangeCommands {
  private SortedSetRangeCommands() {}

  static void register(CommandTable table) {
    range(table, "zrange", null, null);
    range(table, "zrevrange", Kind.BY_RANK, true);
    range(table, "zrangebyscore", Kind.BY_SCORE, false);
    range(table, "zrevrangebyscore", Kind.BY_SCORE, true);
    range(table, "zrangebylex", Kind.BY_BYTES, false);
    range(table, "zrevrangebylex", Kind.BY_BYTES, true);
    table.write("zrangestore", SortedSetRangeCommands::zrangestore);
    table.read("zcount", SortedSetRangeCommands::zcount);
    table.read("zlexcount", SortedSetRangeCommands::zlexcount);
    table.read("zrank", (args, keyspace, reply) -> rank(args, keyspace, reply, "zrank"));
    table.read("zrevrank", (args, keyspace, reply) -> rank(args, keyspace, reply, "zrevrank"));
    table.write("zremrangebyrank", SortedSetRangeCommands::zremrangebyrank);
    table.write("zremrangebyscore", SortedSetRangeCommands::zremrangebyscore);
    table.write("zremrangebylex", SortedSetRangeCommands::zremrangebylex);
  }

  /**
   * ZRANGE key start stop [BYSCORE | BYLEX] [REV] [LIMIT offset count] [WITHSCORES], and the
   * commands whose names imply some of these options.
   */
  private static void range(
      CommandTable table, String name, @Nullable Kind kind, @Nullable Boolean isReverse) {
    table.read(
        name,
        (args, keyspace, reply) -> {
          RangeRequest request = RangeRequest.parse(args, 2, kind, isReverse, false);
          FoundMembers found = new FoundMembers(keyspace);
          request.forEach(SortedSetValue.open(keyspace, args.bytes(1)), found::add);
          found.reply(reply, request.withScores());
        });
  }

  /** ZRANGESTORE destination source min max [...]: replies with the size of the result. */
  private static void zrangestore(Arguments args, Keyspace keyspace, ReplySink reply) {
    RangeRequest request = RangeRequest.parse(args, 3, null, null, true);
    FoundMembers found = new FoundMembers(keyspace);
    request.forEach(
        SortedSetValue.open(keyspace, args.bytes(2)),
        count ->
            EarlyRefusal.requireRoomToStore(
                keyspace, count, count * (FoundMembers.MEMBER_BYTES + FoundMembers.ROW_BYTES)),
        found::add);
    reply.integer(store(found.members(), keyspace, args.bytes(1), "zrangestore"));
  }

  /** Replaces a key of any type by a sorted set, or deletes it if there are no members. */
  public static long store(
      List<ScoredMember> members, Keyspace keyspace, byte[] key, String command) {
    KeyEntry entry = keyspace.find(key);
    if (members.isEmpty()) {
      if (entry.exists()) {
        keyspace.writer().remove(entry);
        keyspace.events().ofKey(NotificationClass.GENERIC, "del", entry);
      }
      return 0;
    }
    EarlyRefusal.requireRoomToStore(
        keyspace,
        members.size(),
        members.stream()
            .mapToLong(
                each ->
                    FoundMembers.ROW_BYTES
                        + Math.min(each.member().length, KeyLayout.MAX_WHOLE_BYTES))
            .sum());
    KeyType former = entry.type();
    SortedSetValue set = SortedSetValue.over(keyspace, entry);
    set.create(members);
    keyspace.events().ofReplaced(entry, former);
    keyspace.events().ofKey(NotificationClass.SORTED_SET, command, entry);
    return set.size();
  }

  /** ZCOUNT key min max: replies with the number of members whose score is in a range. */
  private static void zcount(Arguments args, Keyspace keyspace, ReplySink reply) {
    count(MemberRange.ByScore.parse(args, 2, 3), args, keyspace, reply);
  }

  /** ZLEXCOUNT key min max: replies with the number of members in a lexicographic range. */
  private static void zlexcount(Arguments args, Keyspace keyspace, ReplySink reply) {
    count(MemberRange.ByBytes.parse(args, 2, 3), args, keyspace, reply);
  }

  private static void count(MemberRange range, Arguments args, Keyspace keyspace, ReplySink reply) {
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    reply.integer(set.exists() ? range.ranks(set).count() : 0);
  }

  /** ZRANK and ZREVRANK key member [WITHSCORE]: reply with the zero-based rank, or null. */
  private static void rank(Arguments args, Keyspace keyspace, ReplySink reply, String name) {
    if (args.count() > 4) {
      throw Errors.wrongArgumentCount(name);
    }
    boolean withScore = args.count() == 4;
    if (withScore && !args.is(3, "withscore")) {
      throw Errors.syntax();
    }
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    byte[] member = args.bytes(2);
    Double score = set.score(member);
    if (score == null) {
      if (withScore) {
        reply.nullArray();
      } else {
        reply.nullBulk();
      }
      return;
    }
    long rank = set.rank(ScorePoint.ofMember(score, member, false));
    if (withScore) {
      reply.array(2);
    }
    reply.integer(name.equals("zrank") ? rank : set.size() - 1 - rank);
    if (withScore) {
      reply.doubleValue(score);
    }
  }

  /** ZREMRANGEBYRANK key start stop: replies with the number of removed members. */
  private static void zremrangebyrank(Arguments args, Keyspace keyspace, ReplySink reply) {
    remove(MemberRange.ByRank.parse(args, 2, false), args, keyspace, reply, "zremrangebyrank");
  }

  /** ZREMRANGEBYSCORE key min max. */
  private static void zremrangebyscore(Arguments args, Keyspace keyspace, ReplySink reply) {
    remove(MemberRange.ByScore.parse(args, 2, 3), args, keyspace, reply, "zremrangebyscore");
  }

  /** ZREMRANGEBYLEX key min max. */
  private static void zremrangebylex(Arguments args, Keyspace keyspace, ReplySink reply) {
    remove(MemberRange.ByBytes.parse(args, 2, 3), args, keyspace, reply, "zremrangebylex");
  }

  private static void remove(
      MemberRange range, Arguments args, Keyspace keyspace, ReplySink reply, String command) {
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    MemberRange.Ranks ranks = set.exists() ? range.ranks(set) : new MemberRange.Ranks(0, 0);
    FoundMembers found = new FoundMembers(keyspace);
    if (!keyspace.has(Feature.BULK_REMOVAL) && set.exists()) {
      set.forEach(ranks.from(), ranks.count(), false, found::add);
    }
    reply.integer(ranks.count());
    removeAll(ranks, found.members(), set, keyspace, command);
  }

  /**
   * Removes a range of members and notifies subscribers.
   *
   * @param members the members of the range; only needed before cluster version 3
   */
  static void removeAll(
      MemberRange.Ranks ranks,
      List<ScoredMember> members,
      SortedSetValue set,
      Keyspace keyspace,
      String command) {
    if (ranks.count() == 0) {
      return;
    }
    if (keyspace.has(Feature.BULK_REMOVAL)) {
      set.removeRanks(ranks.from(), ranks.to());
    } else if (members.size() == set.size()) {
      keyspace.writer().remove(set.entry());
    } else {
      members.forEach(each -> set.remove(each.member()));
    }
    SharedNotifications.removedParts(keyspace, NotificationClass.SORTED_SET, command, set.entry());
  }
}
