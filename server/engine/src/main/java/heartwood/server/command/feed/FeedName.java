package heartwood.server.command.feed;

import heartwood.resp.Request;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.spec.KeyPositions;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.version.Feature;
import java.util.Arrays;

/** Recognizes the names of feeds: {@code __changes__:} and a pattern. Stateless. */
public final class FeedName {
  public static final String PREFIX = "__changes__:";

  private FeedName() {}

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
    if (request.length(argument) < PREFIX.length()) {
      return false;
    }
    for (int i = 0; i < PREFIX.length(); i++) {
      if (request.byteAt(argument, i) != PREFIX.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  static byte[] patternOf(byte[] name) {
    return Arrays.copyOfRange(name, PREFIX.length(), name.length);
  }

  /**
   * Refuses to read a feed as an ordinary stream, where it would look empty. A real key with such a
   * name passes.
   */
  public static void requireOrdinary(
      Arguments args, int argument, KeyEntry stream, Keyspace keyspace) {
    if (hasPrefix(args, argument) && !stream.exists() && keyspace.has(Feature.RESERVED_FEED_NAME)) {
      throw new CommandException(
          "ERR the change feed is read with XREAD or XRANGE, without other streams, and not in a"
              + " transaction, a script or AT");
    }
  }
}
