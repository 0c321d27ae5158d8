package heartwood.engine.types.stream;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.command.CommandAction.Read;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.command.feed.FeedName;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** XREAD and XREADGROUP. With BLOCK, the dispatcher waits and then runs them. */
final class StreamReadCommands {
  private StreamReadCommands() {}

  static void register(CommandTable table) {
    table.register("xread", new Read(StreamReadCommands::xread, StreamReadCommands::ofXread));
    table.blocking("xreadgroup", StreamReadCommands::ofXreadgroup, StreamReadCommands::xreadgroup);
  }

  private static @Nullable BlockingRequest ofXread(Arguments args) {
    StreamRequest request = StreamRequest.parse(args, true);
    return request.waiting(
        args,
        (present, index, keyspace, isFirst) -> supply(request, present, index, keyspace, isFirst),
        StreamReadCommands::begin);
  }

  /** Returns 1 if a stream has an entry after the id that a blocking XREAD names, otherwise 0. */
  private static long supply(
      StreamRequest request, Arguments args, int index, Keyspace keyspace, boolean isFirst) {
    KeyEntry entry = keyspace.find(args.bytes(request.key(index)));
    if (!isFirst && entry.exists() && entry.type() != StreamType.STREAM) {
      return 0;
    }
    StreamValue stream = StreamValue.open(keyspace, entry);
    FeedName.requireOrdinary(args, request.key(index), stream.entry(), keyspace);
    return stream.hasAfter(request.requireAfter(args, index, stream)) ? 1 : 0;
  }

  /** Replaces {@code $} and {@code +}, which refer to the stream's current end, with fixed ids. */
  private static Arguments begin(Arguments args, Keyspace keyspace) {
    StreamRequest request = StreamRequest.parse(args, keyspace);
    byte[][] begun = new byte[args.count()][];
    Arrays.setAll(begun, args::bytes);
    for (int i = 0; i < request.keyCount(); i++) {
      StreamValue stream = StreamValue.open(keyspace, args.bytes(request.key(i)));
      StreamId after = request.requireAfter(args, i, stream);
      begun[request.id(i)] = after.toString().getBytes(StandardCharsets.ISO_8859_1);
    }
    return Arguments.of(begun);
  }

  private static @Nullable BlockingRequest ofXreadgroup(Arguments args) {
    StreamRequest request = StreamRequest.parse(args, true);
    return request.waiting(args, new GroupSupply(request), null);
  }

  /**
   * The entries to return from one stream.
   *
   * @param key the position of the stream's key
   */
  private record Part(int key, FoundEntries entries) {}

  /** Replies with the entries of each stream that has some, or with null. */
  private static void reply(Arguments args, List<Part> parts, ReplySink reply) {
    if (parts.isEmpty()) {
      reply.nullArray();
      return;
    }
    boolean isMap = reply.version() == RespVersion.RESP3;
    if (isMap) {
      reply.map(parts.size());
    } else {
      reply.array(parts.size());
    }
    for (Part part : parts) {
      if (!isMap) {
        reply.array(2);
      }
      reply.bulk(args.slice(part.key));
      part.entries.reply(reply);
    }
  }

  /**
   * XREAD [COUNT count] [BLOCK milliseconds] STREAMS key [key ...] id [id ...]: replies with the
   * entries after the ids.
   */
  private static void xread(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamRequest request = StreamRequest.parse(args, keyspace);
    List<StreamValue> streams = new ArrayList<>();
    List<StreamId> after = new ArrayList<>();
    for (int i = 0; i < request.keyCount(); i++) {
      streams.add(StreamValue.open(keyspace, args.bytes(request.key(i))));
      FeedName.requireOrdinary(args, request.key(i), streams.get(i).entry(), keyspace);
      keyspace.meter().collectOpenKey(streams.get(i).entry());
      after.add(request.requireAfter(args, i, streams.get(i)));
    }
    List<Part> parts = new ArrayList<>();
    FoundBytes bytes = new FoundBytes(keyspace);
    for (int i = 0; i < request.keyCount(); i++) {
      StreamValue stream = streams.get(i);
      StreamId from = after.get(i).next();
      FoundEntries found = new FoundEntries(bytes);
      if (from != null) {
        StreamCommands.collect(found, stream, from, StreamId.MAX, false, request.count());
      }
      if (found.count() > 0) {
        parts.add(new Part(request.key(i), found));
      }
    }
    reply(args, parts, reply);
  }

