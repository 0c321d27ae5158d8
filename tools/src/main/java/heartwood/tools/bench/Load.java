package heartwood.tools.bench;

import io.netty.buffer.ByteBuf;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A workload, such as SETs of random keys. Immutable.
 *
 * @param name the name that the user types
 * @param fill writes the data that the requests need; null if they need none
 * @param requests writes the next requests
 * @param requestsAt makes the requests that read at a revision; null unless the load reads history
 */
record Load(
    String name, @Nullable Load fill, Writer requests, @Nullable LongFunction<Writer> requestsAt) {
  Load(String name, @Nullable Load fill, Writer requests) {
    this(name, fill, requests, null);
  }

  /** Writes requests for one turn. */
  @FunctionalInterface
  interface Writer {
    /** Returns how many requests were written. */
    int write(ByteBuf target, RandomRequestParts draw);
  }

  boolean isHistorical() {
    return requestsAt != null;
  }

  /** This historical load, bound to a revision of one server. */
  Load asOf(long revision) {
    return new Load(name, fill, Objects.requireNonNull(requestsAt).apply(revision));
  }
}
