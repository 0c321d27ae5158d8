package heartwood.engine.types.list;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.data.common.MultiPop;
import heartwood.engine.command.data.common.SharedNotifications;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Commands on lists. {@link ListSearch} has LPOS. */
final class ListCommands {
  private ListCommands() {}

  public static void register(CommandTable table) {
    table.write("lpush", (args, keyspace, reply) -> push(args, keyspace, reply, ListEnd.LEFT));
    table.write("rpush", (args, keyspace, reply) -> push(args, keyspace, reply, ListEnd.RIGHT));
    table.write("lpushx", (args, keyspace, reply) -> pushx(args, keyspace, reply, ListEnd.LEFT));
    table.write("rpushx", (args, keyspace, reply) -> pushx(args, keyspace, reply, ListEnd.RIGHT));
    table.write("lpop", (args, keyspace, reply) -> pop(args, keyspace, reply, ListEnd.LEFT));
    table.write("rpop", (args, keyspace, reply) -> pop(args, keyspace, reply, ListEnd.RIGHT));
    table.write("lmpop", ListCommands::lmpop);
    table.write("lmove", ListCommands::lmove);
    table.write("rpoplpush", ListCommands::rpoplpush);
    table.write("lset", ListCommands::lset);
    table.write("linsert", ListCommands::linsert);
    table.write("lrem", ListCommands::lrem);
    table.write("ltrim", ListCommands::ltrim);
    table.read("llen", ListCommands::llen);
    table.read("lindex", ListCommands::lindex);
    table.read("lrange", ListCommands::lrange);
    table.read("lpos", ListSearch::lpos);
  }

  /** LPUSH key element [element ...], or RPUSH: replies with the new length. */
  private static void push(Arguments args, Keyspace keyspace, ReplySink reply, ListEnd end) {
    ListValue list = ListValue.open(keyspace, args.bytes(1));
    list.push(end, elements(args));
    tellPush(keyspace, list, end);
    reply.integer(list.size());
  }

  private static void tellPush(Keyspace keyspace, ListValue list, ListEnd end) {
    String name = end == ListEnd.LEFT ? "lpush" : "rpush";
    keyspace.events().ofKey(NotificationClass.LIST, name, list.entry());
  }

  static void tellPop(Keyspace keyspace, ListValue list, ListEnd end) {
    tellRemoval(keyspace, end == ListEnd.LEFT ? "lpop" : "rpop", list);
  }

  private static void tellRemoval(Keyspace keyspace, String name, ListValue list) {
    SharedNotifications.removedParts(keyspace, NotificationClass.LIST, name, list.entry());
  }

  /** LPUSHX key element [element ...], or RPUSHX: replies 0 and does nothing without a list. */
  private static void pushx(Arguments args, Keyspace keyspace, ReplySink reply, ListEnd end) {
    ListValue list = ListValue.open(keyspace, args.bytes(1));
    if (list.exists()) {
      list.push(end, elements(args));
      tellPush(keyspace, list, end);
    }
    reply.integer(list.size());
  }

  private static List<ByteBuffer> elements(Arguments args) {
    List<ByteBuffer> elements = new ArrayList<>(args.count() - 2);
    for (int i = 2; i < args.count(); i++) {
      elements.add(args.slice(i));
    }
    return elements;
  }

  /**
   * LPOP key [count], or RPOP: replies with the element, or null; with a count, with an array of up
   * to that many elements.
   */
  private static void pop(Arguments args, Keyspace keyspace, ReplySink reply, ListEnd end) {
    if (args.count() > 3) {
      throw Errors.wrongArgumentCount(end == ListEnd.LEFT ? "lpop" : "rpop");
    }
    boolean hasCount = args.count() == 3;
    long count = hasCount ? Numbers.requirePopCount(args, 2) : 1;
    ListValue list = openToPop(keyspace, args.bytes(1));
    if (!list.exists()) {
      if (hasCount) {
        reply.nullArray();
      } else {
        reply.nullBulk();
      }
    } else if (hasCount) {
      popAll(keyspace, list, end, count, reply);
    } else {
      reply.bulk(list.outermost(end));
      list.drop(end, 1);
      tellPop(keyspace, list, end);
    }
  }

