package heartwood.server.report;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The deletion of a large part of a database. It has no address and no key, because not everyone
 * who sees it may see those. TIMELINE WRITERS has them, with the undo. Immutable.
 *
 * @param atMillis the time of its first deletion
 * @param connection the first of its connections
 * @param commands those that deleted keys
 * @param hasOtherWrites whether its connections have also made other writes
 */
public record MassDeletion(
    long firstRevision,
    long revision,
    long atMillis,
    long keys,
    int database,
    String connection,
    List<String> commands,
    boolean hasOtherWrites) {
  /** The fields of {@code INFO history} have this name, and a number from 0. */
  public static final String FIELD = "history_deletion";

  /** The kind of its event. */
  public static final String EVENT = "deletion";

  private static final String FORMAT =
      "first_revision=%s,revision=%s,time_ms=%s,keys=%s,database=%s,connection=%s,commands=%s";

  private static final String OTHER_WRITES = ",other_writes=1";

  private static final Pattern INFO = Pattern.compile(FORMAT.replace("%s", "([^,]*)"));

  /** The value of its field in INFO. */
  public String encode() {
    return FORMAT.formatted(
            firstRevision,
            revision,
            atMillis,
            keys,
            database,
            connection,
            String.join(" ", commands))
        + (hasOtherWrites ? OTHER_WRITES : "");
  }

  /** Returns null for any other text. */
  public static @Nullable MassDeletion decode(String text) {
    Matcher parts = INFO.matcher(text);
    return parts.lookingAt()
        ? new MassDeletion(
            Long.parseLong(parts.group(1)),
            Long.parseLong(parts.group(2)),
            Long.parseLong(parts.group(3)),
            Long.parseLong(parts.group(4)),
            Integer.parseInt(parts.group(5)),
            parts.group(6),
            parts.group(7).isEmpty() ? List.of() : List.of(parts.group(7).split(" ", -1)),
            text.contains(OTHER_WRITES))
        : null;
  }
}
