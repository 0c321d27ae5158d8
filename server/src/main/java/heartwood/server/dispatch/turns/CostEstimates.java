package heartwood.server.dispatch.turns;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.StepBudget;
import java.util.zip.CRC32C;

/**
 * Estimates the steps of a command from the last ones of its kind. A kind is a user and a command,
 * with its script or function, or with the commands of its transaction. Confined to the raft loop.
 *
 * <p>An estimate rises at once, and halves with each cheap run. The table has a fixed size, and a
 * kind replaces any other in its slot.
 */
final class CostEstimates {
  private static final int SLOT_BITS = 12;
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private final StepBudget budget;
  private final long[] kinds = new long[1 << SLOT_BITS];
  private final int[] steps = new int[1 << SLOT_BITS];
  private final Arguments arguments = new Arguments();
  private final CRC32C checksum = new CRC32C();
  private final CarriedCommands.Visitor addCarried = (spec, args, database) -> add(spec, args);

  // What classify() has found.
  private long kind;
  private boolean hasScript;

  CostEstimates(StepBudget budget) {
    this.budget = budget;
  }

  /** The estimated steps of an operation. */
  long of(CommandBatch batch, int operation) {
    if (!batch.isWrite(operation) || batch.spec(operation).isQuick()) {
      return budget.quickSteps();
    }
    int slot = classify(batch, operation);
    if (kinds[slot] == kind) {
      return Math.max(budget.quickSteps(), steps[slot]);
    }
    return hasScript ? budget.newScriptSteps() : budget.quickSteps();
  }

  boolean runsScript(CommandBatch batch, int operation) {
    if (!batch.isWrite(operation)) {
      return false;
    }
    classify(batch, operation);
    return hasScript;
  }

  /** Learns from an executed write. */
  void learn(CommandBatch batch, int operation) {
    int slot = classify(batch, operation);
    steps[slot] = Math.max(batch.steps(operation), kinds[slot] == kind ? steps[slot] / 2 : 0);
    kinds[slot] = kind;
  }

  /** Finds the kind of a write, and returns its slot. */
  private int classify(CommandBatch batch, int operation) {
    kind = 1;
    hasScript = false;
    mix(batch.user(operation));
    add(batch.spec(operation), batch.arguments(operation, arguments));
    arguments.clear();
    return (int) (kind >>> (Long.SIZE - SLOT_BITS));
  }

  private void add(CommandSpec spec, Arguments args) {
    if (spec.isQuick()) {
      return;
    }
    mix(spec.id());
    CarriedCommands carried = spec.carried();
    if (carried != null) {
      carried.forEach(args, addCarried);
    } else if (spec.has(CommandTrait.RUNS_SCRIPT)) {
      hasScript = true;
      checksum.reset();
      checksum.update(args.array(), args.offset(1), args.length(1));
      mix(checksum.getValue());
    }
  }

  private void mix(long value) {
    kind = (kind + value) * GOLDEN_RATIO;
  }
}
