package heartwood.server.local;

import heartwood.server.command.Connection;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** The open connections of this node. Thread-safe. */
public interface ClientRegistry {
  int count();

  /** Calls the consumer for each open connection, in the order of their ids. */
  void forEach(Consumer<Connection> consumer);

  /** The sum of a figure over all open connections. */
  default long sum(ToLongFunction<Connection> figure) {
    long[] sum = {0};
    forEach(client -> sum[0] += figure.applyAsLong(client));
    return sum[0];
  }

  /** The requests and replies in the buffers of all connections. */
  default long bufferBytes() {
    return sum(client -> client.queryBytes() + client.replyBytes());
  }
}
