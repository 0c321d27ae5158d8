package heartwood.server.command;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.ConnectionCommand;
import heartwood.engine.command.Errors;
import heartwood.server.report.LongScript;
import heartwood.server.report.LongScript.State;
import heartwood.server.report.LongScripts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * One SCRIPT KILL or FUNCTION KILL. It ends the oldest long script of its kind, on whichever node
 * that runs. Confined to one thread at a time.
 */
public final class ScriptKill {
  private static final String NOT_BUSY = "NOTBUSY No scripts in execution right now.";

  /**
   * The error for a script that cannot be killed. Redis' other UNKILLABLE error advises a restart,
   * which would run the script again.
   */
  private static final String UNKILLABLE =
      "UNKILLABLE The busy script was sent by a master instance in the context of replication and cannot be killed.";

  // A script that runs under its first cap is about to become a trial, so the kill looks again.
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(25, TimeUnit.MILLISECONDS, Runnable::run);
  private static final int MAX_LOOKS = 120;

  /** For a moment, a script is between its discarded run and its trial. */
  private static final int LOOKS_AFTER_CAP = 8;

  private final LongScripts scripts;
  private final boolean isForFunction;
  private int lookCount;
  private int lastLook;

  private ScriptKill(LongScripts scripts, boolean isForFunction) {
    this.scripts = scripts;
    this.isForFunction = isForFunction;
  }

  public static void register(CommandTable table, LongScripts scripts) {
    ConnectionCommand kill =
        (args, connection, reply) -> {
          boolean isKilled =
              connection
                  .heldWork()
                  .await(() -> new ScriptKill(scripts, args.is(0, "function")).look());
          Errors.require(isKilled, NOT_BUSY);
          reply.ok();
        };
    table.connection("script|kill", kill);
    table.connection("function|kill", kill);
  }

  private CompletableFuture<Boolean> look() {
    lookCount++;
    return scripts.list().thenCompose(this::killOldest);
  }

  private CompletableFuture<Boolean> killOldest(List<LongScript> running) {
    if (!running.isEmpty()) {
      Errors.require(lookCount < MAX_LOOKS, UNKILLABLE);
      lastLook = lookCount + LOOKS_AFTER_CAP;
    }
    for (LongScript script : running) {
      if (script.state() == State.KILLABLE && script.isFunction() == isForFunction) {
        return scripts
            .tryKill(script)
            .thenCompose(
                isKilled -> isKilled ? CompletableFuture.completedFuture(true) : maybeLookAgain());
      }
    }
    Errors.require(
        running.stream().noneMatch(each -> each.state() == State.UNKILLABLE), UNKILLABLE);
    Errors.require(
        running.stream().noneMatch(each -> each.state() == State.KILLABLE),
        "BUSY Redis is busy running a script. You can only call %s KILL or SHUTDOWN NOSAVE."
            .formatted(isForFunction ? "SCRIPT" : "FUNCTION"));
    return maybeLookAgain();
  }

  private CompletableFuture<Boolean> maybeLookAgain() {
    return lookCount < lastLook
        ? CompletableFuture.supplyAsync(this::look, LATER).thenCompose(result -> result)
        : CompletableFuture.completedFuture(false);
  }
}
