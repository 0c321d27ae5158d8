package heartwood.server.local;

import heartwood.server.command.Connection;
import heartwood.server.command.HeldException;
import heartwood.server.config.ConfigChangeException;
import heartwood.server.config.LiveConfig;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Runs a CONFIG SET that reads files on a thread of its own, because an event loop must not wait
 * for the disk. Thread-safe.
 */
final class BlockingConfigChanges {
  private final LiveConfig config;

  BlockingConfigChanges(LiveConfig config) {
    this.config = config;
  }

  /**
   * Begins a change, or checks on the one that this connection has begun.
   *
   * @throws HeldException until the change has ended
   */
  void set(Connection connection, Map<String, String> values) throws ConfigChangeException {
    try {
      HeldWork.of(connection).await(() -> begin(values));
    } catch (CompletionException e) {
      if (e.getCause() instanceof ConfigChangeException refusal) {
        throw refusal;
      }
      throw e;
    }
  }

  private CompletableFuture<Boolean> begin(Map<String, String> values) {
    CompletableFuture<Boolean> change = new CompletableFuture<>();
    Runnable work =
        () -> {
          try {
            config.prepareAndSet(values);
            change.complete(true);
          } catch (ConfigChangeException | RuntimeException | Error e) {
            change.completeExceptionally(e);
          }
        };
    Thread thread = new Thread(work, "config-set");
    thread.setDaemon(true);
    thread.start();
    return change;
  }
}
