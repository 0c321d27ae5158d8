package heartwood.tests.cluster;

import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.clock.AdjustableClock;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.testsupport.NodeLogs;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node in this JVM, with its own clock. */
final class JvmNode implements ClusterNode {
  final AdjustableClock clock = new AdjustableClock();
  private final Queue<String> log = new ConcurrentLinkedQueue<>();
  private final NodeMachine machine;
  private volatile @Nullable NodeControl running;
  private volatile @Nullable Integer exitCode;
  private volatile CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(true);

  JvmNode(NodeMachine machine) {
    this.machine = machine;
  }

  @Override
  public void start(List<String> flags) {
    exitCode = null;
    NodeLogs.copyTo(
        log::add,
        () -> {
          try {
            ServerConfig config = ConfigReader.read(flags).withProcessors(machine.processors());
            running = new NodeControl(ServerNode.start(config, ConfigReader.fileOf(flags), clock));
          } catch (ConfigException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  /** Reports a failed start as the server's command does. */
  void onFailedStart(RuntimeException failure) {
    log.add(failure.getMessage() + "\n");
    exitCode = 1;
  }

  @Override
  public void stop() {
    end(control -> control.node().close());
  }

  @Override
  public void kill() {
    end(NodeControl::halt);
  }

  /** Blocks the raft loop, which has the timers and the peers' connections. */
  @Override
  public void setPaused(boolean isPaused) {
    resumed.complete(true);
    if (isPaused) {
      resumed = new CompletableFuture<>();
      control().raftLoop().execute(resumed::join);
    }
  }

  void end(Consumer<NodeControl> how) {
    setPaused(false);
    NodeControl ending = running;
    running = null;
    exitCode = null;
    if (ending != null) {
      NodeLogs.copyTo(log::add, () -> how.accept(ending));
      awaitEnd(ending);
    }
  }

  @Override
  public boolean isRunning() {
    return running != null && resumed.isDone() && exitCode() == null;
  }

  @Override
  public @Nullable Integer exitCode() {
    NodeControl control = running;
    if (control == null || !control.node().hasFailed()) {
      return exitCode;
    }
    awaitEnd(control);
    return 1;
  }

  private static void awaitEnd(NodeControl control) {
    try {
      control.node().awaitEnd();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public String log() {
    return String.join("", log);
  }

  @Override
  public String ask(String request) {
    return ClusterNode.answer(resumed.isDone() ? running : null, request);
  }

  NodeControl control() {
    return Objects.requireNonNull(running);
  }
}