  private static ListValue openToPop(Keyspace keyspace, byte[] key) {
    ListValue list = ListValue.open(keyspace, key);
    keyspace.participants().cache().onPop(list.entry());
    return list;
  }

  /** Replies with an array of up to {@code max} elements, the outermost first, and removes them. */
  private static void popAll(
      Keyspace keyspace, ListValue list, ListEnd end, long max, ReplySink reply) {
    long count = Math.min(max, list.size());
    reply.array(Math.toIntExact(count));
    if (count > 0) {
      list.scan(end, count, reply::bulk);
      list.drop(end, count);
      tellPop(keyspace, list, end);
    }
  }

  /**
   * LMPOP numkeys key [key ...] LEFT|RIGHT [COUNT count]: replies with the first key that has a
   * list, and an array of its elements; or null.
   */
  private static void lmpop(Arguments args, Keyspace keyspace, ReplySink reply) {
    popFirst(MultiPop.parse(args, 1, "left", "right"), args, keyspace, reply);
  }

  static void popFirst(MultiPop pop, Arguments args, Keyspace keyspace, ReplySink reply) {
    for (int i = pop.firstKey(); i < pop.firstKey() + pop.keyCount(); i++) {
      ListValue list = openToPop(keyspace, args.bytes(i));
      if (list.exists()) {
        reply.array(2);
        reply.bulk(args.slice(i));
        popAll(keyspace, list, pop.isHigh() ? ListEnd.RIGHT : ListEnd.LEFT, pop.count(), reply);
        return;
      }
    }
    reply.nullArray();
  }

  static ListEnd requireEnd(Arguments args, int argument) {
    if (args.is(argument, "left")) {
      return ListEnd.LEFT;
    }
    if (args.is(argument, "right")) {
      return ListEnd.RIGHT;
    }
    throw Errors.syntax();
  }

  /** LMOVE source destination LEFT|RIGHT LEFT|RIGHT: replies with the element, or null. */
  static void lmove(Arguments args, Keyspace keyspace, ReplySink reply) {
    ListEnd from = requireEnd(args, 3);
    move(args, keyspace, reply, from, requireEnd(args, 4));
  }

  /** RPOPLPUSH source destination: replies with the element, or null. */
  static void rpoplpush(Arguments args, Keyspace keyspace, ReplySink reply) {
    move(args, keyspace, reply, ListEnd.RIGHT, ListEnd.LEFT);
  }

  private static void move(
      Arguments args, Keyspace keyspace, ReplySink reply, ListEnd from, ListEnd to) {
    ListValue source = openToPop(keyspace, args.bytes(1));
    if (!source.exists()) {
      reply.nullBulk();
      return;
    }
    if (args.slice(1).equals(args.slice(2))) {
      reply.bulk(source.outermost(from));
      source.rotate(from, to);
      tellPush(keyspace, source, to);
      tellPop(keyspace, source, from);
      return;
    }
    ListValue destination = ListValue.open(keyspace, args.bytes(2));
    ByteBuffer view = source.outermost(from);
    ByteBuffer element = ByteBuffer.allocate(view.remaining()).put(view).flip();
    reply.bulk(element);
    source.drop(from, 1);
    destination.push(to, List.of(element));
    tellPush(keyspace, destination, to);
    tellPop(keyspace, source, from);
  }

  /** LSET key index element. */
  private static void lset(Arguments args, Keyspace keyspace, ReplySink reply) {
    ListValue list = ListValue.open(keyspace, args.bytes(1));
    Errors.require(list.exists(), Errors.NO_SUCH_KEY);
    long index = fromLeft(Numbers.requireLong(args, 2), list);
    Errors.require(index >= 0 && index < list.size(), "ERR index out of range");
    list.set(index, args.slice(3));
    keyspace.events().ofKey(NotificationClass.LIST, "lset", list.entry());
    reply.ok();
  }

