package heartwood.engine.command.data.history;

import static heartwood.engine.command.ReplyParts.bulkOrNull;
import static heartwood.engine.command.ReplyParts.textOrNull;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Moment;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.RevisionCauses;
import heartwood.engine.command.data.common.FoundBytes;
import heartwood.engine.history.FieldHistory;
import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.PathHistory;
import heartwood.engine.history.RevisionAuthors;
import heartwood.engine.history.ScalarType;
import heartwood.engine.history.TreeType;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.SenderText;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import heartwood.storage.Sender;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * HISTORY: lists the versions of a key, a field or a path. An event is an array of the revision,
 * its time, the command, the new type ("none" after a deletion), the value, and the expiry or -1.
 * For types other than strings and documents, the value is the number of elements; NOVALUES leaves
 * it out. A renamed key has a seventh element, the other name. If a value was written before the
 * oldest readable moment, its command is "earlier", and its time is -1 if it is no longer known.
 * WITHAUTHOR adds the user and the client's name at the end; each is null if it is not known.
 * WITHCONNECTION then adds the client's address and its connection in the same way.
 */
public final class HistoryCommand {
  private static final int DEFAULT_COUNT = 10;
  private static final int MAX_COUNT = 1000;

  /** The cost of an event in rows: its version, its time, its command, and the key's value. */
  private static final int ROWS_AN_EVENT = 10;

  private static final long MAX_VALUE_BYTES = 64L << 20;
  private static final long NO_EXPIRY = -1;
  private static final long UNKNOWN_TIME = -1;

  private final CommandTable table;

  private HistoryCommand(CommandTable table) {
    this.table = table;
  }

  public static void register(CommandTable table) {
    table.read("history", new HistoryCommand(table)::history);
  }

  private record Options(
      byte @Nullable [] field,
      byte @Nullable [] path,
      long from,
      long to,
      int count,
      boolean isOldestFirst,
      boolean hasNoValues,
      boolean hasAuthors,
      boolean hasSenders) {

    boolean isOfKey() {
      return field == null && path == null;
    }

    /**
     * Estimates how many events the command visits. To find the oldest events, or those of a part,
     * it may visit all.
     */
    long rows() {
      boolean mayVisitAll = isOldestFirst || !isOfKey();
      return mayVisitAll ? KeyHistory.MAX_VERSIONS : (long) count * ROWS_AN_EVENT;
    }

    /**
     * @throws BelowFloorException if the requested history was purged
     */
    static Options parse(Arguments args, Keyspace keyspace, Moments moments, KeyHistory history) {
      byte[] field = null;
      byte[] path = null;
      long from = history.horizon();
      long to = moments.find(new Moment.Now()).revision();
      int count = DEFAULT_COUNT;
      boolean isOldestFirst = false;
      boolean hasNoValues = false;
      boolean hasAuthors = false;
      boolean hasSenders = false;
      for (OptionCursor words = new OptionCursor(args, 2); words.hasNext(); ) {
        if (path == null && words.tryTake("field", 1)) {
          field = words.takeBytes();
        } else if (field == null
            && keyspace.has(Feature.PATH_HISTORY)
            && words.tryTake("path", 1)) {
          path = words.takeBytes();
        } else if (words.tryTake("from", 1)) {
          from = moments.findFirst(args, words.take());
        } else if (words.tryTake("to", 1)) {
          to = moments.find(args, words.take()).revision();
        } else if (words.tryTake("count", 1)) {
          count = (int) takeCount(words, MAX_COUNT);
        } else if (words.tryTake("rev")) {
          isOldestFirst = true;
        } else if (words.tryTake("novalues")) {
          hasNoValues = true;
        } else if (keyspace.has(Feature.AUTHORS) && words.tryTake("withauthor")) {
          hasAuthors = true;
        } else if (keyspace.has(Feature.SENDERS) && words.tryTake("withconnection")) {
          hasSenders = true;
        } else {
          throw Errors.syntax();
        }
      }
      history.requireAskable(Math.min(from, to));
      return new Options(
          field, path, from, to, count, isOldestFirst, hasNoValues, hasAuthors, hasSenders);
    }
  }

