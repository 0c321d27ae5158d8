package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.command.feed.FeedName;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** XGROUP, XACK and XPENDING. */
final class StreamGroupCommands {
  private StreamGroupCommands() {}

  static void register(CommandTable table) {
    table.write("xgroup|create", StreamGroupCommands::create);
    table.write("xgroup|setid", StreamGroupCommands::setId);
    table.write("xgroup|destroy", StreamGroupCommands::destroy);
    table.write("xgroup|createconsumer", StreamGroupCommands::createConsumer);
    table.write("xgroup|delconsumer", StreamGroupCommands::deleteConsumer);
    table.write("xack", StreamGroupCommands::xack);
    table.read("xpending", StreamGroupCommands::xpending);
  }

  // XGROUP.

  /** The options of XGROUP CREATE and SETID. */
  private record Options(boolean mayCreateStream, long entriesRead) {
    static Options parse(Arguments args, boolean isCreating) {
      boolean mayCreateStream = false;
      long entriesRead = StreamValue.UNKNOWN;
      for (OptionCursor words = new OptionCursor(args, 5); words.hasNext(); ) {
        if (isCreating && words.tryTake("mkstream")) {
          mayCreateStream = true;
        } else if (words.tryTake("entriesread", 1)) {
          entriesRead = words.takeLong();
          if (entriesRead < StreamValue.UNKNOWN) {
            throw new CommandException("ERR value for ENTRIESREAD must be positive or -1");
          }
        } else {
          throw Errors.wrongSubcommand(args);
        }
      }
      return new Options(mayCreateStream, entriesRead);
    }
  }

  private static StreamValue requireStream(Arguments args, Keyspace keyspace) {
    StreamValue stream = StreamValue.open(keyspace, args.bytes(2));
    if (!stream.exists()) {
      throw new CommandException(
          "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want"
              + " to use the MKSTREAM option to create an empty stream automatically.");
    }
    return stream;
  }

  /** The group of a subcommand of XGROUP or XINFO. */
  static StreamGroup requireGroup(Arguments args, StreamValue stream) {
    StreamGroup group = stream.onlyGroup(args.bytes(3));
    if (group == null) {
      throw new CommandException(
          "NOGROUP No such consumer group '"
              + shown(args, 3)
              + "' for key name '"
              + shown(args, 2)
              + "'");
    }
    return group;
  }

  static CommandException noGroup(Arguments args, int key, int group, String where) {
    return new CommandException(
        "NOGROUP No such key '"
            + shown(args, key)
            + "' or consumer group '"
            + shown(args, group)
            + "'"
            + where);
  }

  /** An argument as Redis shows it in these errors: up to a zero byte. */
  private static String shown(Arguments args, int argument) {
    String text = args.text(argument);
    int end = text.indexOf(0);
    return end < 0 ? text : text.substring(0, end);
  }

  /** XGROUP CREATE key group id | $ [MKSTREAM] [ENTRIESREAD entries-read]. */
  private static void create(Arguments args, Keyspace keyspace, ReplySink reply) {
    Options options = Options.parse(args, true);
    StreamValue stream =
        options.mayCreateStream
            ? StreamValue.open(keyspace, args.bytes(2))
            : requireStream(args, keyspace);
    if (!stream.exists()
        && FeedName.hasPrefix(args, 2, keyspace)
        && keyspace.has(Feature.NO_GROUPS_ON_FEEDS)) {
      throw new CommandException("ERR the change feed has no consumer groups: read it with XREAD");
    }
    StreamId id = args.is(4, "$") ? stream.lastId() : StreamIds.require(args, 4);
    if (stream.group(args.bytes(3)) != null) {
      throw new CommandException("BUSYGROUP Consumer Group name already exists");
    }
    stream.addGroup(args.bytes(3), id, options.entriesRead);
    emitEvent(keyspace, stream, "xgroup-create");
    reply.ok();
  }

  private static void emitEvent(Keyspace keyspace, StreamValue stream, String event) {
    keyspace.events().ofKey(NotificationClass.STREAM, event, stream.entry());
  }

  /** XGROUP SETID key group id | $ [ENTRIESREAD entries-read]. */
  private static void setId(Arguments args, Keyspace keyspace, ReplySink reply) {
    Options options = Options.parse(args, false);
    StreamValue stream = requireStream(args, keyspace);
    StreamGroup group = requireGroup(args, stream);
    StreamId id = args.is(4, "$") ? stream.lastId() : StreamIds.requireAny(args, 4);
    group.setPosition(id, options.entriesRead);
    group.save();
    emitEvent(keyspace, stream, "xgroup-setid");
    reply.ok();
  }

  /** XGROUP DESTROY key group: replies 1, or 0 if there is no such group. */
  private static void destroy(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamValue stream = requireStream(args, keyspace);
    StreamGroup group = stream.onlyGroup(args.bytes(3));
    if (group != null) {
      group.remove();
      emitEvent(keyspace, stream, "xgroup-destroy");
    }
    reply.integer(group == null ? 0 : 1);
  }

  /** XGROUP CREATECONSUMER key group consumer: replies 1, or 0 if it exists. */
  private static void createConsumer(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamGroup group = requireGroup(args, requireStream(args, keyspace));
    boolean isNew = group.consumer(args.bytes(4)) == null;
    if (isNew) {
      addConsumer(group, args.bytes(4), keyspace);
      group.save();
    }
    reply.integer(isNew ? 1 : 0);
  }

  /** Finds the consumer that asks for entries, and creates it if it does not exist. */
  static StreamConsumer consumer(StreamGroup group, byte[] name, Keyspace keyspace) {
    StreamConsumer consumer = group.consumer(name);
    if (consumer == null) {
      return addConsumer(group, name, keyspace);
    }
    group.seen(consumer);
    return consumer;
  }

