package heartwood.server.local;

import heartwood.server.command.Connection;
import heartwood.server.command.HeldException;
import heartwood.server.config.LiveConfig;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs CONFIG REWRITE on a thread of its own, because an event loop must not wait for the disk.
 * Requests that arrive during a rewrite share the next one. Thread-safe.
 */
final class ConfigRewrites {
  private final LiveConfig config;

  /** The rewrite that has been requested but has not begun. Guarded by this, like the flag. */
  private @Nullable CompletableFuture<String> next;

  private boolean isThreadRunning;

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
    return HeldWork.of(connection).await(this::request);
  }

  private synchronized CompletableFuture<String> request() {
    if (!isThreadRunning) {
      Thread thread = new Thread(this::work, "config-rewrite");
      thread.setDaemon(true);
      thread.start();
      isThreadRunning = true;
    }
    if (next == null) {
      next = new CompletableFuture<>();
    }
    return next;
  }

  private void work() {
    for (CompletableFuture<String> result = take(); result != null; result = take()) {
      try {
        config.rewrite();
        result.complete("");
      } catch (IOException | RuntimeException e) {
        result.complete(FileFault.told(e));
      }
    }
  }

  private synchronized @Nullable CompletableFuture<String> take() {
    CompletableFuture<String> taken = next;
    next = null;
    isThreadRunning = taken != null;
    return taken;
  }
}
