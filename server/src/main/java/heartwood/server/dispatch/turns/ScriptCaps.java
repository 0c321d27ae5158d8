package heartwood.server.dispatch.turns;

import heartwood.server.command.Arguments;
import heartwood.server.command.CarriedCommands;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.spec.CommandTrait;
import heartwood.server.command.transaction.TransactionRequest;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.StepBudget;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the cap with which a write is first logged, and remembers the scripts that have passed
 * theirs. Confined to the raft loop.
 */
final class ScriptCaps {
  /** About 17 million steps by default. Calls of commands take up to half a second for them. */
  private static final int FIRST_CAP = StepBudget.BUDGET_CAP;

  /** About a million steps by default. */
  private static final int SUSPECT_CAP = 1;

  // A transaction's cap doubles at so many scripts, and again at twice as many.
  private static final int MANY_SCRIPTS = 1000;
  private static final int MAX_DOUBLINGS = 2;

  private static final int MAX_SUSPECTS = 4096;

  /** One user's script, or the scripts of its transaction, after a run was discarded. */
  static final class Suspect {
    /** Whether its last trial has failed, or was killed. */
    boolean hasFailed;

    /** The number of its last trial, or 0. */
    long lastTurn;

    /** Whether a trial has succeeded since the discard. */
    boolean isCleared;
  }

  private record Kind(int user, long scripts) {}

  /** The least recently used first. */
  private final Map<Kind, Suspect> suspects = new LinkedHashMap<>(16, 0.75f, true);

  /** Sets the caps of the writes that have had no trial. */
  void assign(CommandBatch batch, boolean isOn) {
    for (int i = 0; i < batch.count(); i++) {
      if (batch.isWrite(i) && !batch.isTried(i) && mayRunLua(batch.spec(i))) {
        batch.cap(i, isOn ? capOf(batch, i) : StepBudget.UNCAPPED);
      }
    }
  }

  private int capOf(CommandBatch batch, int operation) {
    Scripts scripts = new Scripts(batch, operation, !suspects.isEmpty());
    // Other clients write during a trial, so a transaction with WATCH might never succeed.
    if (scripts.count == 0 || scripts.hasWatched) {
      return StepBudget.UNCAPPED;
    }
    Suspect suspect = suspects.get(scripts.kind());
    return (suspect == null || suspect.isCleared ? FIRST_CAP : SUSPECT_CAP)
        + Math.min(MAX_DOUBLINGS, scripts.count / MANY_SCRIPTS);
  }

  /** From now on, calls of this write's scripts get the low cap. */
  Suspect suspect(CommandBatch batch, int operation) {
    Suspect suspect =
        suspects.computeIfAbsent(new Scripts(batch, operation, true).kind(), kind -> new Suspect());
    suspect.isCleared = false;
    if (suspects.size() > MAX_SUSPECTS) {
      suspects.remove(suspects.keySet().iterator().next());
    }
    return suspect;
  }

  /** Without suspects, no script needs a checksum. No write may be waiting for a trial. */
  void forgetCleared() {
    suspects.values().removeIf(each -> each.isCleared);
  }

  private static boolean mayRunLua(CommandSpec spec) {
    return !spec.isQuick() && (spec.carried() != null || runsLua(spec));
  }

  private static boolean runsLua(CommandSpec spec) {
    return spec.has(CommandTrait.RUNS_SCRIPT) || spec.has(CommandTrait.LOADS_LIBRARY);
  }

  /** The scripts of one write. */
  private static final class Scripts implements CarriedCommands.Visitor {
    private final int user;

    /** Null if the kind is not needed. */
    private final @Nullable Set<Long> checksums;

    private long sum;
    int count;
    boolean hasWatched;

    Scripts(CommandBatch batch, int operation, boolean needsKind) {
      user = batch.user(operation);
      checksums = needsKind ? new HashSet<>() : null;
      command(batch.spec(operation), batch.arguments(operation), 0);
    }

    /** It depends neither on the order of the scripts, nor on how often they are called. */
    Kind kind() {
      return new Kind(user, sum);
    }

    @Override
    public void command(CommandSpec spec, Arguments args, int database) {
      CarriedCommands carried = spec.carried();
      if (carried != null) {
        hasWatched |= spec.name().equals("exec") && TransactionRequest.hasWatched(args);
        carried.forEach(args, this);
      } else if (runsLua(spec)) {
        count++;
        if (checksums != null) {
          int code = spec.has(CommandTrait.RUNS_SCRIPT) ? 1 : args.count() - 1;
          CRC32C checksum = new CRC32C();
          checksum.update(args.array(), args.offset(code), args.length(code));
          sum += checksums.add(checksum.getValue()) ? checksum.getValue() : 0;
        }
      }
    }
  }
}
