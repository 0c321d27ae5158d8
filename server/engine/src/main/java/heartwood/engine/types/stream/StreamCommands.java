package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.feed.FeedName;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Commands on the entries of a stream. {@link StreamReadCommands} has XREAD and XREADGROUP, {@link
 * StreamGroupCommands} and {@link StreamClaimCommands} those on consumer groups, {@link
 * StreamInfoCommands} XINFO.
 */
final class StreamCommands {
  private static final long MAX_IDMP_SECONDS = 86_400;
  private static final long MAX_IDMP_IDS = 10_000;

  private StreamCommands() {}

  public static void register(CommandTable table) {
    table.write("xadd", StreamCommands::xadd);
    table.write("xdel", StreamCommands::xdel);
    table.write("xtrim", StreamCommands::xtrim);
    table.write("xsetid", StreamCommands::xsetid);
    table.write("xcfgset", StreamCommands::xcfgset);
    table.read("xlen", StreamCommands::xlen);
    table.read("xrange", (args, keyspace, reply) -> range(args, keyspace, reply, false));
    table.read("xrevrange", (args, keyspace, reply) -> range(args, keyspace, reply, true));

    StreamReadCommands.register(table);
    StreamGroupCommands.register(table);
    StreamClaimCommands.register(table);
    StreamDeleteCommands.register(table);
    XnackCommand.register(table);
    StreamInfoCommands.register(table);
  }

  /**
   * XADD key [NOMKSTREAM] [MAXLEN | MINID [= | ~] threshold [LIMIT count]] * | id field value
   * [field value ...]: replies with the entry's id, or with null if there is no stream and
   * NOMKSTREAM is given. For a duplicate of IDMP or IDMPAUTO, it replies with the earlier id.
   */
  private static void xadd(Arguments args, Keyspace keyspace, ReplySink reply) {
    TrimRequest trim = TrimRequest.parse(args, true, keyspace);
    int idAt = trim.end();
    boolean isAutomatic = idAt < args.count() && args.is(idAt, "*");
    Long millis = isAutomatic || idAt == args.count() ? null : StreamIds.timeOnly(args, idAt);
    StreamId given =
        isAutomatic || idAt == args.count() || millis != null
            ? null
            : StreamIds.require(args, idAt);
    int parts = args.count() - idAt - 1;
    if (parts < 2 || parts % 2 == 1) {
      throw Errors.wrongArgumentCount("xadd");
    }
    Errors.require(
        !StreamId.ZERO.equals(given), "ERR The ID specified in XADD must be greater than 0-0");
    StreamValue stream = StreamValue.open(keyspace, args.bytes(1));
    if (!stream.exists() && !trim.mayCreate()) {
      reply.nullBulk();
      return;
    }
    Idempotency idempotency = trim.idempotency();
    if (idempotency == null) {
      reply.bulk(
          add(args, trim, newId(stream, given, millis, keyspace), stream, keyspace).toString());
      return;
    }
    byte[] producer = idempotency.producer(args);
    byte[] idempotentId = idempotency.id(args, idAt + 1);
    StreamId id = stream.idempotentIds().tryCountDuplicate(producer, idempotentId);
    if (id == null) {
      id = add(args, trim, newId(stream, null, null, keyspace), stream, keyspace);
      stream.idempotentIds().add(producer, idempotentId, id);
    }
    reply.bulk(id.toString());
  }

  /**
   * The id for a new entry. Throws unless it is above the stream's last id.
   *
   * @param given the whole id, if the client has given it
   * @param millis the id's time, if the client has given only that
   */
  private static StreamId newId(
      StreamValue stream, @Nullable StreamId given, @Nullable Long millis, Keyspace keyspace) {
    StreamId last = stream.lastId();
    if (last.equals(StreamId.MAX)) {
      throw new CommandException(
          "ERR The stream has exhausted the last possible ID, unable to add more items");
    }
    StreamId id = given;
    if (id == null) {
      long nowMillis = keyspace.clock().offset().toClockMillis(keyspace.context().stampMillis());
      id = millis == null ? next(last, nowMillis) : nextWithin(last, millis);
    }
    if (id == null || !id.isAfter(last)) {
      throw new CommandException(
          "ERR The ID specified in XADD is equal or smaller than the target stream top item");
    }
    return id;
  }

