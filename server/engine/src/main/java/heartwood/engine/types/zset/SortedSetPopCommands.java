package heartwood.engine.types.zset;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.data.common.MultiPop;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;

/** Commands that remove the members with the lowest or highest scores. */
final class SortedSetPopCommands {

  private SortedSetPopCommands() {}

  static void register(CommandTable table) {
    table.write("zpopmin", (args, keyspace, reply) -> pop(args, keyspace, reply, false));
    table.write("zpopmax", (args, keyspace, reply) -> pop(args, keyspace, reply, true));
    table.write("zmpop", SortedSetPopCommands::zmpop);
  }

  /** ZPOPMIN and ZPOPMAX key [count]: reply with the removed members and their scores. */
  private static void pop(Arguments args, Keyspace keyspace, ReplySink reply, boolean isMax) {
    if (args.count() > 3) {
      throw Errors.syntax();
    }
    boolean hasCount = args.count() == 3;
    long count = hasCount ? Numbers.requirePopCount(args, 2) : 1;
    SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(1));
    FoundMembers popped = pop(set, count, isMax, keyspace);
    if (reply.version() == RespVersion.RESP3 && !hasCount) {
      popped.replyFlat(reply);
    } else {
      popped.reply(reply, true);
    }
  }

  /** Removes up to {@code count} members with the lowest or the highest scores. */
  static FoundMembers pop(SortedSetValue set, long count, boolean isMax, Keyspace keyspace) {
    FoundMembers popped = new FoundMembers(keyspace);
    if (set.exists()) {
      set.forEach(0, count, isMax, popped::add);
      long from = isMax ? set.size() - popped.members().size() : 0;
      MemberRange.Ranks ranks = new MemberRange.Ranks(from, from + popped.members().size());
      SortedSetRangeCommands.removeAll(
          ranks, popped.members(), set, keyspace, isMax ? "zpopmax" : "zpopmin");
    }
    return popped;
  }

  /**
   * ZMPOP numkeys key [key ...] MIN | MAX [COUNT count]: pops from the first sorted set that
   * exists, and replies with its key and the members, or with null.
   */
  private static void zmpop(Arguments args, Keyspace keyspace, ReplySink reply) {
    popFirst(MultiPop.parse(args, 1, "min", "max"), args, keyspace, reply);
  }

  static void popFirst(MultiPop pop, Arguments args, Keyspace keyspace, ReplySink reply) {
    for (int i = pop.firstKey(); i < pop.firstKey() + pop.keyCount(); i++) {
      SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(i));
      if (set.exists()) {
        FoundMembers popped = pop(set, pop.count(), pop.isHigh(), keyspace);
        reply.array(2);
        reply.bulk(args.bytes(i));
        popped.replyPairs(reply);
        return;
      }
    }
    reply.nullArray();
  }
}
