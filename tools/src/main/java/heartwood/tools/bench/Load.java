package heartwood.tools.bench;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * A workload, such as SETs of random keys. Immutable.
 *
 * @param name the name that the user types
 * @param fill writes the data that the requests need; null if they need none
 * @param requests writes the next requests
 */
record Load(String name, @Nullable Load fill, Writer requests) {
  /** Writes requests for one turn. */
  @FunctionalInterface
  interface Writer {
    /** Returns how many requests were written. */
    int write(ByteBuf target, RandomRequestParts draw);
  }
}