  private static StreamId add(
      Arguments args, TrimRequest trim, StreamId id, StreamValue stream, Keyspace keyspace) {
    List<ByteBuffer> fields = new ArrayList<>(args.count() - trim.end());
    for (int i = trim.end() + 1; i < args.count(); i++) {
      fields.add(args.slice(i));
    }
    stream.add(id, fields);
    keyspace.events().ofKey(NotificationClass.STREAM, "xadd", stream.entry());
    trim(stream, trim, keyspace);
    if (stream.hasIdempotentIds()) {
      stream.idempotentIds().sweep();
    }
    return id;
  }

  private static @Nullable StreamId next(StreamId last, long nowMillis) {
    return Long.compareUnsigned(nowMillis, last.millis()) > 0
        ? new StreamId(nowMillis, 0)
        : last.next();
  }

  /** The next id within a given millisecond, or null if none is left. */
  private static @Nullable StreamId nextWithin(StreamId last, long millis) {
    if (millis != last.millis()) {
      return new StreamId(millis, 0);
    }
    return last.sequence() == -1 ? null : last.next();
  }

  private static long trim(StreamValue stream, TrimRequest trim, Keyspace keyspace) {
    long removed = trim.apply(stream, keyspace);
    if (removed > 0) {
      keyspace.events().ofKey(NotificationClass.STREAM, "xtrim", stream.entry());
    }
    return removed;
  }

  /** XTRIM key MAXLEN | MINID [= | ~] threshold [LIMIT count]: replies with the number removed. */
  private static void xtrim(Arguments args, Keyspace keyspace, ReplySink reply) {
    TrimRequest trim = TrimRequest.parse(args, false, keyspace);
    StreamValue stream = StreamValue.open(keyspace, args.bytes(1));
    reply.integer(stream.exists() ? trim(stream, trim, keyspace) : 0);
  }

  /** XDEL key id [id ...]: replies with the number of entries that existed. */
  private static void xdel(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamValue stream = StreamValue.open(keyspace, args.bytes(1));
    if (!stream.exists()) {
      reply.integer(0);
      return;
    }
    long deleted = 0;
    for (StreamId id : requireIds(args, 2)) {
      deleted += stream.remove(id) ? 1 : 0;
    }
    if (deleted > 0) {
      keyspace.events().ofKey(NotificationClass.STREAM, "xdel", stream.entry());
    }
    reply.integer(deleted);
  }

  /** Parses all arguments starting at {@code from} as ids. */
  static List<StreamId> requireIds(Arguments args, int from) {
    return requireIds(args, from, args.count());
  }

  static List<StreamId> requireIds(Arguments args, int from, int to) {
    List<StreamId> ids = new ArrayList<>();
    for (int i = from; i < to; i++) {
      ids.add(StreamIds.require(args, i));
    }
    return ids;
  }

  /** XSETID key last-id [ENTRIESADDED count] [MAXDELETEDID id]. */
  private static void xsetid(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamId last = StreamIds.require(args, 2);
    long entriesAdded = StreamValue.UNKNOWN;
    StreamId highestDeleted = StreamId.ZERO;
    for (OptionCursor words = new OptionCursor(args, 3); words.hasNext(); ) {
      if (words.tryTake("entriesadded", 1)) {
        entriesAdded = words.takeLong();
        Errors.require(entriesAdded >= 0, "ERR entries_added must be positive");
      } else if (words.tryTake("maxdeletedid", 1)) {
        highestDeleted = StreamIds.require(args, words.take());
        if (highestDeleted.isAfter(last)) {
          throw tooSmall("the provided max_deleted_entry_id");
        }
      } else {
        throw Errors.syntax();
      }
    }
    StreamValue stream = StreamValue.open(keyspace, args.bytes(1));
    Errors.require(stream.exists(), Errors.NO_SUCH_KEY);
    StreamId deletedSoFar = stream.highestDeletedId();
    if (deletedSoFar.isAfter(last)) {
      if (!keyspace
          .participants()
          .importMode()
          .trustsSource()) { // Redis 6.2 does not remember deleted ids.
        throw tooSmall("current max_deleted_entry_id");
      }
      deletedSoFar = last;
    }
    if (stream.lastEntryId().isAfter(last)) {
      throw tooSmall("the target stream top item");
    }
    if (entriesAdded != StreamValue.UNKNOWN && stream.size() > entriesAdded) {
      throw new CommandException(
          "ERR The entries_added specified in XSETID is smaller than the target stream length");
    }
    stream.setPast(
        last,
        entriesAdded == StreamValue.UNKNOWN ? stream.entriesAdded() : entriesAdded,
        highestDeleted.equals(StreamId.ZERO) ? deletedSoFar : highestDeleted);
    keyspace.events().ofKey(NotificationClass.STREAM, "xsetid", stream.entry());
    reply.ok();
  }

