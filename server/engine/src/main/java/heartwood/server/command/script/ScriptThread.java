package heartwood.server.command.script;

import heartwood.lua.Sandbox;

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
    Throwable[] failure = new Throwable[1];
    ScriptThread thread =
        new ScriptThread(
            () -> {
              try {
                task.run();
              } catch (RuntimeException | Error e) {
                failure[0] = e;
              }
            },
            Thread.currentThread().getName() + "-script");
    thread.start();
    awaitEnd(thread);
    if (failure[0] instanceof RuntimeException e) {
      throw e;
    } else if (failure[0] instanceof Error e) {
      throw e;
    }
  }

  private static void awaitEnd(Thread thread) {
    boolean isInterrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        isInterrupted = true; // The task uses this thread's keyspace, so it must end first.
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
