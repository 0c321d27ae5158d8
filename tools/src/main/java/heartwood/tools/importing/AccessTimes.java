package heartwood.tools.importing;

import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Says what a read does to a server of the source. Redis counts each read as a use of the key, and
 * evicts by those uses, unless the connection has sent {@code CLIENT NO-TOUCH ON}. {@code SCAN},
 * {@code TYPE}, {@code MEMORY USAGE} and a snapshot never count. Stateless.
 */
final class AccessTimes {
  private AccessTimes() {}

  /** Why reading a value would change its idle time or its LFU counter; null if it would not. */
  static @Nullable String whyReadsTouch(RetryingClient server) {
    String refusal = server.noTouchRefusal();
    if (refusal == null || !SourceServer.isRedis(server)) {
      return null;
    }
    return ServerError.of(refusal).is("NOPERM")
        ? "the user lacks +client|no-touch"
        : server + " lacks CLIENT NO-TOUCH, which Redis has from 7.2 on";
  }

  /** Whether the uses of its keys decide which ones a server evicts. */
  static boolean decideEviction(RetryingClient server) {
    Map<String, String> memory = Words.infoFields(server.call("INFO", "memory"));
    return memory.getOrDefault("maxmemory_policy", "").matches(".*-(lru|lfu)")
        && !"0".equals(memory.get("maxmemory"));
  }

  /** To be called before a step that cannot do without the values. */
  static void warnIfReadsTouch(RetryingClient server, String step, Settings settings) {
    String reason = whyReadsTouch(server);
    if (reason != null) {
      settings.report(
          "Warning: %s resets the idle time of each key, because %s.%s",
          step,
          reason,
          decideEviction(server) ? " The server may then evict keys that are in use." : "");
    }
  }
}
