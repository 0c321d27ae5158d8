package heartwood.server.net.connection;

import java.util.concurrent.atomic.AtomicLong;

/** What the clients of all services draw from together. Thread-safe. */
public final class ClientQuota {
  /** The leader tells a node's clients apart by their ids alone. */
  final AtomicLong lastId = new AtomicLong();

  final RequestMemory requestMemory;

  /** Requests get half of the direct memory. Replies and peers need the rest. */
  public ClientQuota(long directBytes) {
    requestMemory = new RequestMemory(directBytes / 2);
  }
}
