package heartwood.tools.backup;

import heartwood.engine.command.script.ScriptThread;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.recovery.Restore;
import heartwood.tools.console.DiskGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The files that a restore has built beside the node's own. Closing removes them, unless they were
 * committed. Confined to one thread.
 */
record NewFiles(Restore restore, Restore.Result result) implements AutoCloseable {
  /** Work that replays entries. */
  interface Replay<T> {
    T run() throws IOException;
  }

  /** The guard of the target's disk. The restore must have begun, which creates the directory. */
  static DiskGuard guardOf(Restore.Target target) {
    return DiskGuard.ofNode(target.config(), NodeData.directoryOf(target.config()));
  }

  /** Closes the restore if the work fails. */
  static <T> T closingOnFailure(Restore restore, Replay<T> work) throws IOException {
    try {
      return work.run();
    } catch (IOException | RuntimeException | Error e) {
      try (restore) {
        throw e;
      }
    }
  }

  /** Runs on one thread with the stack for scripts, so that no script call needs its own. */
  static <T> T onScriptThread(Replay<T> work) {
    AtomicReference<T> result = new AtomicReference<>();
    ScriptThread.run(
        () -> {
          try {
            result.set(work.run());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return Objects.requireNonNull(result.get());
  }

  @Override
  public void close() {
    restore.close();
  }
}
