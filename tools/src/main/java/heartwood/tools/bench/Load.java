package heartwood.tools.bench;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A workload, such as SETs of random keys. Immutable.
 *
 * @param name the name that the user types
 * @param fill writes the data that the requests need; null if they need none
 * @param requests writes the next requests
 * @param requestsAt makes the requests that read at a revision; null unless the load reads history
 * @param scripts the Lua scripts that the requests call by their SHA-1
 * @param expiriesPerRequest how many keys with a time to live a request adds, on average
 */
record Load(
    String name,
    @Nullable Load fill,
    Writer requests,
    @Nullable LongFunction<Writer> requestsAt,
    List<String> scripts,
    double expiriesPerRequest) {
  private static final Set<String> READS =
      Set.of("ping", "get", "hget", "hgetall", "lrange", "zrange", "ycsb-c");

  Load(String name, @Nullable Load fill, Writer requests) {
    this(name, fill, requests, null, List.of(), 0);
  }

  /** Writes requests for one turn. */
  @FunctionalInterface
  interface Writer {
    /** Returns how many requests were written. */
    int write(ByteBuf target, RandomRequestParts draw);
  }

  boolean writes() {
    return !isHistorical() && !READS.contains(name);
  }

  boolean isHistorical() {
    return requestsAt != null;
  }

  /** This historical load, bound to a revision of one server. */
  Load asOf(long revision) {
    return new Load(name, fill, Objects.requireNonNull(requestsAt).apply(revision));
  }
}