  static long takeCount(OptionCursor words, long max) {
    long count = words.takeLong();
    if (count < 1 || count > max) {
      throw new CommandException("ERR COUNT must be between 1 and " + max);
    }
    return count;
  }

  /**
   * HISTORY key [FIELD field | PATH path] [FROM time] [TO time] [COUNT n] [REV] [NOVALUES]
   * [WITHAUTHOR] [WITHCONNECTION].
   */
  private void history(Arguments args, Keyspace keyspace, ReplySink reply) {
    byte[] key = args.bytes(1);
    Moments moments = new Moments(keyspace);
    KeyHistory keyHistory = new KeyHistory(keyspace, key);
    Options options = Options.parse(args, keyspace, moments, keyHistory);
    keyspace.budget().willVisit(options.rows());
    Gathered events = events(keyspace, key, options, keyHistory);
    reply.array(events.count());
    while (events.count() > 0) {
      reply(events.take(), keyspace, key, options, keyHistory.horizon(), reply);
    }
  }

  private static Gathered events(
      Keyspace keyspace, byte[] key, Options options, KeyHistory keyHistory) {
    Gathered gathered = new Gathered(options, keyspace);
    boolean isWhole;
    HistoryEvent base;
    if (options.path != null) {
      PathHistory pathHistory =
          new PathHistory(
              keyspace, key, treeType(keyspace), options.path, !options.hasNoValues, gathered::add);
      isWhole = pathHistory.walk(options.from, options.to);
      base = pathHistory.base();
    } else if (options.field == null) {
      isWhole = keyHistory.walk(options.from, options.to, gathered::add);
      base = keyHistory.base();
    } else {
      FieldHistory fieldHistory =
          new FieldHistory(keyspace, key, options.field, !options.hasNoValues, gathered::add);
      isWhole = fieldHistory.walk(options.from, options.to);
      base = fieldHistory.base();
    }
    if (!isWhole) {
      throw new CommandException(
          "ERR more than "
              + KeyHistory.MAX_VERSIONS
              + " versions to read: narrow the time with FROM and TO");
    }
    long horizon = keyHistory.horizon();
    if (base != null && gathered.hasRoom() && wasThereAt(horizon, base, keyspace, options)) {
      gathered.add(base);
    }
    return gathered;
  }

  private static TreeType treeType(Keyspace keyspace) {
    for (KeyType each : keyspace.types().all()) {
      if (each instanceof TreeType type) {
        return type;
      }
    }
    throw Errors.syntax();
  }

  /**
   * Collects the events of the reply from a walk that visits the newest first. With REV it keeps
   * the last COUNT events of the walk, otherwise the first.
   */
  private static final class Gathered {
    private final Deque<HistoryEvent> events = new ArrayDeque<>();
    private final Options options;
    private long valueBytes;

    /** Counts the values that the events hold; null in an old log entry. */
    private final @Nullable FoundBytes held;

    Gathered(Options options, Keyspace keyspace) {
      this.options = options;
      held = keyspace.meter().countsHistory() ? new FoundBytes(keyspace) : null;
    }

    boolean hasRoom() {
      return options.isOldestFirst || events.size() < options.count;
    }

    /** Adds an event and returns whether to continue. */
    boolean add(HistoryEvent event) {
      events.addLast(event);
      valueBytes += valueBytesOf(event);
      if (options.isOldestFirst && events.size() > options.count) {
        valueBytes -= valueBytesOf(counted(events.removeFirst(), -1));
      }
      if (valueBytes > MAX_VALUE_BYTES) {
        throw new CommandException(
            "ERR the values of these versions exceed 64 MB: use a lower COUNT, or NOVALUES");
      }
      counted(event, 1);
      return hasRoom();
    }

    /** The number of bytes that an event's value adds to the reply. */
    private long valueBytesOf(HistoryEvent event) {
      boolean hasValue = event.type() instanceof ScalarType || event.value() != null;
      return hasValue && !options.hasNoValues ? event.size() : 0;
    }

