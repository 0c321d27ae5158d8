package heartwood.engine.command.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import heartwood.resp.Request;
import java.util.Arrays;
import java.util.List;

/** Recognizes the names of feeds: a prefix and a pattern. Stateless. */
public final class FeedName {
  public static final String PREFIX = "__changes__:";

  /** The same feed, with what has changed in each key. */
  public static final String DIFF_PREFIX = "__diffs__:";

  /** The same two feeds, with the address and the connection of each write. */
  private static final String CONNECTION_PREFIX = "__changes+connection__:";

  private static final String DIFF_CONNECTION_PREFIX = "__diffs+connection__:";

  public static final List<String> PREFIXES =
      List.of(PREFIX, DIFF_PREFIX, CONNECTION_PREFIX, DIFF_CONNECTION_PREFIX);

  private FeedName() {}

  public static String prefix(boolean hasDiffs, boolean hasSenders) {
    if (hasSenders) {
      return hasDiffs ? DIFF_CONNECTION_PREFIX : CONNECTION_PREFIX;
    }
    return hasDiffs ? DIFF_PREFIX : PREFIX;
  }

  /** Whether a request is an XREAD or XRANGE whose only key has the name of a feed. */
  public static boolean isReadBy(CommandSpec spec, Request request) {
    return positionIn(spec, request) > 0;
  }

  /** The argument that names the feed; 0 if the request reads none. */
  public static int positionIn(CommandSpec spec, Request request) {
    boolean isStreamRead = spec.name().equals("xread") || spec.name().equals("xrange");
    if (!isStreamRead || !spec.accepts(request.count())) {
      return 0;
    }
    KeyPositions keys = new KeyPositions();
    boolean hasOneKey = spec.findKeys(request, keys) && keys.count() == 1;
    return hasOneKey && hasPrefix(request, keys.position(0)) ? keys.position(0) : 0;
  }

  private static boolean hasPrefix(Request request, int argument) {
    return hasFirstPrefix(request, argument) || hasConnectionPrefix(request, argument);
  }

  /** Whether a logged command takes the argument as the name of a feed. */
  public static boolean hasPrefix(Request request, int argument, Keyspace keyspace) {
    return hasFirstPrefix(request, argument)
        || (hasConnectionPrefix(request, argument) && keyspace.has(Feature.SENDERS));
  }

  private static boolean hasFirstPrefix(Request request, int argument) {
    return begins(request, argument, PREFIX) || begins(request, argument, DIFF_PREFIX);
  }

  private static boolean hasConnectionPrefix(Request request, int argument) {
    return begins(request, argument, CONNECTION_PREFIX)
        || begins(request, argument, DIFF_CONNECTION_PREFIX);
  }

  private static boolean begins(Request request, int argument, String prefix) {
    if (request.length(argument) < prefix.length()) {
      return false;
    }
    for (int i = 0; i < prefix.length(); i++) {
      if (request.byteAt(argument, i) != prefix.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  static boolean hasDiffs(byte[] name) {
    String prefix = prefixOf(name);
    return prefix.equals(DIFF_PREFIX) || prefix.equals(DIFF_CONNECTION_PREFIX);
  }

  /** Whether the name of a feed asks for addresses and connections. */
  static boolean hasSenders(byte[] name) {
    String prefix = prefixOf(name);
    return prefix.equals(CONNECTION_PREFIX) || prefix.equals(DIFF_CONNECTION_PREFIX);
  }

  /** Each prefix ends at its only colon. */
  private static String prefixOf(byte[] name) {
    int colon = 0;
    while (name[colon] != ':') {
      colon++;
    }
    return new String(name, 0, colon + 1, UTF_8);
  }

  static byte[] patternOf(byte[] name) {
    return Arrays.copyOfRange(name, prefixOf(name).length(), name.length);
  }

  /**
   * Refuses to read a feed as an ordinary stream, where it would look empty. A real key with such a
   * name passes.
   */
  public static void requireOrdinary(
      Arguments args, int argument, KeyEntry stream, Keyspace keyspace) {
    boolean isReserved =
        (begins(args, argument, PREFIX) && keyspace.has(Feature.RESERVED_FEED_NAME))
            || (begins(args, argument, DIFF_PREFIX) && keyspace.has(Feature.DIFFS))
            || (hasConnectionPrefix(args, argument) && keyspace.has(Feature.SENDERS));
    if (isReserved && !stream.exists()) {
      throw new CommandException(
          "ERR the change feed is read with XREAD or XRANGE, without other streams, and not in a"
              + " transaction, a script or AT");
    }
  }
}
