package heartwood.server.threads;

import heartwood.engine.command.script.ScriptThread;
import heartwood.raft.node.ThreadCheck;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The threads of a node. Immutable. Must be closed once.
 *
 * @param raft a single event loop for Raft, the peer connections, and the commands that peers
 *     forward
 * @param clients event loops for clients. On a machine with few processors, this is the raft loop,
 *     because handing work between threads would cost more there than it saves
 * @param log writes the log and blocks on its disk
 * @param apply runs commands, and stops after the first failure
 * @param snapshot reads and writes snapshot files
 * @param logReads reads old entries for followers that are behind
 * @param readers run reads that would block the apply thread for too long
 * @param batchReaders run batches of short reads
 * @param searchers run long searches
 */
public record NodeThreads(
    EventLoopGroup raft,
    EventLoopGroup clients,
    SerialThread log,
    SerialThread apply,
    ExecutorService snapshot,
    ExecutorService logReads,
    ExecutorService readers,
    ExecutorService batchReaders,
    ExecutorService searchers)
    implements AutoCloseable {
  private static final int STOP_SECONDS = 10;

  /** After a sync that takes longer than this, the next syncs are left to the log thread. */
  private static final long SLOW_SYNC_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /**
   * Two for the longest reads, one for a trial, one for the plan of an undo, and one on which
   * shorter reads pass them.
   */
  private static final int READERS = 5;

  /**
   * @param loops makes a named group of so many event loops
   * @param clientLoops the number of event loops for clients; with 0, the raft loop serves them
   * @param batchReaders the number of threads for batches of reads; each starts when it is needed
   * @param parallelSearches gets one more thread, on which shorter searches pass the longest
   * @param onApplyFailure called with a failure of the apply thread, which must stop the node
   */
  public static NodeThreads start(
      String name,
      BiFunction<String, Integer, EventLoopGroup> loops,
      int clientLoops,
      int batchReaders,
      int parallelSearches,
      Consumer<Throwable> onApplyFailure) {
    EventLoopGroup raft = loops.apply(name + "-raft", 1);
    return new NodeThreads(
        raft,
        clientLoops == 0 ? raft : loops.apply(name + "-clients", clientLoops),
        new SerialThread(Daemons.named(name + "-log"), SLOW_SYNC_NANOS),
        new FailStopThread(task -> forScripts(task, name + "-apply"), onApplyFailure),
        single(name + "-snapshot"),
        single(name + "-log-reads"),
        Executors.newFixedThreadPool(READERS, task -> forScripts(task, name + "-reader")),
        Executors.newFixedThreadPool(batchReaders, task -> forScripts(task, name + "-batch")),
        Executors.newFixedThreadPool(
            parallelSearches + 1, task -> forScripts(task, name + "-reader-ft")));
  }

  private static ExecutorService single(String name) {
    return Executors.newSingleThreadExecutor(Daemons.named(name));
  }

  /** The apply thread and the readers run scripts. */
  private static Thread forScripts(Runnable task, String name) {
    Thread thread = new ScriptThread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * The apply thread. After it has stopped, it ignores new tasks, because a reader may finish
   * later.
   */
  public Executor applying() {
    return ThreadCheck.checked(
        "the apply thread", untilStopped(apply, apply::isShutdown), apply::isCurrent);
  }

  /**
   * The raft loop. After it has stopped, it ignores new tasks, because the log may finish a write
   * later.
   */
  public Executor raftLoop() {
    EventLoop loop = raft.next();
    return untilStopped(loop, loop::isShuttingDown);
  }

  public boolean isOnRaftLoop() {
    return raft.next().inEventLoop();
  }

  private static Executor untilStopped(Executor executor, BooleanSupplier isStopped) {
    return task -> {
      try {
        executor.execute(task);
      } catch (RejectedExecutionException e) {
        if (!isStopped.getAsBoolean()) {
          throw e;
        }
      }
    };
  }

  /**
   * Stops all threads except the readers. Those must stop last, after all threads that give them
   * work.
   */
  @Override
  public void close() {
    raft.shutdownGracefully(0, STOP_SECONDS, TimeUnit.SECONDS).syncUninterruptibly();
    clients.shutdownGracefully(0, STOP_SECONDS, TimeUnit.SECONDS).syncUninterruptibly();
    for (ExecutorService executor : new ExecutorService[] {log, apply, snapshot, logReads}) {
      executor.shutdown();
    }
    for (ExecutorService executor : new ExecutorService[] {log, apply, snapshot, logReads}) {
      awaitEnd(executor);
    }
  }

  public void closeReaders() {
    readers.shutdown();
    batchReaders.shutdown();
    searchers.shutdown();
    awaitEnd(readers);
    awaitEnd(batchReaders);
    awaitEnd(searchers);
  }

  private static void awaitEnd(ExecutorService executor) {
    if (!Daemons.awaitEnd(executor, STOP_SECONDS)) {
      executor.shutdownNow();
      Daemons.awaitEnd(executor, STOP_SECONDS); // The caller closes the files that its task uses.
    }
  }
}