    int count() {
      return events.size();
    }

    /** Removes the next event of the reply, which then holds its value. */
    HistoryEvent take() {
      return counted(options.isOldestFirst ? events.removeLast() : events.removeFirst(), -1);
    }

    private HistoryEvent counted(HistoryEvent event, long sign) {
      byte[] value = event.value();
      if (held != null && value != null) {
        held.add(sign * value.length);
      }
      return event;
    }
  }

  private static boolean wasThereAt(
      long horizon, HistoryEvent base, Keyspace keyspace, Options options) {
    boolean isAsked = options.from <= horizon && options.to >= horizon;
    return isAsked && base.isThereAt(keyspace.history().stampOf(horizon));
  }

  private void reply(
      HistoryEvent event,
      Keyspace keyspace,
      byte[] key,
      Options options,
      long horizon,
      ReplySink reply) {
    long revision = event.revision();
    boolean isEarlier = revision <= horizon;
    boolean isTimeKnown = revision >= keyspace.history().past().horizon();
    int operationId = isEarlier ? 0 : new KeyHistory(keyspace, key).operationOf(revision);
    String operation = isEarlier ? "earlier" : RevisionCauses.name(operationId, table);
    byte[] other = null;
    if (options.isOfKey() && (operation.equals("rename") || operation.equals("renamenx"))) {
      other = new KeyHistory(keyspace, key).otherKeyOf(revision, operationId);
      operation = other == null ? operation : event.type() == null ? "renamed-to" : "renamed-from";
    }
    reply.array(
        5
            + (options.hasNoValues ? 0 : 1)
            + (other == null ? 0 : 1)
            + (options.hasAuthors ? 2 : 0)
            + (options.hasSenders ? 2 : 0));
    reply.integer(revision);
    reply.integer(isTimeKnown ? keyspace.history().stampOf(revision) : UNKNOWN_TIME);
    reply.bulk(operation);
    KeyType type = event.type();
    reply.bulk(type == null ? "none" : type.redisName());
    if (!options.hasNoValues) {
      replyValue(event, keyspace, key, options, horizon, reply);
    }
    reply.integer(event.expiry() == KeyEntry.NO_EXPIRY ? NO_EXPIRY : event.expiry());
    if (other != null) {
      reply.bulk(other);
    }
    if (options.hasAuthors) {
      replyAuthor(isEarlier ? null : new RevisionAuthors(keyspace).of(revision), reply);
    }
    if (options.hasSenders) {
      Sender sender = isEarlier ? Sender.UNKNOWN : new RevisionAuthors(keyspace).senderOf(revision);
      textOrNull(reply, keyspace.rights().shown(sender).address());
      textOrNull(reply, SenderText.connectionOf(sender));
    }
  }

  private static void replyAuthor(@Nullable Author author, ReplySink reply) {
    bulkOrNull(reply, author == null ? null : author.user().getBytes(UTF_8));
    textOrNull(reply, author == null ? null : author.client());
  }

  private static void replyValue(
      HistoryEvent event,
      Keyspace keyspace,
      byte[] key,
      Options options,
      long horizon,
      ReplySink reply) {
    byte[] value = event.value();
    if (value != null && event.type() instanceof MemberType members) {
      reply.bulk(members.shown(value, keyspace.has(Feature.LARGE_INTEGERS)));
    } else if (value != null) {
      reply.bulk(value);
    } else if (event.type() == null || options.field != null) {
      reply.nullBulk();
    } else {
      long revision = Math.max(event.revision(), horizon);
      Keyspace then = keyspace.at(revision, keyspace.history().stampOf(revision));
      if (event.type() instanceof ScalarType scalar) {
        reply.bulk(scalar.bytesOf(then, then.find(key)));
      } else if (event.type() instanceof MemberType members) {
        reply.integer(members.shownSize(then, key, event.size()));
      } else {
        reply.integer(event.size());
      }
    }
  }
}
