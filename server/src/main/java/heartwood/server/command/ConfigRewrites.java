package heartwood.server.command;

import heartwood.engine.command.Connection;
import heartwood.engine.command.HeldException;
import heartwood.server.config.LiveConfig;
import heartwood.server.threads.Daemons;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs CONFIG REWRITE on a thread of its own, because an event loop must not wait for the disk.
 * Requests that arrive during a rewrite share the next one. Thread-safe.
 */
final class ConfigRewrites {
  private final LiveConfig config;
  private final Executor worker = Daemons.worker("config-rewrite", 0);

  /** The rewrite that has been requested but has not begun. Guarded by this. */
  private @Nullable CompletableFuture<String> next;

  ConfigRewrites(LiveConfig config) {
    this.config = config;
  }

  /**
   * Requests a rewrite, or checks on the one that this connection has requested.
   *
   * @return why the rewrite failed, or an empty string if the file is durable
   * @throws HeldException until the rewrite has ended
   */
  String failureFor(Connection connection) {
    return connection.heldWork().await(this::request);
  }

  private synchronized CompletableFuture<String> request() {
    if (next == null) {
      next = CompletableFuture.supplyAsync(this::rewrite, worker);
    }
    return next;
  }

  private String rewrite() {
    synchronized (this) {
      next = null;
    }
    try {
      config.rewrite();
      return "";
    } catch (IOException | RuntimeException e) {
      return FileFault.describe(e);
    }
  }
}
