package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.keyspace.ClockOffset;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** XCLAIM and XAUTOCLAIM, which give pending entries to another consumer. */
final class StreamClaimCommands {
  private static final String BAD_COUNT = "ERR COUNT must be > 0";
  private static final long NOT_GIVEN = -1;
  private static final long USUAL_COUNT = 100;
  private static final long MAX_COUNT = Long.MAX_VALUE / 16;

  /** XAUTOCLAIM examines up to this many pending entries for each entry that it may claim. */
  private static final long ATTEMPTS = 10;

  private StreamClaimCommands() {}

  static void register(CommandTable table) {
    table.write("xclaim", StreamClaimCommands::xclaim);
    table.write("xautoclaim", StreamClaimCommands::xautoclaim);
  }

  private static long requireMinIdle(Arguments args, String command) {
    String error = "ERR Invalid min-idle-time argument for " + command;
    return Math.max(0, Numbers.requireLong(args, 4, error));
  }

  /**
   * The options of XCLAIM.
   *
   * @param deliveredMillis when the entries count as delivered
   * @param deliveryCount how many times they count as delivered; negative if it is not given
   */
  private record Options(
      long deliveredMillis,
      long deliveryCount,
      boolean isForced,
      boolean wantsIds,
      StreamId lastId) {

    static Options parse(Arguments args, int from, long now, ClockOffset offset) {
      long delivered = NOT_GIVEN;
      long count = NOT_GIVEN;
      boolean isForced = false;
      boolean wantsIds = false;
      StreamId lastId = StreamId.ZERO;
      for (OptionCursor words = new OptionCursor(args, from); words.hasNext(); ) {
        if (words.tryTake("force")) {
          isForced = true;
        } else if (words.tryTake("justid")) {
          wantsIds = true;
        } else if (words.tryTake("idle", 1)) {
          delivered = now - words.takeLong("ERR Invalid IDLE option argument for XCLAIM");
        } else if (words.tryTake("time", 1)) {
          delivered =
              offset.toLogMillis(words.takeLong("ERR Invalid TIME option argument for XCLAIM"));
        } else if (words.tryTake("retrycount", 1)) {
          count = words.takeLong("ERR Invalid RETRYCOUNT option argument for XCLAIM");
        } else if (words.tryTake("lastid", 1)) {
          lastId = StreamIds.require(args, words.take());
        } else {
          throw new CommandException("ERR Unrecognized XCLAIM option '" + words.takeText() + "'");
        }
      }
      boolean isPossible = delivered >= 0 && delivered <= now;
      return new Options(isPossible ? delivered : now, count, isForced, wantsIds, lastId);
    }
  }

  /**
   * XCLAIM key group consumer min-idle-time id [id ...] [IDLE ms] [TIME unix-time-milliseconds]
   * [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID id]: replies with the entries that the consumer has
   * now.
   */
  private static void xclaim(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamGroup group = StreamGroupCommands.requireGroupOfKey(args, keyspace);
    long minIdle = requireMinIdle(args, "XCLAIM");
    List<StreamId> ids = new ArrayList<>();
    int next = 5;
    for (; next < args.count(); next++) {
      StreamId id = StreamIds.tryParse(args, next);
      if (id == null) {
        break;
      }
      ids.add(id);
    }
    long now = keyspace.context().stampMillis();
    Options options = Options.parse(args, next, now, keyspace.clock().offset());
    if (options.lastId.isAfter(group.lastDelivered())) {
      group.setPosition(options.lastId, group.entriesRead());
    }
    StreamConsumer consumer = StreamGroupCommands.consumer(group, args.bytes(3), keyspace);
    Claimed claimed = new Claimed(group, consumer, options.wantsIds, keyspace);
    for (StreamId id : ids) {
      PendingEntry pending = group.pending(id);
      StreamEntry entry = group.stream().find(id);
      if (entry == null) {
        claimed.forget(pending);
      } else if (pending == null ? options.isForced : pending.isIdle(minIdle, now)) {
        long before = pending == null ? 1 : pending.deliveryCount();
        long count = options.wantsIds ? before : group.countAfter(before);
        claimed.add(
            entry,
            pending,
            options.deliveredMillis,
            options.deliveryCount < 0 ? count : options.deliveryCount);
      }
    }
    group.save();
    claimed.reply(reply);
  }

  /** Gives entries to a consumer, and collects them for the reply. */
  private static final class Claimed {
    private final StreamGroup group;
    private final StreamConsumer consumer;
    private final boolean wantsIds;
    private final FoundEntries entries;
    private final List<StreamId> ids = new ArrayList<>();

