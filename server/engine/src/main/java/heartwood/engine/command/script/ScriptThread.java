package heartwood.engine.command.script;

import heartwood.lua.Sandbox;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A thread whose stack has room for the deepest calls that a script may make. The threads that run
 * commands are such threads. Call depth is limited by a counter, so a smaller stack would not
 * change what a script does: it would stop the node.
 */
public final class ScriptThread extends Thread {
  public ScriptThread(Runnable task, String name) {
    super(null, task, name, Sandbox.STACK_BYTES);
  }

  /**
   * Runs a task with a large stack: on this thread if it has one, as on a node. Otherwise on a new
   * thread, while this one waits: simulations and tests run commands on threads of any kind. A
   * thread costs more than most scripts, so a caller with many commands passes them as one task.
   */
  public static void run(Runnable task) {
    if (Thread.currentThread() instanceof ScriptThread) {
      task.run();
      return;
    }
    String name = Thread.currentThread().getName() + "-script";
    try {
      // join() ignores interrupts. The task uses this thread's keyspace, so it must end first.
      CompletableFuture.runAsync(task, work -> new ScriptThread(work, name).start()).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }
}
