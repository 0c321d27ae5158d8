package heartwood.engine.types.list;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * LPOS: where an element is in a list.
 *
 * @param rank the match to begin with, from 1; negative to search from the right end
 * @param count how many matches to return, 0 for all; negative to reply with one instead of an
 *     array
 * @param maxLength how many elements to compare, 0 for all
 */
record ListSearch(long rank, long count, long maxLength) {
  private static final long NO_COUNT = -1;

  /** Limits the number of matches, which are held in memory until the reply's length is known. */
  private static final int MAX_MATCHES = 4 << 20;

  /**
   * The memory of a match. If the command is metered, its budget applies instead of {@link
   * #MAX_MATCHES}.
   */
  private static final int MATCH_BYTES = 24;

  /** LPOS key element [RANK rank] [COUNT num-matches] [MAXLEN len]. */
  static void lpos(Arguments args, Keyspace keyspace, ReplySink reply) {
    ListSearch search = parse(args);
    ListValue list = ListValue.open(keyspace, args.bytes(1));
    List<Long> matches = search.run(list, args.slice(2), keyspace);
    if (search.count != NO_COUNT) {
      reply.array(matches.size());
      matches.forEach(reply::integer);
    } else if (matches.isEmpty()) {
      reply.nullBulk();
    } else {
      reply.integer(matches.get(0));
    }
  }

  private static ListSearch parse(Arguments args) {
    long rank = 1;
    long count = NO_COUNT;
    long maxLength = 0;
    for (OptionCursor words = new OptionCursor(args, 3); words.hasNext(); ) {
      if (words.tryTake("rank", 1)) {
        rank = ListCommands.requireCount(args, words.take());
        if (rank == 0) {
          throw new CommandException(
              "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ..."
                  + " or use negative to start from the end of the list");
        }
      } else if (words.tryTake("count", 1)) {
        count = words.takeLong(0, Long.MAX_VALUE, "ERR COUNT can't be negative");
      } else if (words.tryTake("maxlen", 1)) {
        maxLength = words.takeLong(0, Long.MAX_VALUE, "ERR MAXLEN can't be negative");
      } else {
        throw Errors.syntax();
      }
    }
    return new ListSearch(rank, count, maxLength);
  }

  private List<Long> run(ListValue list, ByteBuffer wanted, Keyspace keyspace) {
    boolean isMetered = keyspace.isWriting() && keyspace.meter().isOn();
    List<Long> matches = new ArrayList<>();
    long max = count == 0 ? Long.MAX_VALUE : Math.max(1, count);
    long[] skipped = {Math.abs(rank) - 1};
    list.search(
        rank > 0 ? ListEnd.LEFT : ListEnd.RIGHT,
        maxLength == 0 ? Long.MAX_VALUE : maxLength,
        wanted,
        index -> {
          if (skipped[0] > 0) {
            skipped[0]--;
            return true;
          }
          if (isMetered) {
            keyspace.meter().collect(MATCH_BYTES);
          } else if (matches.size() == MAX_MATCHES) {
            throw new CommandException("ERR too many matches: give a lower COUNT");
          }
          matches.add(index);
          return matches.size() < max;
        });
    return matches;
  }
}
