package heartwood.tests.simulation;

import java.util.List;
import java.util.Set;

/**
 * When a client library with its default options sends a whole pipeline again. Lettuce and Jedis do
 * so after no error reply.
 */
enum ClientLibrary {
  /** Looks only at the first reply: {@code pipelineReadCmds} and {@code shouldRetry}. */
  GO_REDIS,
  /** Looks at the first error, and keeps a connection after a timeout: {@code RedisExecutor}. */
  REDISSON,
  /** Takes LOADING at any position for a broken connection: {@code BusyLoadingError}. */
  REDIS_PY,
  /** Its cluster client needs the same error for all writes: {@code Pipeline.fillResult}. */
  IOREDIS;

  private static final Set<String> RETRIED_WORDS =
      Set.of("-CLUSTERDOWN", "-LOADING", "-TRYAGAIN", "-MASTERDOWN", "-READONLY", "-BUSY");

  /** Whether some library retries after this reply. */
  static boolean isRetried(String reply) {
    return RETRIED_WORDS.contains(reply.split(" ", 2)[0]);
  }

  /**
   * @param replies of reads, and of writes that reply OK
   */
  boolean resends(List<String> replies) {
    List<String> errors = replies.stream().filter(each -> each.startsWith("-")).toList();
    if (errors.isEmpty()) {
      return false;
    }
    return switch (this) {
      case GO_REDIS -> isRetried(replies.get(0)) && !replies.get(0).startsWith("-BUSY");
      case REDISSON -> isRetried(errors.get(0));
      case REDIS_PY -> errors.stream().anyMatch(each -> each.startsWith("-LOADING"));
      case IOREDIS ->
          errors.get(0).matches("-(CLUSTERDOWN|TRYAGAIN) .*")
              && Set.copyOf(errors).size() == 1
              && !replies.contains("+OK");
    };
  }

  boolean closesAfterTimeout() {
    return this == GO_REDIS || this == REDIS_PY;
  }
}
