package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of XREAD and XREADGROUP. Immutable.
 *
 * @param count the maximum number of entries per stream
 * @param timeout the position of the value of BLOCK, or 0
 * @param group the position of the group's name, which the consumer's name follows; 0 for XREAD
 * @param minIdleMillis the value of CLAIM, or {@link #NO_CLAIM}
 * @param needsAck false with NOACK
 * @param firstKey the position of the first key. The ids follow the keys
 */
record StreamRequest(
    long count,
    int timeout,
    int group,
    long minIdleMillis,
    boolean needsAck,
    int firstKey,
    int keyCount) {
  private static final long NO_CLAIM = BlockingRequest.NO_CLAIM;

  /** Parses a request that is about to run. CLAIM needs cluster version 3. */
  static StreamRequest parse(Arguments args, Keyspace keyspace) {
    return parse(args, keyspace.has(Feature.REDIS_8_OPTIONS));
  }

  static StreamRequest parse(Arguments args, boolean mayClaim) {
    long minIdleMillis = NO_CLAIM;
    boolean isOfGroup = args.is(0, "xreadgroup");
    long count = 0;
    int timeout = 0;
    int group = 0;
    boolean needsAck = true;
    for (OptionCursor words = new OptionCursor(args, 1); words.hasNext(); ) {
      if (words.tryTake("block", 1)) {
        timeout = words.take();
        Numbers.requireTimeout(args, timeout);
      } else if (words.tryTake("count", 1)) {
        count = words.takeLong();
      } else if (words.tryTake("group", 2)) {
        requireOfGroup(isOfGroup, "GROUP");
        group = words.take(2);
      } else if (mayClaim && words.tryTake("claim", 1)) {
        requireOfGroup(isOfGroup, "CLAIM");
        minIdleMillis = words.takeLong("ERR min-idle-time is not an integer or out of range");
        Errors.require(minIdleMillis >= 0, "ERR min-idle-time must be a positive integer");
      } else if (words.tryTake("noack")) {
        requireOfGroup(isOfGroup, "NOACK");
        needsAck = false;
      } else if (words.tryTake("streams", 1)) {
        requirePairs(words.remaining(), isOfGroup);
        Errors.require(!isOfGroup || group != 0, "ERR Missing GROUP option for XREADGROUP");
        return new StreamRequest(
            count <= 0 ? Long.MAX_VALUE : count,
            timeout,
            group,
            minIdleMillis,
            needsAck,
            words.position(),
            words.remaining() / 2);
      } else {
        throw Errors.syntax();
      }
    }
    throw Errors.syntax();
  }

  private static void requireOfGroup(boolean isOfGroup, String option) {
    if (!isOfGroup) {
      throw new CommandException(
          "ERR The "
              + option
              + " option is only supported by XREADGROUP. You called XREAD instead.");
    }
  }

  private static void requirePairs(int arguments, boolean isOfGroup) {
    if (arguments % 2 != 0) {
      throw new CommandException(
          "ERR Unbalanced '"
              + (isOfGroup ? "xreadgroup" : "xread")
              + "' list of streams: for each stream key an ID or '"
              + (isOfGroup ? '>' : '$')
              + "' must be specified.");
    }
  }

  boolean claims() {
    return minIdleMillis != NO_CLAIM;
  }

  /** The argument position of a key. */
  int key(int index) {
    return firstKey + index;
  }

  /** The argument position of the id that belongs to a key. */
  int id(int index) {
    return firstKey + keyCount + index;
  }

  /** What a client waits for; null without BLOCK. */
  @Nullable BlockingRequest waiting(
      Arguments args,
      BlockingRequest.KeySupply supply,
      BlockingRequest.@Nullable Beginning beginning) {
    return timeout == 0
        ? null
        : new BlockingRequest(
            timeout,
            Numbers.requireTimeout(args, timeout),
            false,
            firstKey,
            keyCount,
            supply,
            group == 0 ? null : ByteBuffer.wrap(args.bytes(group)),
            minIdleMillis,
            beginning,
            group == 0 ? null : new ConsumerArrival(this));
  }

  byte[] consumer(Arguments args) {
    return args.bytes(group + 1);
  }

  /** For XREAD: the id after which the client wants the entries of a stream. */
  StreamId requireAfter(Arguments args, int index, StreamValue stream) {
    int id = id(index);
    if (args.is(id, "$")) {
      return stream.lastId();
    }
    if (args.is(id, "+")) {
      StreamId before = stream.lastEntryId().previous();
      return before == null ? StreamId.ZERO : before;
    }
    if (args.is(id, ">")) {
      throw new CommandException(
          "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group>"
              + " <consumer> option.");
    }
    return StreamIds.require(args, id);
  }

  /** For XREADGROUP: whether the client wants new entries of a stream. */
  boolean isForNew(Arguments args, int index) {
    return args.is(id(index), ">");
  }

  /** For XREADGROUP: the id after which the client wants its pending entries. */
  StreamId requirePendingAfter(Arguments args, int index) {
    int id = id(index);
    if (args.is(id, "$") || args.is(id, "+")) {
      String sign = args.text(id);
      throw new CommandException(
          "ERR The "
              + sign
              + " ID is meaningless in the context of XREADGROUP: you want to read the history of"
              + " this consumer by specifying a proper ID, or use the > ID to get new messages. The "
              + sign
              + " ID would just return an empty result set.");
    }
    return StreamIds.require(args, id);
  }

  /** For XREADGROUP: the group of a stream. */
  StreamGroup requireGroup(Arguments args, int index, Keyspace keyspace) {
    keyspace.command().onRepeatedName(args.length(group) + args.length(group + 1));
    StreamGroup found =
        StreamValue.open(keyspace, args.bytes(key(index))).onlyGroup(args.bytes(group));
    if (found == null) {
      throw StreamGroupCommands.noGroup(
          args, key(index), group, " in XREADGROUP with GROUP option");
    }
    return found;
  }
}
