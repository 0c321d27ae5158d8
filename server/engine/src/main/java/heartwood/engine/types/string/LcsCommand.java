package heartwood.engine.types.string;

import static heartwood.engine.command.ReplyParts.field;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DiscardException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;

/**
 * LCS key1 key2 [LEN] [IDX] [MINMATCHLEN n] [WITHMATCHLEN]: finds the longest common subsequence of
 * two strings. Uses the textbook table of all pairs of prefixes, and reads it backwards as Redis
 * does.
 */
final class LcsCommand {
  /** The maximum number of table cells (128 MB). This limits time and memory. */
  private static final long MAX_CELLS = 1L << 25;

  /** This many cells cost as much as visiting one row. */
  private static final int CELLS_A_ROW = 300;

  /** A common part of both strings, with inclusive ends. */
  private record Match(int fromA, int toA, int fromB, int toB) {
    int length() {
      return toA - fromA + 1;
    }
  }

  private LcsCommand() {}

  public static void register(CommandTable table) {
    table.read("lcs", LcsCommand::lcs);
  }

  private static void lcs(Arguments args, Keyspace keyspace, ReplySink reply) {
    byte[] a = string(keyspace, args.bytes(1));
    keyspace.meter().collect(a.length);
    byte[] b = string(keyspace, args.bytes(2));
    keyspace.meter().collect(b.length);
    boolean wantsLength = false;
    boolean wantsMatches = false;
    boolean withLengths = false;
    long minLength = 0;
    for (OptionCursor words = new OptionCursor(args, 3); words.hasNext(); ) {
      if (words.tryTake("idx")) {
        wantsMatches = true;
      } else if (words.tryTake("len")) {
        wantsLength = true;
      } else if (words.tryTake("withmatchlen")) {
        withLengths = true;
      } else if (words.tryTake("minmatchlen", 1)) {
        minLength = words.takeLong();
      } else {
        throw Errors.syntax();
      }
    }
    if (wantsLength && wantsMatches) {
      throw new CommandException(
          "ERR If you want both the length and indexes, please just use IDX.");
    }
    if ((a.length + 1L) * (b.length + 1L) > MAX_CELLS) {
      String error = "ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len";
      // Redis has a higher limit, so a transaction must not go on as if LCS had run.
      throw keyspace.isWriting() && keyspace.meter().isOn()
          ? new DiscardException(error)
          : new CommandException(error);
    }

    keyspace.budget().willVisit((a.length + 1L) * (b.length + 1L) / CELLS_A_ROW);
    keyspace.meter().requireFree((a.length + 1L) * (b.length + 1L) * Integer.BYTES);
    int[] table = table(a, b);
    int length = table[table.length - 1];
    if (wantsLength) {
      reply.integer(length);
      return;
    }
    byte[] common = new byte[length];
    List<Match> matches = walkBack(a, b, table, common);
    if (wantsMatches) {
      replyMatches(reply, matches, minLength, withLengths, length);
    } else {
      reply.bulk(common);
    }
  }

  private static byte[] string(Keyspace keyspace, byte[] key) {
    KeyEntry entry = keyspace.find(key);
    if (entry.exists() && entry.type() != StringType.STRING) {
      throw new CommandException("ERR The specified keys must contain string values");
    }
    return StringValue.open(keyspace, entry).copy();
  }

  /**
   * The length of the longest common subsequence for each pair of prefixes, row by row. Column 0
   * and row 0 are zero.
   */
  private static int[] table(byte[] a, byte[] b) {
    int width = b.length + 1;
    int[] table = new int[(a.length + 1) * width];
    for (int i = 1; i <= a.length; i++) {
      for (int j = 1; j <= b.length; j++) {
        table[i * width + j] =
            a[i - 1] == b[j - 1]
                ? table[(i - 1) * width + j - 1] + 1
                : Math.max(table[(i - 1) * width + j], table[i * width + j - 1]);
      }
    }
    return table;
  }

  private static List<Match> walkBack(byte[] a, byte[] b, int[] table, byte[] common) {
    List<Match> matches = new ArrayList<>();
    int width = b.length + 1;
    int left = common.length;
    int i = a.length;
    int j = b.length;
    int toA = -1; // the end of the current match, or -1 if there is none
    while (i > 0 && j > 0) {
      boolean isEqual = a[i - 1] == b[j - 1];
      if (isEqual) {
        common[--left] = a[i - 1];
        if (toA < 0) {
          toA = i - 1;
        }
        i--;
        j--;
      }
      boolean isOver = !isEqual || i == 0 || j == 0;
      if (isOver && toA >= 0) {
        matches.add(new Match(i, toA, j, j + toA - i));
        toA = -1;
      }
      if (!isEqual) {
        if (table[(i - 1) * width + j] > table[i * width + j - 1]) {
          i--;
        } else {
          j--;
        }
      }
    }
    return matches;
  }

  private static void replyMatches(
      ReplySink reply, List<Match> matches, long minLength, boolean withLengths, int length) {
    List<Match> shown = new ArrayList<>();
    for (Match match : matches) {
      if (match.length() >= minLength) {
        shown.add(match);
      }
    }
    reply.map(2);
    reply.bulk("matches");
    reply.array(shown.size());
    for (Match match : shown) {
      reply.array(withLengths ? 3 : 2);
      reply.array(2);
      reply.integer(match.fromA);
      reply.integer(match.toA);
      reply.array(2);
      reply.integer(match.fromB);
      reply.integer(match.toB);
      if (withLengths) {
        reply.integer(match.length());
      }
    }
    field(reply, "len", length);
  }
}
