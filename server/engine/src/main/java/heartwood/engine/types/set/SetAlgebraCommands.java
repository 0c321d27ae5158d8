package heartwood.engine.types.set;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.data.common.FoundKeys;
import heartwood.engine.keyspace.EarlyRefusal;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Commands that combine sets: unions, intersections and differences. */
public final class SetAlgebraCommands {
  private static final String TOO_FEW_KEYS = "ERR numkeys should be greater than 0";
  private static final String TOO_MANY_KEYS =
      "ERR Number of keys can't be greater than number of args";
  private static final String NEGATIVE_LIMIT = "ERR LIMIT can't be negative";

  private SetAlgebraCommands() {}

  static void register(CommandTable table) {
    register(table, "sunion", SetCombination.UNION);
    register(table, "sinter", SetCombination.INTERSECTION);
    register(table, "sdiff", SetCombination.DIFFERENCE);
    table.read("sintercard", SetAlgebraCommands::sintercard);
  }

  private static void register(CommandTable table, String name, SetCombination combination) {
    table.read(name, (args, keyspace, reply) -> read(args, keyspace, reply, combination));
    String storing = name + "store";
    table.write(
        storing, (args, keyspace, reply) -> store(storing, args, keyspace, reply, combination));
  }

  /** SUNION, SINTER and SDIFF key [key ...]: reply with the members of the result. */
  private static void read(
      Arguments args, Keyspace keyspace, ReplySink reply, SetCombination combination) {
    List<SetValue> sets = sets(args, 1, args.count(), keyspace);
    keyspace.budget().willVisit(combination.rows(sets, keyspace));
    Set<ByteBuffer> seen = new HashSet<>();
    FoundKeys found = new FoundKeys(keyspace);
    combination.visit(
        sets,
        keyspace,
        member -> {
          if (combination != SetCombination.UNION || seen.add(ByteBuffer.wrap(member))) {
            found.add(member);
          }
          return true;
        });
    if (combination != SetCombination.INTERSECTION && keyspace.has(Feature.SET_ORDER)) {
      found.reorder(IntegerMembers::sortAsAdded); // Redis collects these results in a new set.
    }
    found.replyAsSet(reply);
  }

  /**
   * SUNIONSTORE, SINTERSTORE and SDIFFSTORE destination key [key ...]: replace the destination,
   * which may be one of the keys, and reply with its size. An empty result deletes it.
   */
  private static void store(
      String name, Arguments args, Keyspace keyspace, ReplySink reply, SetCombination combination) {
    List<SetValue> sets = sets(args, 2, args.count(), keyspace);
    long least = combination.leastSize(sets);
    EarlyRefusal.requireRoomToStore(keyspace, least, least * EarlyRefusal.MEMBER_ROW_BYTES);
    keyspace.budget().willVisit(combination.rows(sets, keyspace));
    KeyEntry entry = keyspace.find(args.bytes(1));
    boolean existed = entry.exists();
    KeyType former = entry.type();
    SetValue destination = SetValue.over(keyspace, entry);
    combination.visit(
        sets,
        keyspace,
        member -> {
          destination.add(member);
          return true;
        });
    if (destination.exists()) {
      keyspace.events().ofReplaced(entry, former);
      keyspace.events().ofKey(NotificationClass.SET, name, entry);
    } else if (existed) {
      keyspace.writer().remove(entry);
      keyspace.events().ofKey(NotificationClass.GENERIC, "del", entry);
    }
    reply.integer(destination.size());
  }

  /** SINTERCARD numkeys key [key ...] [LIMIT limit]: replies with the size of the intersection. */
  private static void sintercard(Arguments args, Keyspace keyspace, ReplySink reply) {
    long keys = Numbers.requireAtLeast(args, 1, 1, TOO_FEW_KEYS);
    Errors.require(keys <= args.count() - 2, TOO_MANY_KEYS);
    int end = 2 + (int) keys;
    long limit = requireLimit(args, end);
    List<SetValue> sets = sets(args, 2, end, keyspace);
    long[] count = new long[1];
    Predicate<byte[]> counting = member -> ++count[0] != limit;
    if (limit == 0 || keyspace.present().budget().isWrite()) { // All nodes must charge alike.
      keyspace.budget().willVisit(SetCombination.INTERSECTION.rows(sets, keyspace));
      SetCombination.INTERSECTION.visit(sets, keyspace, counting);
    } else {
      // The limit may come early. The moves of cursors count by themselves.
      SetCombination.intersect(sets, keyspace.budget()::onRow, counting);
    }
    reply.integer(count[0]);
  }

  /** The limit after the keys of SINTERCARD or ZINTERCARD; 0 if there is none. */
  public static long requireLimit(Arguments args, int from) {
    long limit = 0;
    for (OptionCursor words = new OptionCursor(args, from); words.hasNext(); ) {
      Errors.require(words.tryTake("limit", 1), Errors.SYNTAX);
      limit = words.takeLong(0, Long.MAX_VALUE, NEGATIVE_LIMIT);
    }
    return limit;
  }

  private static List<SetValue> sets(Arguments args, int from, int to, Keyspace keyspace) {
    List<SetValue> sets = new ArrayList<>();
    for (int i = from; i < to; i++) {
      SetValue set = SetValue.open(keyspace, args.bytes(i));
      keyspace.meter().collectOpenKey(set.entry());
      sets.add(set);
    }
    return sets;
  }
}
