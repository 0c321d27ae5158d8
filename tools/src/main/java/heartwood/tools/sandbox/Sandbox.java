package heartwood.tools.sandbox;

import heartwood.server.ServerNode;
import heartwood.server.config.ServerConfig;
import heartwood.storage.FileFault;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** A node and its folder, which end together. Thread-safe: a signal may close it at any time. */
final class Sandbox implements AutoCloseable {
  private final SandboxFolder folder;
  private @Nullable ServerNode node;
  private boolean isClosed;

  Sandbox(SandboxFolder folder) {
    this.folder = folder;
  }

  synchronized ServerNode start(ServerConfig config) {
    if (isClosed) {
      throw Failure.interrupted();
    }
    node = ServerNode.start(config, null);
    return node;
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try (folder) {
      if (node != null) {
        node.close();
      }
    } catch (IOException | UncheckedIOException e) {
      Stdio.err()
          .println("heartwood: cannot delete " + folder.path() + ": " + FileFault.describe(e));
    }
  }
}
