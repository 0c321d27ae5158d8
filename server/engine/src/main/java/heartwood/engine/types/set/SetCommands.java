package heartwood.engine.types.set;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.command.data.common.FoundKeys;
import heartwood.engine.command.data.common.RandomDraw;
import heartwood.engine.command.data.common.ScanCursor;
import heartwood.engine.command.data.common.ScanOptions;
import heartwood.engine.command.data.common.SharedNotifications;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Commands on one set, and SMOVE. {@link SetAlgebraCommands} has those that combine sets. */
final class SetCommands {
  /** The memory that a popped member needs besides its bytes. */
  private static final int POPPED_BYTES = 24;

  private SetCommands() {}

  public static void register(CommandTable table) {
    table.write("sadd", SetCommands::sadd);
    table.write("srem", SetCommands::srem);
    table.write("smove", SetCommands::smove);
    table.write("spop", SetCommands::spop);
    table.read("scard", SetCommands::scard);
    table.read("sismember", SetCommands::sismember);
    table.read("smismember", SetCommands::smismember);
    table.read("smembers", SetCommands::smembers);
    table.read("srandmember", SetCommands::srandmember);
    table.read("sscan", SetCommands::sscan);
    SetAlgebraCommands.register(table);
  }

  /** SADD key member [member ...]: replies with the number of members that are new. */
  private static void sadd(Arguments args, Keyspace keyspace, ReplySink reply) {
    SetValue set = SetValue.open(keyspace, args.bytes(1));
    long added = args.countFrom(2, set::add);
    keyspace.writer().recorder().onUnits(added, args.count() - 2);
    if (added > 0) {
      keyspace.events().ofKey(NotificationClass.SET, "sadd", set.entry());
    }
    reply.integer(added);
  }

  /** SREM key member [member ...]: replies with the number of members that existed. */
  private static void srem(Arguments args, Keyspace keyspace, ReplySink reply) {
    SetValue set = SetValue.open(keyspace, args.bytes(1));
    long removed = args.countFrom(2, set::remove);
    keyspace.writer().recorder().onUnits(removed, args.count() - 2);
    if (removed > 0) {
      tellRemoval(keyspace, "srem", set);
    }
    reply.integer(removed);
  }

  private static void tellRemoval(Keyspace keyspace, String name, SetValue set) {
    SharedNotifications.removedParts(keyspace, NotificationClass.SET, name, set.entry());
  }

  /** SMOVE source destination member: replies 1 if the source had the member. */
  private static void smove(Arguments args, Keyspace keyspace, ReplySink reply) {
    byte[] member = args.bytes(3);
    if (!keyspace.find(args.bytes(1)).exists()) {
      reply.integer(0); // Redis does not look at the destination either.
      return;
    }
    SetValue source = SetValue.open(keyspace, args.bytes(1));
    SetValue destination = SetValue.open(keyspace, args.bytes(2));
    boolean isMember = source.contains(member);
    if (isMember && !args.slice(1).equals(args.slice(2))) {
      source.remove(member);
      tellRemoval(keyspace, "srem", source);
      if (destination.add(member)) {
        keyspace.events().ofKey(NotificationClass.SET, "sadd", destination.entry());
      } else if (keyspace.has(Feature.WRITE_MARKS)) {
        // The destination has the only copy now, which an undo must not remove in silence.
        keyspace.writer().recorder().onUnits(0, 1);
        keyspace.writer().save(destination.entry());
      }
    }
    reply.integer(isMember ? 1 : 0);
  }

  /**
   * SPOP key [count]: removes one random member and replies with it, or with null; with a count,
   * with that many different members.
   */
  private static void spop(Arguments args, Keyspace keyspace, ReplySink reply) {
    Errors.require(args.count() <= 3, Errors.SYNTAX);
    boolean hasCount = args.count() == 3;
    long count = hasCount ? Numbers.requirePopCount(args, 2) : 1;
    SetValue set = SetValue.open(keyspace, args.bytes(1));
    List<byte[]> popped = new ArrayList<>();
    FoundBytes bytes = new FoundBytes(keyspace);
    Consumer<byte[]> taking =
        member -> {
          bytes.add(member.length + (keyspace.has(Feature.COMMAND_BUDGET) ? POPPED_BYTES : 0L));
          popped.add(member);
        };
    if (count >= set.size()) {
      set.forEach(taking);
    } else if (count > 0) {
      set.randomDistinct(count, taking);
    }
    if (set.exists() && popped.size() == set.size()) {
      keyspace.writer().remove(set.entry());
    } else {
      set.removeDrawn(popped);
    }
    if (!popped.isEmpty()) {
      tellRemoval(keyspace, "spop", set);
    }
    if (hasCount) {
      reply.set(popped.size());
    } else if (popped.isEmpty()) {
      reply.nullBulk();
    }
    popped.forEach(reply::bulk);
  }

  /** SCARD key: replies with the number of members. */
  private static void scard(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.integer(SetValue.open(keyspace, args.bytes(1)).size());
  }

  /** SISMEMBER key member. */
  private static void sismember(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.integer(SetValue.open(keyspace, args.bytes(1)).contains(args.bytes(2)) ? 1 : 0);
  }

  /** SMISMEMBER key member [member ...]: replies 1 or 0 for each. */
  private static void smismember(Arguments args, Keyspace keyspace, ReplySink reply) {
    SetValue set = SetValue.open(keyspace, args.bytes(1));
    reply.array(args.count() - 2);
    for (int i = 2; i < args.count(); i++) {
      reply.integer(set.contains(args.bytes(i)) ? 1 : 0);
    }
  }

  /** SMEMBERS key: replies with all members. */
  private static void smembers(Arguments args, Keyspace keyspace, ReplySink reply) {
    SetValue set = SetValue.open(keyspace, args.bytes(1));
    reply.set((int) set.size());
    set.forEach(reply::bulk);
  }

  /**
   * SRANDMEMBER key [count]: replies with one random member or null; with a count, with that many
   * different members; with a negative count, with that many members that may repeat.
   */
  private static void srandmember(Arguments args, Keyspace keyspace, ReplySink reply) {
    Errors.require(args.count() <= 3, Errors.SYNTAX);
    if (args.count() == 2) {
      RandomDraw.replyOne(SetValue.open(keyspace, args.bytes(1)), reply, reply::bulk);
      return;
    }
    RandomDraw draw = RandomDraw.parse(args, "");
    SetValue set = SetValue.open(keyspace, args.bytes(1));
    long drawn = draw.outOf(set.size());
    reply.array((int) drawn);
    draw.visit(set, drawn, reply::bulk);
  }

  /** SSCAN key cursor [MATCH pattern] [COUNT n]: replies with a cursor and members. */
  private static void sscan(Arguments args, Keyspace keyspace, ReplySink reply) {
    ScanCursor cursor = ScanCursor.parse(args, 2, keyspace);
    SetValue set = SetValue.open(keyspace, args.bytes(1));
    long next = 0;
    FoundKeys found = new FoundKeys(keyspace);
    if (set.exists()) {
      ScanOptions options = ScanOptions.ofMembers(args);
      next =
          cursor.advance(
              from ->
                  set.scanPage(
                      from,
                      options.count(),
                      member -> {
                        if (options.matches(member, keyspace.budget())) {
                          found.add(member);
                        }
                      }));
    }
    found.replyAsPage(next, reply);
  }
}
