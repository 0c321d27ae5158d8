package heartwood.server.local;

import heartwood.server.command.Connection;
import java.util.function.Consumer;

/** The open connections of this node. Thread-safe. */
public interface ClientRegistry {
  int count();

  /** Calls the consumer for each open connection, in the order of their ids. */
  void forEach(Consumer<Connection> consumer);
}
