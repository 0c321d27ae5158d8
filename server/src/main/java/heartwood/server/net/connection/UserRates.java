package heartwood.server.net.connection;

import heartwood.server.config.RateLimits;
import heartwood.server.config.RateLimits.Limit;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The buckets of a node's users, for one value of {@code user-rate-limit}. Thread-safe. */
final class UserRates {
  private final RateLimits limits;
  private final Map<String, RateBucket> buckets = new ConcurrentHashMap<>();

  UserRates(RateLimits limits) {
    this.limits = limits;
  }

  /** These rates if the limits are the same, otherwise new ones with full buckets. */
  UserRates following(RateLimits newLimits) {
    return newLimits.equals(limits) ? this : new UserRates(newLimits);
  }

  boolean isOff() {
    return limits.byUser().isEmpty();
  }

  /** Returns null if the user is not limited. */
  @Nullable RateBucket bucketOf(String user, long nowNanos) {
    RateBucket known = buckets.get(user);
    Limit limit = known == null ? limits.of(user) : null;
    return limit == null
        ? known
        : buckets.computeIfAbsent(user, name -> new RateBucket(limit, nowNanos));
  }

  /** Forgets the buckets of idle users, because users may be deleted. */
  void dropIdle(long nowNanos) {
    buckets.values().removeIf(bucket -> bucket.isFull(nowNanos));
  }
}
