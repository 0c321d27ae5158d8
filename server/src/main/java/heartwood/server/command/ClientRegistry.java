package heartwood.server.command;

import heartwood.engine.command.Connection;
import heartwood.server.report.NodeStatistics.Blocking;
import java.util.function.Consumer;

/** The open connections of this node. Thread-safe. */
public interface ClientRegistry {
  int count();

  /** Calls the consumer for each open connection, in the order of their ids. */
  void forEach(Consumer<Connection> consumer);

  /** The cost of this call does not grow with the number of idle connections. */
  Totals totals();

  /**
   * Figures of all open connections.
   *
   * @param bufferBytes their buffered requests and replies
   * @param notBlockedHere those that are paused, or blocked at another node
   */
  record Totals(
      int subscribers,
      int watching,
      long watchedKeys,
      long bufferBytes,
      long maxQueryBytes,
      long maxReplyBytes,
      Blocking notBlockedHere) {
    public static final Totals NONE = new Totals(0, 0, 0, 0, 0, 0, new Blocking(0, 0, 0));
  }
}