  /**
   * XREADGROUP GROUP group consumer [COUNT count] [BLOCK milliseconds] [CLAIM min-idle-time]
   * [NOACK] STREAMS key [key ...] id [id ...]: delivers new entries to the consumer, or replies
   * with those that it has not acknowledged. With CLAIM, idle entries of any consumer come before
   * the new ones.
   */
  private static void xreadgroup(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamRequest request = StreamRequest.parse(args, keyspace);
    List<@Nullable StreamId> after = new ArrayList<>();
    for (int i = 0; i < request.keyCount(); i++) {
      request.requireGroup(args, i, keyspace);
      after.add(request.isForNew(args, i) ? null : request.requirePendingAfter(args, i));
    }
    List<Part> parts = new ArrayList<>();
    FoundBytes bytes = new FoundBytes(keyspace);
    for (int i = 0; i < request.keyCount(); i++) {
      StreamGroup group = request.requireGroup(args, i, keyspace);
      StreamConsumer consumer =
          StreamGroupCommands.consumer(group, request.consumer(args), keyspace);
      StreamId id = after.get(i);
      FoundEntries found = new FoundEntries(bytes);
      if (id == null) {
        if (request.claims()) {
          claim(group, consumer, request, keyspace, found);
        }
        deliverNew(group, consumer, request, keyspace, found);
      } else {
        deliverAgain(group, consumer, id, request.count(), keyspace, found);
      }
      group.save();
      if (id != null || found.count() > 0) {
        parts.add(new Part(request.key(i), found));
      }
    }
    reply(args, parts, reply);
  }

  private static void claim(
      StreamGroup group,
      StreamConsumer consumer,
      StreamRequest request,
      Keyspace keyspace,
      FoundEntries found) {
    List<PendingEntry> idle = new ArrayList<>();
    FoundBytes bytes = new FoundBytes(keyspace);
    group.forEachIdle(
        request.minIdleMillis(),
        each -> {
          bytes.add(each.memoryBytes());
          return idle.add(each) && idle.size() < request.count();
        });
    long now = keyspace.context().stampMillis();
    for (PendingEntry each : idle) {
      found.add(
          requireNonNull(group.stream().find(each.id())),
          new FoundEntries.Delivery(now - each.deliveredMillis(), each.deliveryCount()));
      group.deliver(each.id(), each, consumer, now, group.countAfter(each.deliveryCount()));
      group.active(consumer);
    }
  }

  private static void deliverNew(
      StreamGroup group,
      StreamConsumer consumer,
      StreamRequest request,
      Keyspace keyspace,
      FoundEntries found) {
    StreamValue stream = group.stream();
    StreamId from = group.lastDelivered().next();
    if (from == null || found.count() == request.count()) {
      return;
    }
    List<StreamId> ids = new ArrayList<>();
    stream.forEach(
        from,
        StreamId.MAX,
        false,
        each -> {
          keyspace.command().beforeChange();
          found.add(each, request.claims() ? FoundEntries.Delivery.NEVER : null);
          ids.add(each.id());
          return found.count() < request.count();
        });
    if (!ids.isEmpty()) {
      group.deliverNew(ids, consumer, request.needsAck());
    }
  }

  /** Redelivers the entries after an id that the consumer has not acknowledged. */
  private static void deliverAgain(
      StreamGroup group,
      StreamConsumer consumer,
      StreamId after,
      long count,
      Keyspace keyspace,
      FoundEntries found) {
    StreamId from = after.next();
    if (from == null) {
      return;
    }
    List<PendingEntry> its = new ArrayList<>();
    FoundBytes bytes = new FoundBytes(keyspace);
    group.forEachPendingOf(
        consumer,
        from,
        each -> {
          bytes.add(each.memoryBytes());
          its.add(each);
          return its.size() < count;
        });
    long now = keyspace.context().stampMillis();
    for (PendingEntry each : its) {
      StreamEntry entry = group.stream().find(each.id());
      if (entry == null) {
        found.addDeleted(each.id());
      } else {
        found.add(entry);
        group.deliver(each.id(), each, consumer, now, group.countAfter(each.deliveryCount()));
      }
    }
  }
}
