package heartwood.server.net.connection;

import heartwood.engine.keyspace.author.SenderText;
import java.util.concurrent.atomic.AtomicLong;

/** What the clients of all services draw from together. Thread-safe. */
public final class ClientQuota {
  /** The leader tells a node's clients apart by their ids alone. */
  final AtomicLong lastId = new AtomicLong();

  /** With a client's id, it makes the number by which history knows the connection. */
  final long firstConnection;

  final RequestMemory requestMemory;

  /**
   * @param directBytes requests get half of the direct memory. Replies and peers need the rest
   * @param random must differ between nodes, and between the starts of a node
   */
  public ClientQuota(long directBytes, long random) {
    firstConnection = SenderText.firstConnection(random);
    requestMemory = new RequestMemory(directBytes / 2);
  }
}
