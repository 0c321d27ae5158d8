package heartwood.engine.types.mixed;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.mixed.ScoreCombination.Kind;
import heartwood.engine.types.set.SetAlgebraCommands;
import heartwood.engine.types.zset.FoundMembers;
import heartwood.engine.types.zset.SortedSetRangeCommands;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** Commands that combine sorted sets. They also accept plain sets, whose members have score 1. */
public final class SortedSetAlgebraCommands {
  /** ZINTERCARD with a limit checks it after each page of this many members. */
  private static final int PAGE_MEMBERS = 32;

  private SortedSetAlgebraCommands() {}

  public static void register(CommandTable table) {
    register(table, "zunion", Kind.UNION);
    register(table, "zinter", Kind.INTERSECTION);
    register(table, "zdiff", Kind.DIFFERENCE);
    table.read("zintercard", SortedSetAlgebraCommands::zintercard);
  }

  private static void register(CommandTable table, String name, Kind kind) {
    table.read(name, (args, keyspace, reply) -> read(args, keyspace, reply, kind, name));
    String store = name + "store";
    table.write(store, (args, keyspace, reply) -> store(args, keyspace, reply, kind, store));
  }

  /** ZUNION, ZINTER and ZDIFF numkeys key [key ...] [...]: reply with the members of the result. */
  private static void read(
      Arguments args, Keyspace keyspace, ReplySink reply, Kind kind, String name) {
    ScoreCombination combination = ScoreCombination.parse(args, 1, kind, false, keyspace, name);
    keyspace.budget().willVisit(combination.rows());
    FoundMembers found = new FoundMembers(keyspace);
    combination.addTo(found);
    found.reply(reply, combination.withScores());
  }

  /**
   * ZUNIONSTORE, ZINTERSTORE and ZDIFFSTORE destination numkeys key [key ...] [...]: replace the
   * destination, which may be one of the keys, and reply with its size.
   */
  private static void store(
      Arguments args, Keyspace keyspace, ReplySink reply, Kind kind, String name) {
    ScoreCombination combination = ScoreCombination.parse(args, 2, kind, true, keyspace, name);
    combination.requireRoomToStore();
    keyspace.budget().willVisit(combination.rows());
    FoundMembers found = new FoundMembers(keyspace);
    combination.addTo(found);
    reply.integer(SortedSetRangeCommands.store(found.members(), keyspace, args.bytes(1), name));
  }

  /** ZINTERCARD numkeys key [key ...] [LIMIT limit]: replies with the size of the intersection. */
  private static void zintercard(Arguments args, Keyspace keyspace, ReplySink reply) {
    int end = ScoreCombination.endOfKeys(args, 1, "zintercard");
    List<ScoredSource> sources = ScoreCombination.sources(args, 2, end, keyspace);
    long limit = SetAlgebraCommands.requireLimit(args, end);
    ScoredSource smallest =
        sources.stream().min(Comparator.comparingLong(ScoredSource::size)).orElseThrow();
    List<ScoredSource> others = new ArrayList<>(sources);
    others.remove(smallest);
    if (!others.isEmpty() && smallest.set().tryJoin(others.get(0).entry(), true) != null) {
      others.remove(0);
    }
    long[] count = new long[1];
    Consumer<byte[]> counting =
        member -> {
          if (others.isEmpty() || others.stream().allMatch(each -> each.score(member) != null)) {
            count[0]++;
          }
        };
    if (limit == 0
        || !keyspace.has(Feature.CHEAP_SET_ALGEBRA)) { // Scripts pay for the rows on every node.
      keyspace.budget().willVisit(smallest.size() * sources.size());
      smallest.forEach(each -> counting.accept(each.member()));
    } else {
      long cursor = 0;
      do {
        keyspace.budget().willVisit(Math.min(PAGE_MEMBERS, smallest.size()) * sources.size());
        cursor = smallest.page(cursor, PAGE_MEMBERS, counting);
      } while (cursor != 0 && count[0] < limit);
    }
    reply.integer(limit == 0 ? count[0] : Math.min(limit, count[0]));
  }
}