  static StreamConsumer addConsumer(StreamGroup group, byte[] name, Keyspace keyspace) {
    StreamConsumer added = group.addConsumer(name);
    emitEvent(keyspace, group.stream(), "xgroup-createconsumer");
    return added;
  }

  /** XGROUP DELCONSUMER key group consumer: replies with the number of its pending entries. */
  private static void deleteConsumer(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamValue stream = requireStream(args, keyspace);
    StreamGroup group = requireGroup(args, stream);
    StreamConsumer consumer = group.consumer(args.bytes(4));
    long pendingCount = 0;
    if (consumer != null) {
      pendingCount = group.removeConsumer(consumer);
      emitEvent(keyspace, stream, "xgroup-delconsumer");
    }
    reply.integer(pendingCount);
  }

  // XACK and XPENDING.

  /** XACK key group id [id ...]: replies with the number of entries that were pending. */
  private static void xack(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamGroup group = StreamValue.open(keyspace, args.bytes(1)).onlyGroup(args.bytes(2));
    if (group == null) {
      reply.integer(0);
      return;
    }
    long acknowledged = 0;
    for (StreamId id : StreamCommands.requireIds(args, 3)) {
      PendingEntry pending = group.pending(id);
      if (pending != null) {
        group.removePending(pending);
        acknowledged++;
      }
    }
    group.save();
    reply.integer(acknowledged);
  }

  /**
   * The range of XPENDING.
   *
   * @param consumer the position of the consumer's name, or 0
   */
  private record Range(StreamId from, StreamId to, long count, long minIdleMillis, int consumer) {
    static Range parse(Arguments args) {
      long minIdleMillis = 0;
      int start = 3;
      if (args.is(3, "idle")) {
        minIdleMillis = Numbers.requireLong(args, 4);
        Errors.require(args.count() >= 8, Errors.SYNTAX);
        start = 5;
      }
      long count = Numbers.requireLong(args, start + 2);
      StreamId from = StreamIds.requireStart(args, start);
      StreamId to = StreamIds.requireEnd(args, start + 1);
      int consumer = start + 3 < args.count() ? start + 3 : 0;
      return new Range(from, to, count, minIdleMillis, consumer);
    }
  }

  /**
   * XPENDING key group [[IDLE min-idle-time] start end count [consumer]]: summarizes the pending
   * entries of a group, or lists a range of them.
   */
  private static void xpending(Arguments args, Keyspace keyspace, ReplySink reply) {
    boolean isSummary = args.count() == 3;
    if (!isSummary && (args.count() < 6 || args.count() > 9)) {
      throw Errors.syntax();
    }
    Range range = isSummary ? null : Range.parse(args);
    StreamGroup group = requireGroupOfKey(args, keyspace);
    if (range == null) {
      summarize(group, reply);
    } else {
      list(group, range, args, keyspace, reply);
    }
  }

  /** The group of XPENDING, XCLAIM or XAUTOCLAIM. */
  static StreamGroup requireGroupOfKey(Arguments args, Keyspace keyspace) {
    StreamGroup group = StreamValue.open(keyspace, args.bytes(1)).onlyGroup(args.bytes(2));
    if (group == null) {
      throw noGroup(args, 1, 2, "");
    }
    return group;
  }

  private static void summarize(StreamGroup group, ReplySink reply) {
    List<StreamConsumer> busy = group.consumersWith(1);
    reply.array(4);
    long pendingCount = StreamConsumer.pendingCount(busy) + group.releasedCount();
    reply.integer(pendingCount);
    if (pendingCount == 0) {
      reply.nullBulk();
      reply.nullBulk();
      reply.nullArray();
      return;
    }
    replyFirstPending(group, false, reply);
    replyFirstPending(group, true, reply);
    reply.array(busy.size());
    for (StreamConsumer each : busy) {
      reply.array(2);
      reply.bulk(each.name());
      reply.bulk(Long.toString(each.pendingCount()));
    }
  }

  private static void replyFirstPending(StreamGroup group, boolean isReverse, ReplySink reply) {
    group.forEachPending(
        StreamId.ZERO,
        StreamId.MAX,
        isReverse,
        each -> {
          reply.bulk(each.id().toString());
          return false;
        });
  }

  private static void list(
      StreamGroup group, Range range, Arguments args, Keyspace keyspace, ReplySink reply) {
    long now = keyspace.clock().nowMillis();
    List<PendingEntry> found = new ArrayList<>();
    FoundBytes bytes = new FoundBytes(keyspace);
    StreamGroup.PendingVisitor visitor =
        each -> {
          if (each.isIdle(range.minIdleMillis, now)) {
            bytes.add(each.memoryBytes());
            found.add(each);
          }
          return found.size() < range.count;
        };
    if (range.count > 0) {
      visit(group, range, args, visitor);
    }
    reply.array(found.size());
    for (PendingEntry each : found) {
      reply.array(4);
      reply.bulk(each.id().toString());
      reply.bulk(each.consumer());
      reply.integer(each.isReleased() ? -1 : Math.max(0, now - each.deliveredMillis()));
      reply.integer(each.deliveryCount());
    }
  }

  private static void visit(
      StreamGroup group, Range range, Arguments args, StreamGroup.PendingVisitor visitor) {
    if (range.consumer == 0) {
      group.forEachPending(range.from, range.to, false, visitor);
      return;
    }
    @Nullable StreamConsumer consumer = group.consumer(args.bytes(range.consumer));
    if (consumer != null) {
      group.forEachPendingOf(
          consumer, range.from, each -> !each.id().isAfter(range.to) && visitor.visit(each));
    }
  }
}
