package heartwood.engine.types.stream;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;

/** XINFO: what is known about a stream, its groups and their consumers. */
final class StreamInfoCommands {
  private static final long USUAL_COUNT = 10;

  private StreamInfoCommands() {}

  static void register(CommandTable table) {
    table.read("xinfo|stream", StreamInfoCommands::stream);
    table.read("xinfo|groups", StreamInfoCommands::groups);
    table.read("xinfo|consumers", StreamInfoCommands::consumers);
  }

  private static StreamValue requireStream(Arguments args, Keyspace keyspace) {
    StreamValue stream = StreamValue.open(keyspace, args.bytes(2));
    Errors.require(stream.exists(), Errors.NO_SUCH_KEY);
    return stream;
  }

  /** XINFO STREAM key [FULL [COUNT count]]. */
  private static void stream(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamValue stream = requireStream(args, keyspace);
    if (IdempotentIdsCopy.isAskedAt(3, args, keyspace)) {
      IdempotentIdsCopy.read(args, stream, keyspace.clock().offset(), reply);
      return;
    }
    boolean isFull = args.count() > 3;
    long count = USUAL_COUNT;
    if (isFull && (!args.is(3, "full") || (args.count() != 4 && args.count() != 6))) {
      throw Errors.wrongSubcommand(args);
    }
    if (args.count() == 6) {
      if (!args.is(4, "count")) {
        throw Errors.wrongSubcommand(args);
      }
      long given = Numbers.requireLong(args, 5);
      count = given < 0 ? USUAL_COUNT : given == 0 ? Long.MAX_VALUE : given;
    }
    FoundEntries entries = new FoundEntries(keyspace);
    if (isFull) {
      StreamCommands.collect(entries, stream, StreamId.ZERO, StreamId.MAX, false, count);
    }
    long blocks = stream.blockCount();
    reply.map((isFull ? 9 : 10) + (stream.hasIdempotentIds() ? 6 : 0));
    field(reply, "length", stream.size());
    field(reply, "radix-tree-keys", blocks);
    field(reply, "radix-tree-nodes", blocks + 1);
    id("last-generated-id", stream.lastId(), reply);
    id("max-deleted-entry-id", stream.highestDeletedId(), reply);
    field(reply, "entries-added", stream.entriesAdded());
    id("recorded-first-entry-id", stream.firstId(), reply);
    if (stream.hasIdempotentIds()) { // Older clients expect the fields of Redis 7, by position.
      idempotentIds(stream.idempotentIds(), reply);
    }
    if (isFull) {
      reply.bulk("entries");
      entries.reply(reply);
      List<StreamGroup> groups = stream.groups();
      reply.bulk("groups");
      reply.array(groups.size());
      for (StreamGroup group : groups) {
        fullGroup(group, count, keyspace, reply);
      }
    } else {
      field(reply, "groups", stream.groups().size());
      edge("first-entry", stream, false, reply);
      edge("last-entry", stream, true, reply);
    }
  }

  private static void idempotentIds(IdempotentIds ids, ReplySink reply) {
    IdempotentIds.Statistics statistics = ids.statistics();
    field(reply, "idmp-duration", ids.seconds());
    field(reply, "idmp-maxsize", ids.maxPerProducer());
    field(reply, "pids-tracked", statistics.producerCount());
    field(reply, "iids-tracked", statistics.idCount());
    field(reply, "iids-added", statistics.addedCount());
    field(reply, "iids-duplicates", statistics.duplicateCount());
  }

  private static void numberOrNull(String name, long value, ReplySink reply) {
    reply.bulk(name);
    if (value == StreamValue.UNKNOWN) {
      reply.nullBulk();
    } else {
      reply.integer(value);
    }
  }

  private static void id(String name, StreamId id, ReplySink reply) {
    field(reply, name, id.toString());
  }

  private static void edge(String name, StreamValue stream, boolean isLast, ReplySink reply) {
    reply.bulk(name);
    if (stream.size() == 0) {
      reply.nullBulk();
      return;
    }
    stream.forEach(
        StreamId.ZERO,
        StreamId.MAX,
        isLast,
        each -> {
          FoundEntries.reply(each.id(), each, reply);
          return false;
        });
  }

