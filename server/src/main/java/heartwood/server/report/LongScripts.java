package heartwood.server.report;

import heartwood.engine.command.spec.CommandTrait;
import heartwood.server.report.LongScript.State;
import heartwood.server.report.NodeReport.Warning.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds and kills the long scripts of all nodes, and shows this node's trial in its status. It
 * never waits for the apply thread, which a script may block. Thread-safe.
 */
public final class LongScripts {
  /** Begins with Redis' text, which also serves functions. */
  public static final String KILLED =
      "ERR Script killed by user with SCRIPT KILL... nothing was written";

  public static final String WARNING = "ScriptOnTrial";
  private static final long WARNING_MILLIS = 1000;

  /** A younger script counts only in a trial. A kill must not hit an ordinary one. */
  private static final long LONG_MILLIS = 100;

  /** The other nodes. One that does not answer soon is left out. */
  @FunctionalInterface
  public interface Peers {
    /** Joins what {@link LongScripts#answer} returns on each of them. */
    CompletableFuture<List<LongScript>> ask(@Nullable String victim);
  }

  private final Incidents incidents;
  private final Map<RunningCommand, BooleanSupplier> killable = new ConcurrentHashMap<>();
  private volatile Supplier<@Nullable RunningCommand> logged = () -> null;
  private volatile Peers peers = victim -> CompletableFuture.completedFuture(List.of());
  private volatile StandingWarnings warnings = new StandingWarnings("");

  private volatile boolean expectsTrials;

  /** Guarded by this. */
  private @Nullable LongScript lastKilled;

  LongScripts(Incidents incidents) {
    this.incidents = incidents;
  }

  public void attachTo(Peers others) {
    peers = others;
  }

  public void warnIn(StandingWarnings standing) {
    warnings = standing;
  }

  void watch(Supplier<@Nullable RunningCommand> ofApplyThread) {
    logged = ofApplyThread;
  }

  /** Says whether writes wait for trials. A kill between two trials then waits for the next. */
  public void expectTrials(boolean areAny) {
    expectsTrials = areAny;
  }

  /** Returns the action that removes the command. */
  Runnable add(RunningCommand command, BooleanSupplier tryKill) {
    killable.put(command, tryKill);
    return () -> killable.remove(command);
  }

  /** The long scripts of all nodes, the oldest first. */
  public CompletableFuture<List<LongScript>> list() {
    return askAll(null);
  }

  /** The result is false if the script has ended meanwhile. */
  public CompletableFuture<Boolean> tryKill(LongScript script) {
    return askAll(script.id()).thenApply(killed -> !killed.isEmpty());
  }

  private CompletableFuture<List<LongScript>> askAll(@Nullable String victim) {
    List<LongScript> own = answer(victim);
    return peers
        .ask(victim)
        .thenApply(
            others ->
                Stream.concat(own.stream(), others.stream())
                    .sorted(Comparator.comparingLong(LongScript::ageMillis).reversed())
                    .toList());
  }

  /**
   * This node's long scripts.
   *
   * @param victim the id of a script to kill, or null. The answer then has only what was killed
   */
  public List<LongScript> answer(@Nullable String victim) {
    if (victim != null) {
      return kill(victim);
    }
    List<LongScript> found = new ArrayList<>();
    for (RunningCommand command : killable.keySet()) {
      if (isLong(command)) {
        found.add(describe(command, State.KILLABLE));
      }
    }
    RunningCommand blocking = logged.get();
    if (blocking != null && isLong(blocking)) {
      found.add(describe(blocking, blocking.isFinal ? State.UNKILLABLE : State.CAPPED));
    }
    if (expectsTrials) {
      found.add(new LongScript("", State.CAPPED, 0, -1, false, "", List.of()));
    }
    return found;
  }

  /**
   * Some cluster clients send one kill to all nodes. Each must succeed, or it would seek another
   * victim.
   */
  private synchronized List<LongScript> kill(String victim) {
    killable.forEach(
        (command, tryKill) -> {
          if (victim.equals(idOf(command)) && tryKill.getAsBoolean()) {
            killable.remove(command);
            lastKilled = describe(command, State.KILLABLE);
          }
        });
    return lastKilled != null && lastKilled.id().equals(victim) ? List.of(lastKilled) : List.of();
  }

  private static boolean isLong(RunningCommand command) {
    boolean runsLua = !command.code.equals(RunningCommand.NO_CODE) || loadsLibrary(command);
    return command.isTrial || (runsLua && command.ageMillis() >= LONG_MILLIS);
  }

  private static boolean loadsLibrary(RunningCommand run) {
    return run.command.has(CommandTrait.LOADS_LIBRARY);
  }

  private String idOf(RunningCommand command) {
    return incidents.node() + ":" + command.beginNanos;
  }

  private LongScript describe(RunningCommand run, State state) {
    String function = run.code.functionName();
    boolean isFunction =
        !function.isEmpty() || run.command.name().equals("fcall") || loadsLibrary(run);
    int user = run.caller == null ? -1 : run.caller.userNumber();
    return new LongScript(idOf(run), state, run.ageMillis(), user, isFunction, function, run.fcall);
  }

  /** Must be called once a second. */
  void tick() {
    for (RunningCommand run : killable.keySet()) {
      if (run.isTrial && run.ageMillis() >= WARNING_MILLIS) {
        warnings.refresh(
            WARNING,
            Severity.WARNING,
            "%s has been trying %s for %d s. Only long scripts wait for it."
                .formatted(incidents.node(), run.describe(), run.ageMillis() / 1000),
            "It has written nothing yet. To end it, send %s KILL to any node. Until then, defrag and erase cannot finish on this node."
                .formatted(describe(run, State.KILLABLE).isFunction() ? "FUNCTION" : "SCRIPT"));
        return;
      }
    }
    warnings.remove(WARNING);
  }
}
