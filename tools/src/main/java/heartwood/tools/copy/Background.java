package heartwood.tools.copy;

import heartwood.server.threads.Daemons;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * A request to the target that runs on its own thread, so that the source is read meanwhile. The
 * caller must not use the target until it has the result. Thread-safe.
 */
record Background<T>(CompletableFuture<T> future) {
  static <T> Background<T> start(Supplier<T> request) {
    return new Background<>(
        CompletableFuture.supplyAsync(request, task -> Daemons.start("copy-target", task)));
  }

  /** Waits for the result, and throws what the request has thrown. */
  T await() {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