    Claimed(StreamGroup group, StreamConsumer consumer, boolean wantsIds, Keyspace keyspace) {
      this.group = group;
      this.consumer = consumer;
      this.wantsIds = wantsIds;
      this.entries = new FoundEntries(keyspace);
    }

    void add(StreamEntry entry, @Nullable PendingEntry pending, long delivered, long count) {
      StreamId id = entry.id();
      if (wantsIds) {
        ids.add(id);
      } else {
        entries.add(entry);
      }
      group.deliver(id, pending, consumer, delivered, count);
      group.active(consumer);
    }

    /** Removes the pending entry, if there is one, of an entry that was deleted from the stream. */
    void forget(@Nullable PendingEntry pending) {
      if (pending != null) {
        group.removePending(pending);
      }
    }

    void reply(ReplySink reply) {
      if (wantsIds) {
        replyIds(ids, reply);
      } else {
        entries.reply(reply);
      }
    }
  }

  private static void replyIds(List<StreamId> ids, ReplySink reply) {
    reply.array(ids.size());
    ids.forEach(each -> reply.bulk(each.toString()));
  }

  /**
   * XAUTOCLAIM key group consumer min-idle-time start [COUNT count] [JUSTID]: gives the consumer
   * entries that have been pending for at least min-idle-time. Replies with the id where the next
   * call should begin, the entries, and the ids of pending entries that are no longer in the
   * stream.
   */
  private static void xautoclaim(Arguments args, Keyspace keyspace, ReplySink reply) {
    long minIdle = requireMinIdle(args, "XAUTOCLAIM");
    StreamId start = StreamIds.requireStart(args, 5);
    long count = USUAL_COUNT;
    boolean wantsIds = false;
    for (OptionCursor words = new OptionCursor(args, 6); words.hasNext(); ) {
      if (words.tryTake("count", 1)) {
        count = words.takeLong(1, MAX_COUNT, BAD_COUNT);
      } else if (words.tryTake("justid")) {
        wantsIds = true;
      } else {
        throw Errors.syntax();
      }
    }
    StreamGroup group = StreamGroupCommands.requireGroupOfKey(args, keyspace);
    StreamConsumer consumer = StreamGroupCommands.consumer(group, args.bytes(3), keyspace);
    long now = keyspace.context().stampMillis();
    Search search = new Search(group, minIdle, now, count, keyspace);
    group.forEachPending(start, StreamId.MAX, false, search::visit);
    Claimed claimed = new Claimed(group, consumer, wantsIds, keyspace);
    for (PendingEntry each : search.idle) {
      StreamEntry entry = group.stream().find(each.id());
      if (entry != null) {
        long before = each.deliveryCount();
        claimed.add(entry, each, now, wantsIds ? before : group.countAfter(before));
      }
    }
    search.deleted.forEach(claimed::forget);
    group.save();
    reply.array(3);
    reply.bulk(search.next.toString());
    claimed.reply(reply);
    replyIds(search.deleted.stream().map(PendingEntry::id).toList(), reply);
  }

  /** Finds the pending entries that XAUTOCLAIM takes. */
  private static final class Search {
    private final Keyspace keyspace;
    private final StreamGroup group;
    private final long minIdle;
    private final long now;
    private final FoundBytes bytes;
    private long rest;
    private long attempts;

    final List<PendingEntry> idle = new ArrayList<>();
    final List<PendingEntry> deleted = new ArrayList<>();

    /**
     * The id of the first pending entry that the search did not examine, or 0-0 if it reached the
     * end.
     */
    StreamId next = StreamId.ZERO;

    Search(StreamGroup group, long minIdle, long now, long count, Keyspace keyspace) {
      this.keyspace = keyspace;
      this.bytes = new FoundBytes(keyspace);
      this.group = group;
      this.minIdle = minIdle;
      this.now = now;
      this.rest = count;
      this.attempts = count * ATTEMPTS;
    }

    boolean visit(PendingEntry pending) {
      if (rest == 0 || attempts == 0) {
        next = pending.id();
        return false;
      }
      attempts--;
      if (!group.stream().contains(pending.id())) {
        take(pending, deleted);
      } else if (pending.checkIdle(minIdle, now, keyspace.clock())) {
        take(pending, idle);
      }
      return true;
    }

    private void take(PendingEntry pending, List<PendingEntry> target) {
      keyspace.command().beforeChange();
      bytes.add(pending.memoryBytes());
      target.add(pending);
      rest--;
    }
  }
}
