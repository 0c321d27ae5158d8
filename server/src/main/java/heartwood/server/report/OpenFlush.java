package heartwood.server.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A flush that is not undone, and that history still has. Immutable.
 *
 * @param hasOtherWrites whether its transaction or script also wrote keys
 */
public record OpenFlush(
    long revision, long atMillis, long keys, List<Integer> databases, boolean hasOtherWrites) {
  /** The fields of {@code INFO history} have this name, and a number from 0. */
  public static final String FIELD = "history_flush";

  private static final String OTHER_WRITES = ",other_writes=1";

  private static final Pattern INFO =
      Pattern.compile("revision=(\\d+),time_ms=(\\d+),keys=(\\d+),databases=([\\d ]+)");

  /** Those among a node's events, the newest first. */
  public static List<OpenFlush> among(List<NodeReport.Event> events, long horizonRevision) {
    List<OpenFlush> flushes = new ArrayList<>();
    for (NodeReport.Event event : events) {
      NodeReport.Change change = event.kind().equals("flush") ? event.change() : null;
      if (change != null && !change.isUndone() && change.revision() > horizonRevision) {
        flushes.add(
            new OpenFlush(
                change.revision(),
                event.atMillis(),
                change.keys(),
                change.databases(),
                change.hasOtherWrites()));
      }
    }
    flushes.sort(Comparator.comparingLong(OpenFlush::revision).reversed());
    return flushes;
  }

  /** The value of its field in INFO. */
  public String encode() {
    StringJoiner numbers = new StringJoiner(" ");
    databases.forEach(database -> numbers.add(database.toString()));
    return "revision="
        + revision
        + ",time_ms="
        + atMillis
        + ",keys="
        + keys
        + ",databases="
        + numbers
        + (hasOtherWrites ? OTHER_WRITES : "");
  }

  /** Returns null for any other text. */
  public static @Nullable OpenFlush decode(String text) {
    Matcher parts = INFO.matcher(text);
    return parts.lookingAt()
        ? new OpenFlush(
            Long.parseLong(parts.group(1)),
            Long.parseLong(parts.group(2)),
            Long.parseLong(parts.group(3)),
            Stream.of(parts.group(4).split(" ", -1)).map(Integer::valueOf).toList(),
            text.contains(OTHER_WRITES))
        : null;
  }
}