  /** Converts an index to one that counts from the left. Negative indexes count from the right. */
  private static long fromLeft(long index, ListValue list) {
    return index < 0 ? index + list.size() : index;
  }

  /**
   * LINSERT key BEFORE|AFTER pivot element: replies with the new length, -1 without the pivot, or 0
   * without a list.
   */
  private static void linsert(Arguments args, Keyspace keyspace, ReplySink reply) {
    boolean isAfter = args.is(2, "after");
    if (!isAfter && !args.is(2, "before")) {
      throw Errors.syntax();
    }
    ListValue list = ListValue.open(keyspace, args.bytes(1));
    if (!list.exists()) {
      reply.integer(0);
      return;
    }
    long pivot = list.indexOf(args.slice(3));
    if (pivot < 0) {
      reply.integer(-1);
      return;
    }
    list.insert(pivot, isAfter, args.slice(4));
    keyspace.events().ofKey(NotificationClass.LIST, "linsert", list.entry());
    reply.integer(list.size());
  }

  /**
   * LREM key count element: removes the first elements that are equal, the last if the count is
   * negative, or all if it is 0. Replies with their number.
   */
  private static void lrem(Arguments args, Keyspace keyspace, ReplySink reply) {
    long count = requireCount(args, 2);
    ListValue list = ListValue.open(keyspace, args.bytes(1));
    ListEnd end = count < 0 ? ListEnd.RIGHT : ListEnd.LEFT;
    long max = count == 0 ? Long.MAX_VALUE : Math.abs(count);
    long removed = list.remove(end, max, args.slice(3));
    if (removed > 0) {
      tellRemoval(keyspace, "lrem", list);
    }
    reply.integer(removed);
  }

  /** Parses a count that may be negative. Its absolute value must fit in a long. */
  static long requireCount(Arguments args, int argument) {
    long count = Numbers.requireLong(args, argument);
    Errors.require(count != Long.MIN_VALUE, Errors.NOT_A_COUNT);
    return count;
  }

  /** LTRIM key start stop: keeps only the elements from start to stop. */
  private static void ltrim(Arguments args, Keyspace keyspace, ReplySink reply) {
    long start = Numbers.requireLong(args, 2);
    long stop = Numbers.requireLong(args, 3);
    ListValue list = ListValue.open(keyspace, args.bytes(1));
    if (list.exists()) {
      long from = Math.max(0, fromLeft(start, list));
      long to = Math.min(list.size() - 1, fromLeft(stop, list)) + 1;
      list.keep(from < to ? from : 0, from < to ? to : 0);
      tellRemoval(keyspace, "ltrim", list);
    }
    reply.ok();
  }

  /** LLEN key: replies with the number of elements. */
  private static void llen(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.integer(ListValue.open(keyspace, args.bytes(1)).size());
  }

  /** LINDEX key index: replies with the element, or null. */
  private static void lindex(Arguments args, Keyspace keyspace, ReplySink reply) {
    ListValue list = ListValue.open(keyspace, args.bytes(1));
    if (!list.exists()) {
      reply.nullBulk();
      return;
    }
    long index = fromLeft(Numbers.requireLong(args, 2), list);
    if (index < 0 || index >= list.size()) {
      reply.nullBulk();
    } else {
      reply.bulk(list.get(index));
    }
  }

  /** LRANGE key start stop: replies with the elements from start to stop. */
  private static void lrange(Arguments args, Keyspace keyspace, ReplySink reply) {
    long start = Numbers.requireLong(args, 2);
    long stop = Numbers.requireLong(args, 3);
    ListValue list = ListValue.open(keyspace, args.bytes(1));
    long from = Math.max(0, fromLeft(start, list));
    long to = Math.min(list.size() - 1, fromLeft(stop, list)) + 1;
    if (from >= to) {
      reply.array(0);
      return;
    }
    reply.array(Math.toIntExact(to - from));
    list.reply(from, to, reply);
  }
}
