package heartwood.engine.command.data.generic;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.ReplyParts;
import heartwood.engine.command.data.common.FoundKeys;
import heartwood.engine.command.data.common.ScanCursor;
import heartwood.engine.command.data.common.ScanOptions;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.engine.keyspace.name.Slots;
import heartwood.resp.ReplySink;

/** Commands that walk over the keys of a database. */
public final class ScanCommands {
  private ScanCommands() {}

  public static void register(CommandTable table) {
    table.read("keys", ScanCommands::keys);
    table.read("scan", ScanCommands::scan);
    table.read("randomkey", ScanCommands::randomkey);
    table.read("cluster|countkeysinslot", ScanCommands::countkeysinslot);
    table.read("cluster|getkeysinslot", ScanCommands::getkeysinslot);
  }

  /** KEYS pattern: replies with all keys that match. */
  private static void keys(Arguments args, Keyspace keyspace, ReplySink reply) {
    GlobPattern pattern = new GlobPattern(args.bytes(1));
    FoundKeys found = new FoundKeys(keyspace);
    keyspace
        .scan()
        .all(
            (key, type) -> {
              if (pattern.matches(key, keyspace.budget())) {
                found.add(key);
              }
            });
    found.reply(reply);
  }

  /** SCAN cursor [MATCH pattern] [COUNT n] [TYPE type]: replies with the next cursor and keys. */
  private static void scan(Arguments args, Keyspace keyspace, ReplySink reply) {
    ScanCursor cursor = ScanCursor.parse(args, 1, keyspace);
    ScanOptions options = ScanOptions.ofScan(args);
    String wanted = options.type();
    FoundKeys found = new FoundKeys(keyspace);
    long next =
        cursor.advance(
            from ->
                keyspace
                    .scan()
                    .page(
                        from,
                        options.count(),
                        (key, type) -> {
                          if ((wanted == null || wanted.equalsIgnoreCase(type.redisName()))
                              && options.matches(key, keyspace.budget())) {
                            found.add(key);
                          }
                        }));
    found.replyAsPage(next, reply);
  }

  /** RANDOMKEY: replies with a random key, or null if there is none. */
  private static void randomkey(Arguments args, Keyspace keyspace, ReplySink reply) {
    ReplyParts.bulkOrNull(reply, keyspace.scan().random());
  }

  /** CLUSTER COUNTKEYSINSLOT slot. */
  private static void countkeysinslot(Arguments args, Keyspace keyspace, ReplySink reply) {
    int slot = requireSlot(Numbers.requireLong(args, 2));
    reply.integer(keyspace.scan().slot(slot, Long.MAX_VALUE, (key, type) -> {}));
  }

  /** CLUSTER GETKEYSINSLOT slot count. */
  private static void getkeysinslot(Arguments args, Keyspace keyspace, ReplySink reply) {
    long slot = Numbers.requireLong(args, 2);
    long limit = Numbers.requireLong(args, 3);
    Errors.require(
        slot >= 0 && slot < Slots.COUNT && limit >= 0, "ERR Invalid slot or number of keys");
    FoundKeys found = new FoundKeys(keyspace);
    keyspace.scan().slot((int) slot, limit, (key, type) -> found.add(key));
    found.reply(reply);
  }

  private static int requireSlot(long slot) {
    Errors.require(slot >= 0 && slot < Slots.COUNT, "ERR Invalid slot");
    return (int) slot;
  }
}
