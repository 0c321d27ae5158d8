package heartwood.engine.types.zset;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.data.common.MultiPop;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.types.list.BlockingListCommands;
import heartwood.resp.ReplySink;

/**
 * The blocking commands on sorted sets. As with {@link BlockingListCommands}, these methods never
 * wait.
 */
final class BlockingSortedSetCommands {
  private BlockingSortedSetCommands() {}

  public static void register(CommandTable table) {
    table.blocking(
        "bzpopmin",
        BlockingSortedSetCommands::keysThenTimeout,
        (args, keyspace, reply) -> pop(args, keyspace, reply, false));
    table.blocking(
        "bzpopmax",
        BlockingSortedSetCommands::keysThenTimeout,
        (args, keyspace, reply) -> pop(args, keyspace, reply, true));
    table.blocking(
        "bzmpop", BlockingSortedSetCommands::ofBzmpop, BlockingSortedSetCommands::bzmpop);
  }

  private static BlockingRequest keysThenTimeout(Arguments args) {
    int last = args.count() - 1;
    return BlockingRequest.of(args, last, 1, last - 1, SortedSetType.SORTED_SET);
  }

  /** BZPOPMIN key [key ...] timeout, or BZPOPMAX: replies with a key, its member and the score. */
  private static void pop(Arguments args, Keyspace keyspace, ReplySink reply, boolean isMax) {
    BlockingRequest request = keysThenTimeout(args);
    for (int i = 1; i <= request.keyCount(); i++) {
      SortedSetValue set = SortedSetValue.open(keyspace, args.bytes(i));
      if (set.exists()) {
        ScoredMember popped = SortedSetPopCommands.pop(set, 1, isMax, keyspace).members().get(0);
        reply.array(3);
        reply.bulk(args.slice(i));
        reply.bulk(popped.member());
        reply.doubleValue(popped.score());
        return;
      }
    }
    reply.nullArray();
  }

  private static BlockingRequest ofBzmpop(Arguments args) {
    MultiPop pop = MultiPop.parse(args, 2, "min", "max");
    return BlockingRequest.of(args, 1, 3, pop.keyCount(), SortedSetType.SORTED_SET);
  }

  /** BZMPOP timeout numkeys key [key ...] MIN|MAX [COUNT count]. */
  private static void bzmpop(Arguments args, Keyspace keyspace, ReplySink reply) {
    ofBzmpop(args);
    SortedSetPopCommands.popFirst(MultiPop.parse(args, 2, "min", "max"), args, keyspace, reply);
  }
}
