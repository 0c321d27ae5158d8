package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.acl.UserWrites;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.ScriptLookup;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds what CLIENT PAUSE WRITE holds among the commands of one request. Confined to an event loop.
 */
final class PausedWrites {

  /** A held client keeps its scripts in memory, so more than this many count as a write. */
  private static final int MAX_SCRIPTS = 100;

  private final Set<ScriptLookup.Call> scripts = new LinkedHashSet<>();
  private boolean isAny;
  private boolean hasExemptWrite;

  /** Adds a command, or the commands inside one that a follower has forwarded. */
  void add(CommandSpec spec, Request request) {
    hasExemptWrite |= spec.has(CommandTrait.NOT_PAUSED);
    if (isAny || !mayWrite(spec)) {
      return;
    }
    CarriedCommands carried = spec.carried();
    if (carried != null && (spec.isOnlyCarrier() || spec.name().equals("exec"))) {
      carried.forEach(Arguments.from(request), (inner, args, database) -> add(inner, args));
    } else if (spec.has(CommandTrait.RUNS_SCRIPT)) {
      scripts.add(ScriptLookup.Call.of(spec, request));
      isAny = scripts.size() > MAX_SCRIPTS;
    } else {
      isAny = true;
    }
  }

  /**
   * Whether the pause may apply to a command. Some logged commands are exempt: a follower's fence
   * changes no data, and clients do not see a change of users or settings as a write.
   */
  static boolean mayWrite(CommandSpec spec) {
    if (UserWrites.is(spec)
        || BlockedRetry.is(spec)
        || spec.has(CommandTrait.NOT_PAUSED)
        || spec.name().equals("config|set")) {
      return false;
    }
    return spec.isWrite() || spec.publishes();
  }

  /** Whether the request is held whatever the flags of its scripts are. */
  boolean isAny() {
    return isAny;
  }

  /** Whether the request loads, flushes or runs scripts. Even if it is exempt, it is logged. */
  boolean usesScripts() {
    return hasExemptWrite || !scripts.isEmpty();
  }

  /** The scripts, which are held unless their flags forbid writes. */
  List<ScriptLookup.Call> scripts() {
    return List.copyOf(scripts);
  }
}
