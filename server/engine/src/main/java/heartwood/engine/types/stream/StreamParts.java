package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DiscardException;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.Numbers;
import heartwood.engine.keyspace.Keyspace;
import heartwood.rdb.KeyText;
import heartwood.resp.ReplySink;
import org.jspecify.annotations.Nullable;

/**
 * XRESTORE, which exists only inside IMPORT APPLY. It stores what no command of Redis can set, such
 * as a consumer's times, or a pending entry whose stream entry was deleted. Stateless.
 *
 * <pre>
 *   XRESTORE key STATE last-id entries-added highest-deleted-id
 *   XRESTORE key GROUP group last-delivered-id entries-read
 *   XRESTORE key CONSUMER group consumer seen-time active-time [id time count ...]
 *   XRESTORE key RELEASED group [id time count ...]
 * </pre>
 *
 * An id is two arguments: its parts as signed numbers. CONSUMER may be repeated with more entries.
 */
final class StreamParts {

  private static final int WORDS_A_PENDING_ENTRY = 4;

  private StreamParts() {}

  static void register(CommandTable table) {
    table.register(InternalCommand.RESTORE_STREAM_PART, new Write(StreamParts::run));
  }

  private static void run(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() < 4) {
      throw new DiscardException("ERR wrong number of arguments for XRESTORE");
    }
    StreamValue stream = StreamValue.open(keyspace, args.bytes(1));
    if (args.is(2, "state")) {
      restoreState(args, stream);
    } else if (args.is(2, "group")) {
      require(args, args.count() == 7 && stream.exists(), "a malformed group");
      require(args, stream.group(args.bytes(3)) == null, "a group occurs twice");
      long entriesRead = Numbers.requireLong(args, 6);
      require(args, entriesRead >= StreamValue.UNKNOWN, "a negative count of read entries");
      stream.addGroup(args.bytes(3), id(args, 4), entriesRead);
    } else {
      restorePending(args, stream);
    }
    reply.ok();
  }

  private static void restoreState(Arguments args, StreamValue stream) {
    require(args, args.count() == 8, "a malformed state");
    StreamId last = id(args, 3);
    long entriesAdded = Numbers.requireLong(args, 5);
    StreamId highestDeleted = id(args, 6);
    stream.create();
    require(args, entriesAdded >= stream.size(), "more entries than were added");
    require(args, !stream.hasAfter(last), "an entry after the last id");
    stream.setPast(last, entriesAdded, highestDeleted);
  }

  private static void restorePending(Arguments args, StreamValue stream) {
    boolean isReleased = args.is(2, "released");
    int first = isReleased ? 4 : 7;
    require(args, isReleased || args.is(2, "consumer"), "an unknown part");
    require(
        args,
        args.count() >= first && (args.count() - first) % WORDS_A_PENDING_ENTRY == 0,
        "malformed pending entries");
    StreamGroup group = stream.exists() ? stream.group(args.bytes(3)) : null;
    if (group == null) {
      throw failure(args, "pending entries without a group");
    }
    @Nullable StreamConsumer consumer = isReleased ? null : consumer(args, group);
    for (int i = first; i < args.count(); i += WORDS_A_PENDING_ENTRY) {
      StreamId id = id(args, i);
      long count = Numbers.requireLong(args, i + 3);
      require(args, group.pending(id) == null, "a pending entry occurs twice");
      if (consumer == null) {
        group.release(id, null, count);
      } else {
        group.deliver(id, null, consumer, Numbers.requireLong(args, i + 2), count);
      }
    }
    group.save();
  }

  private static StreamConsumer consumer(Arguments args, StreamGroup group) {
    StreamConsumer known = group.consumer(args.bytes(4));
    return known != null
        ? known
        : group.addConsumer(
            args.bytes(4), Numbers.requireLong(args, 5), Numbers.requireLong(args, 6));
  }

  private static StreamId id(Arguments args, int first) {
    return new StreamId(Numbers.requireLong(args, first), Numbers.requireLong(args, first + 1));
  }

  private static void require(Arguments args, boolean isValid, String problem) {
    if (!isValid) {
      throw failure(args, problem);
    }
  }

  private static DiscardException failure(Arguments args, String problem) {
    return new DiscardException(
        "ERR cannot import the stream " + KeyText.quote(args.bytes(1)) + ": " + problem);
  }
}
