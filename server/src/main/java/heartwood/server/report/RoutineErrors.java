package heartwood.server.report;

import heartwood.resp.Request;
import java.util.Set;

/**
 * The refusals that client libraries get in normal operation, and handle by themselves. They show
 * no failing client. Stateless.
 */
final class RoutineErrors {
  /** The alert HeartwoodErrorReplies excludes the same words. */
  static final Set<String> WORDS = Set.of("MOVED", "ASK", "NOSCRIPT", "BUSYGROUP");

  /**
   * Unknown commands by which a client finds out what the server is. redis-py, node-redis, ioredis
   * and Lettuce send the first, StackExchange.Redis the second, and redis_exporter the third.
   */
  private static final Set<String> PROBES =
      Set.of("CLIENT MAINT_NOTIFICATIONS", "SENTINEL MASTERS", "COMMANDLOG");

  private RoutineErrors() {}

  static boolean isProbe(Request request) {
    return MissingNames.among(PROBES, request) != null;
  }
}
