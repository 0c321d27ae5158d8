package heartwood.engine.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.storage.Hash64;
import heartwood.storage.ReadTxn;
import java.time.Instant;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The pin of an unfinished undo, as messages describe it. Immutable.
 *
 * <p>An undo writes as much as it reads, so near max-data-bytes its own writes would push the old
 * values that it needs out of the history. A hold prevents that. It stays even if the data exceeds
 * max-data-bytes, because raising that limit loses nothing. It does end on a full disk: see {@link
 * DiskLimit#FULL}.
 *
 * <p>If there are more than 64 holds, those of the oldest moments stay.
 *
 * @param expiry in milliseconds since 1970
 */
public record UndoHold(String name, long expiry) {
  /** How long a hold lasts after the last applied page or slice of its undo. */
  public static final long MILLIS = 3_600_000;

  private static final String OVER_QUOTA =
      "OOM command not allowed when data and history are larger than 'max-data-bytes'";

  /** Each of these options has a value, and restricts an undo to some keys or writes. */
  private static final Set<String> RESTRICTIONS =
      Set.of(
          "exclude",
          "by",
          "client",
          "address",
          "connection",
          "command",
          "field",
          "path",
          "key",
          "change",
          "scale");

  /** The options without a value that restrict or change an undo. */
  private static final Set<String> FLAGS = Set.of("onlyrewound", "onlydeleted", "requeue");

  private static final String PART = "-part-";

  /**
   * The name of an undo's hold, such as {@code undo-48213-db0}. All pages of the undo get the same
   * one. An undo of fewer keys or writes gets another name, or its end would remove the hold of the
   * wider undo.
   *
   * @param options the command's arguments after the moment. Only the restrictions matter, in any
   *     order
   */
  public static String nameOf(long revision, int database, byte[] pattern, List<byte[]> options) {
    int part = 0;
    for (Iterator<byte[]> words = options.iterator(); words.hasNext(); ) {
      String word = new String(words.next(), ISO_8859_1).toLowerCase(Locale.ROOT);
      if (RESTRICTIONS.contains(word) && words.hasNext()) {
        part += (int) Hash64.hash(word.hashCode(), words.next());
      } else if (FLAGS.contains(word)) {
        part += word.hashCode();
      }
    }
    boolean isAll = Arrays.equals(pattern, new byte[] {'*'});
    return prefixOf(revision, database)
        + (isAll ? "" : "-" + Integer.toHexString((int) Hash64.hash(0, pattern)))
        + (part == 0 ? "" : PART + Integer.toHexString(part));
  }

  /** The name of the same undo's hold in another database; null if the undo has a MATCH pattern. */
  public static @Nullable String nameIn(int other, String name, long revision, int database) {
    String rest = name.substring(prefixOf(revision, database).length());
    return rest.isEmpty() || rest.startsWith(PART) ? prefixOf(revision, other) + rest : null;
  }

  private static String prefixOf(long revision, int database) {
    return "undo-" + revision + "-db" + database;
  }

  /** The holds of a state, the oldest moment first. */
  public static List<UndoHold> allOf(ReadTxn txn, long stampMillis) {
    return Pins.holds(txn, stampMillis).stream()
        .map(pin -> new UndoHold(pin.name(), pin.expiry()))
        .toList();
  }

  /**
   * Leaves out the holds that have expired by the node's clock. The log's own time stands still
   * while nothing is written.
   */
  public static List<UndoHold> liveAt(List<UndoHold> holds, long nowMillis) {
    return holds.stream().filter(hold -> hold.expiry > nowMillis).toList();
  }

  /** The error for a write while the data exceeds max-data-bytes. */
  public static String quotaError(List<UndoHold> holds) {
    return OVER_QUOTA + (holds.isEmpty() ? "" : ". " + describe(holds) + " " + quotaRemedy(holds));
  }

  /**
   * The advice for an operator whose holds keep the data above max-data-bytes. There must be a
   * hold.
   */
  public static String quotaRemedy(List<UndoHold> holds) {
    return "Raise max-data-bytes and finish the undo, or " + howToRelease(holds);
  }

  /** A sentence that says until when the holds last. There must be a hold. */
  public static String describe(List<UndoHold> holds) {
    long expiry = holds.stream().mapToLong(UndoHold::expiry).max().orElseThrow();
    return "An unfinished undo holds its history until "
        + Instant.ofEpochSecond(expiry / 1000)
        + ".";
  }

  /** The end of a sentence that says how to release the holds. There must be a hold. */
  public static String howToRelease(List<UndoHold> holds) {
    return "give it up with TIMELINE UNPIN "
        + holds.get(0).name
        + (holds.size() == 1 ? "" : " (TIMELINE PINS lists all " + holds.size() + " holds)");
  }
}
