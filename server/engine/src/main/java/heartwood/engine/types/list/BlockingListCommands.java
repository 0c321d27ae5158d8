package heartwood.engine.types.list;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.data.common.MultiPop;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;

/**
 * The blocking commands on lists. These methods never wait: they take an element, or reply with
 * null as in a transaction. The dispatcher blocks the clients and calls these methods when elements
 * are available.
 */
public final class BlockingListCommands {
  private BlockingListCommands() {}

  public static void register(CommandTable table) {
    table.blocking(
        "blpop",
        BlockingListCommands::keysThenTimeout,
        (args, keyspace, reply) -> pop(args, keyspace, reply, ListEnd.LEFT));
    table.blocking(
        "brpop",
        BlockingListCommands::keysThenTimeout,
        (args, keyspace, reply) -> pop(args, keyspace, reply, ListEnd.RIGHT));
    table.blocking("blmpop", BlockingListCommands::ofBlmpop, BlockingListCommands::blmpop);
    table.blocking("blmove", BlockingListCommands::ofBlmove, BlockingListCommands::blmove);
    table.blocking(
        "brpoplpush", BlockingListCommands::ofBrpoplpush, BlockingListCommands::brpoplpush);
  }

  private static BlockingRequest keysThenTimeout(Arguments args) {
    int last = args.count() - 1;
    return BlockingRequest.of(args, last, 1, last - 1, ListType.LIST);
  }

  /** BLPOP key [key ...] timeout, or BRPOP: replies with a key and its element. */
  private static void pop(Arguments args, Keyspace keyspace, ReplySink reply, ListEnd end) {
    BlockingRequest request = keysThenTimeout(args);
    for (int i = 1; i <= request.keyCount(); i++) {
      ListValue list = ListValue.open(keyspace, args.bytes(i));
      if (list.exists()) {
        reply.array(2);
        reply.bulk(args.slice(i));
        reply.bulk(list.outermost(end));
        list.drop(end, 1);
        ListCommands.tellPop(keyspace, list, end);
        return;
      }
    }
    reply.nullArray();
  }

  private static BlockingRequest ofBlmpop(Arguments args) {
    MultiPop pop = MultiPop.parse(args, 2, "left", "right");
    return BlockingRequest.of(args, 1, 3, pop.keyCount(), ListType.LIST);
  }

  /** BLMPOP timeout numkeys key [key ...] LEFT|RIGHT [COUNT count]. */
  private static void blmpop(Arguments args, Keyspace keyspace, ReplySink reply) {
    ofBlmpop(args);
    ListCommands.popFirst(MultiPop.parse(args, 2, "left", "right"), args, keyspace, reply);
  }

  private static BlockingRequest ofBlmove(Arguments args) {
    ListCommands.requireEnd(args, 3);
    ListCommands.requireEnd(args, 4);
    return BlockingRequest.of(args, 5, 1, 1, ListType.LIST);
  }

  /** BLMOVE source destination LEFT|RIGHT LEFT|RIGHT timeout. */
  private static void blmove(Arguments args, Keyspace keyspace, ReplySink reply) {
    ofBlmove(args);
    ListCommands.lmove(args, keyspace, reply);
  }

  private static BlockingRequest ofBrpoplpush(Arguments args) {
    return BlockingRequest.of(args, 3, 1, 1, ListType.LIST);
  }

  /** BRPOPLPUSH source destination timeout. */
  private static void brpoplpush(Arguments args, Keyspace keyspace, ReplySink reply) {
    ofBrpoplpush(args);
    ListCommands.rpoplpush(args, keyspace, reply);
  }
}
