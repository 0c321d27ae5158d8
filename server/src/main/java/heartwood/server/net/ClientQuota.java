package heartwood.server.net;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the clients of all services draw from together. Thread-safe.
 *
 * @param lastId the leader tells a node's clients apart by their ids alone
 * @param connectionCount each connection needs one of the process' file descriptors
 */
record ClientQuota(AtomicLong lastId, AtomicInteger connectionCount, RequestMemory requestMemory) {
  /** Requests get half of the direct memory. Replies and peers need the rest. */
  static ClientQuota of(long directBytes) {
    return new ClientQuota(
        new AtomicLong(), new AtomicInteger(), new RequestMemory(directBytes / 2));
  }
}