  private static void fullGroup(StreamGroup group, long count, Keyspace keyspace, ReplySink reply) {
    List<StreamConsumer> consumers = group.consumers();
    reply.map(group.hasDeliveryIndex() ? 8 : 7);
    field(reply, "name", group.name());
    id("last-delivered-id", group.lastDelivered(), reply);
    numberOrNull("entries-read", group.entriesRead(), reply);
    numberOrNull("lag", group.lag(), reply);
    field(reply, "pel-count", StreamConsumer.pendingCount(consumers) + group.releasedCount());
    if (group.hasDeliveryIndex()) {
      field(reply, "nacked-count", group.releasedCount());
    }
    List<PendingEntry> pending = new ArrayList<>();
    group.forEachPending(StreamId.ZERO, StreamId.MAX, false, limited(pending, count, keyspace));
    reply.bulk("pending");
    reply.array(pending.size());
    for (PendingEntry each : pending) {
      reply.array(4);
      reply.bulk(each.id().toString());
      reply.bulk(each.consumer());
      reply.integer(keyspace.clock().offset().toClockMillis(each.deliveredMillis()));
      reply.integer(each.deliveryCount());
    }
    reply.bulk("consumers");
    reply.array(consumers.size());
    for (StreamConsumer consumer : consumers) {
      fullConsumer(group, consumer, count, keyspace, reply);
    }
  }

  private static StreamGroup.PendingVisitor limited(
      List<PendingEntry> target, long count, Keyspace keyspace) {
    FoundBytes bytes = new FoundBytes(keyspace);
    return each -> {
      bytes.add(each.memoryBytes());
      target.add(each);
      return target.size() < count;
    };
  }

  private static void fullConsumer(
      StreamGroup group, StreamConsumer consumer, long count, Keyspace keyspace, ReplySink reply) {
    reply.map(5);
    field(reply, "name", consumer.name());
    field(reply, "seen-time", keyspace.clock().offset().toClockMillis(consumer.seenMillis()));
    field(reply, "active-time", keyspace.clock().offset().toClockMillis(consumer.activeMillis()));
    field(reply, "pel-count", consumer.pendingCount());
    List<PendingEntry> pending = new ArrayList<>();
    group.forEachPendingOf(consumer, StreamId.ZERO, limited(pending, count, keyspace));
    reply.bulk("pending");
    reply.array(pending.size());
    for (PendingEntry each : pending) {
      reply.array(3);
      reply.bulk(each.id().toString());
      reply.integer(keyspace.clock().offset().toClockMillis(each.deliveredMillis()));
      reply.integer(each.deliveryCount());
    }
  }

  /** XINFO GROUPS key. */
  private static void groups(Arguments args, Keyspace keyspace, ReplySink reply) {
    List<StreamGroup> groups = requireStream(args, keyspace).groups();
    reply.array(groups.size());
    for (StreamGroup group : groups) {
      StreamGroup.Totals totals = group.totals();
      reply.map(6);
      field(reply, "name", group.name());
      field(reply, "consumers", totals.consumerCount());
      field(reply, "pending", totals.pendingCount() + group.releasedCount());
      id("last-delivered-id", group.lastDelivered(), reply);
      numberOrNull("entries-read", group.entriesRead(), reply);
      numberOrNull("lag", group.lag(), reply);
    }
  }

  /** XINFO CONSUMERS key group. */
  private static void consumers(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamGroup group = StreamGroupCommands.requireGroup(args, requireStream(args, keyspace));
    long now = keyspace.clock().nowMillis();
    List<StreamConsumer> consumers = group.consumers();
    reply.array(consumers.size());
    for (StreamConsumer each : consumers) {
      long active = each.activeMillis();
      reply.map(4);
      field(reply, "name", each.name());
      field(reply, "pending", each.pendingCount());
      field(reply, "idle", Math.max(0, now - each.seenMillis()));
      field(reply, "inactive", active == StreamConsumer.NEVER ? active : Math.max(0, now - active));
    }
  }
}
