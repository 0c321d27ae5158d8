package heartwood.server.dispatch;

import heartwood.engine.command.ClientPause;
import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandAction.InTransaction.Step;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.transaction.QueuedCommand;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.dispatch.ScriptExemptions.Verdict;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.UnexecutedCommand;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The part of {@link Admission} that concerns CLIENT PAUSE. Confined to an event loop. */
record PauseCheck(
    ClientPause pause,
    WriteDrain drain,
    CommandTable table,
    LeadershipView leadership,
    ScriptExemptions exemptions) {
  /** Returns why a paused command is held, or null if it may run. */
  @Nullable Outcome hold(DispatchedClient client, CommandSpec spec, Request request) {
    if (!isPaused(client, spec, request)) {
      return null;
    } else if (ScriptExemptions.isPending(client)) {
      return Outcome.AWAITS_SCRIPT_FLAGS;
    }
    client.onPaused();
    return Outcome.AWAITS_TICK;
  }

  /** Whether a command that a leader has given back must wait for the end of a pause. */
  boolean holdsAgain(DispatchedClient client, UnexecutedCommand command) {
    return pause.mode() != ClientPause.Mode.NONE
        && PausedWrites.mayWrite(command.spec())
        && !command.isLostMessage()
        && !client.isWaitingForElements();
  }

  /**
   * A node that has lost its leadership lets forwarded commands pass, so that they return to their
   * node and go to the new leader.
   */
  private boolean isPaused(DispatchedClient client, CommandSpec spec, Request request) {
    ClientPause.Mode mode = pause.mode();
    if (mode == ClientPause.Mode.NONE
        || client.commands(table) != table
        || client.hasBegunCommand()
        || client.heldWork().hasBegun(CompletableFuture.class) // Such as CLIENT PAUSE itself.
        || (client.isForwarded() && !leadership.present().isSelf())) {
      return false;
    }
    if (mode == ClientPause.Mode.ALL) {
      return true;
    }
    PausedWrites writes = new PausedWrites();
    if (spec.action() instanceof InTransaction action && action.step() == Step.EXEC) {
      for (QueuedCommand each : client.transaction().commands()) {
        writes.add(each.spec(), each.arguments());
        if (writes.isAny()) {
          break; // A held EXEC comes here at each tick.
        }
      }
    } else {
      writes.add(spec, request);
    }
    // A stream of scripts that are exempt could keep the log from ever draining.
    boolean delaysDrain = drain.isDraining() && writes.usesScripts();
    return writes.isAny()
        || delaysDrain
        || exemptions.fromPause(client, writes.scripts()) != Verdict.EXEMPT;
  }
}