  private static CommandException tooSmall(String than) {
    return new CommandException("ERR The ID specified in XSETID is smaller than " + than);
  }

  /** XCFGSET key [IDMP-DURATION seconds] [IDMP-MAXSIZE count]: sets the limits of XADD IDMP. */
  private static void xcfgset(Arguments args, Keyspace keyspace, ReplySink reply) {
    StreamValue stream = StreamValue.open(keyspace, args.bytes(1));
    Errors.require(stream.exists(), Errors.NO_SUCH_KEY);
    Errors.require(args.count() != 2, "ERR At least one parameter must be specified");
    if (IdempotentIdsCopy.isAskedAt(2, args, keyspace)) {
      IdempotentIdsCopy.write(args, stream, keyspace.clock().offset(), reply);
      return;
    }
    long seconds = 0;
    long maxIds = 0;
    for (OptionCursor words = new OptionCursor(args, 2); words.hasNext(); ) {
      if (words.tryTake("idmp-duration", 1)) {
        seconds = takeLimit(words, seconds, MAX_IDMP_SECONDS, "seconds");
      } else if (words.tryTake("idmp-maxsize", 1)) {
        maxIds = takeLimit(words, maxIds, MAX_IDMP_IDS, "entries");
      } else {
        throw Errors.syntax();
      }
    }
    IdempotentIds ids = stream.idempotentIds();
    ids.configure(
        seconds == 0 ? ids.seconds() : seconds, maxIds == 0 ? ids.maxPerProducer() : maxIds);
    reply.ok();
  }

  /**
   * Takes the value of an option of XCFGSET.
   *
   * @param earlier the value that the same option already has in this command, or 0
   */
  private static long takeLimit(OptionCursor words, long earlier, long max, String unit) {
    String name = "ERR " + words.keyword().toUpperCase(Locale.ROOT);
    if (earlier != 0) {
      throw new CommandException(name + " specified multiple times");
    }
    long value = words.takeLong();
    if (value < 1 || value > max) {
      throw new CommandException(name + " must be between 1 and " + max + " " + unit);
    }
    return value;
  }

  /** XLEN key: replies with the number of entries. */
  private static void xlen(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.integer(StreamValue.open(keyspace, args.bytes(1)).size());
  }

  /** XRANGE key start end [COUNT count], or XREVRANGE key end start: replies with the entries. */
  private static void range(Arguments args, Keyspace keyspace, ReplySink reply, boolean isReverse) {
    StreamId from = StreamIds.requireStart(args, isReverse ? 3 : 2);
    StreamId to = StreamIds.requireEnd(args, isReverse ? 2 : 3);
    long count = requireRangeCount(args);
    StreamValue stream = StreamValue.open(keyspace, args.bytes(1));
    FeedName.requireOrdinary(args, 1, stream.entry(), keyspace);
    if (count == 0 && stream.exists()) {
      reply.nullArray();
      return;
    }
    FoundEntries found = new FoundEntries(keyspace);
    collect(found, stream, from, to, isReverse, count);
    found.reply(reply);
  }

  /** The most entries that XRANGE or XREVRANGE may return. */
  static long requireRangeCount(Arguments args) {
    long count = Long.MAX_VALUE;
    for (OptionCursor words = new OptionCursor(args, 4); words.hasNext(); ) {
      Errors.require(words.tryTake("count", 1), Errors.SYNTAX);
      count = Math.max(0, words.takeLong());
    }
    return count;
  }

  /** Collects up to {@code max} entries of a range. */
  static void collect(
      FoundEntries found,
      StreamValue stream,
      StreamId from,
      StreamId to,
      boolean isReverse,
      long max) {
    stream.forEach(
        from,
        to,
        isReverse,
        each -> {
          found.add(each);
          return found.count() < max;
        });
  }
}
