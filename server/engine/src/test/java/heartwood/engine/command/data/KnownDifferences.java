package heartwood.engine.command.data;

import heartwood.engine.command.RealRedis;
import heartwood.engine.command.Replies;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Where a newer server answers differently from Redis 7.0 and from us: see
 * docs/reference/commands.md.
 */
final class KnownDifferences {
  private static final Pattern COORDINATE = Pattern.compile("\"(-?\\d+\\.\\d{5,}(e-\\d+)?)\"");

  private static final String FIELD_EXPIRY = "HP?EXPIRE\\w*|HPERSIST|HGETDEL|H[GS]ETEX";

  private static final Pattern CAREFUL =
      Pattern.compile(
          "[HSZ]?SCAN|SPOP|SORT\\w*|GETRANGE|ZADD|X(ADD|READGROUP|PENDING|CFGSET|(AUTO)?CLAIM)|"
              + FIELD_EXPIRY);

  private final boolean isNewer;

  KnownDifferences(RealRedis theirs) {
    isNewer = theirs.has("WAITAOF");
  }

  /**
   * Whether some valid arguments of a command lead to replies that may differ: they depend on a
   * clock, on chance, on an order that Redis does not promise, or on a documented difference.
   */
  static boolean needsCarefulArguments(String name) {
    return CAREFUL.matcher(name).matches();
  }

  /** Whether the real server has refused a command that we may run. Then we must not get it. */
  boolean isRefusedOnlyThere(String theirReply) {
    return isNewer && theirReply.startsWith("-ERR One or more scores can't be converted");
  }

  /** {@link Replies#normalized}, and for a newer server with coordinates in one notation. */
  String comparable(byte[][] command, Object reply) {
    String text = Replies.normalized(command, reply);
    String name = new String(command[0], StandardCharsets.ISO_8859_1);
    if (text.startsWith("-ERR") && (name.matches(FIELD_EXPIRY) || text.contains("Unbalanced"))) {
      return "-ERR"; // Each version has other words.
    }
    if (!isNewer || !name.startsWith("GEO")) {
      return text;
    }
    if (text.matches("-ERR member .* does not exist")) { // Valkey's words
      return "-ERR could not decode requested zset member";
    }
    return COORDINATE
        .matcher(text)
        .replaceAll(found -> Long.toString(Math.round(Double.parseDouble(found.group(1)) * 1e9)));
  }
}
