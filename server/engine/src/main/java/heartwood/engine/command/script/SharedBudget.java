package heartwood.engine.command.script;

import heartwood.engine.command.DiscardException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.version.Feature;
import heartwood.lua.runtime.BudgetExceededException;
import heartwood.lua.runtime.Meter;

/**
 * The budget of a script from cluster version 3 on: the script's reachable values share the command
 * budget with the rows and the reply. Confined to the thread of the script.
 *
 * <p>Two meters watch one sum. While Lua code runs, only the script's part grows, and its {@link
 * Meter} checks the limit. While a command runs or the reply is written, the {@link RevisionMeter}
 * checks it. Either one drops the script's garbage from the count before it gives up.
 */
final class SharedBudget implements ScriptBudget, RevisionMeter.ScriptMemory {
  /** Garbage does not end a loop of commands, so their steps must reflect their time. */
  private static final int STEPS_A_CALL = 100;

  private static final int STEPS_AN_ARGUMENT = 10;
  private static final int WRITTEN_BYTES_A_STEP = 4;
  private static final int STEPS_A_WRITE = 40;

  /** The sink does not charge for the header of an array, and a script can nest many. */
  private static final int BYTES_A_VALUE = 16;

  /** Two reads can run beside the apply thread. Together they get one budget. */
  private static final int READS_A_BUDGET = 2;

  /** By default, this leaves Lua's own steps the limit that all steps had before the setting. */
  private static final int OWN_STEPS_DIVISOR = 2;

  private final Keyspace keyspace;
  private final RevisionMeter revision;
  private final Meter meter;
  private long paidBytes;
  private long paidWrites;

  /** What the revision's meter holds for the reply of the running command. */
  private long replyBytes;

  SharedBudget(Keyspace keyspace) {
    this.keyspace = keyspace;
    revision = keyspace.meter();
    long limitBytes = revision.limitBytes() / (keyspace.isWriting() ? 1 : READS_A_BUDGET);
    if (keyspace.has(Feature.SCRIPT_STEP_SETTING)) {
      long maxSteps = SharedLimit.SCRIPT_STEPS.read(keyspace.present().history().latest());
      meter = Meter.ofHeldBytes(maxSteps, limitBytes);
      meter.limitOwnSteps(maxSteps / OWN_STEPS_DIVISOR);
      meter.lowerCharges();
    } else {
      meter = Meter.ofHeldBytes(FIXED_STEPS, limitBytes);
    }
    paidBytes = keyspace.writer().rows().writtenBytes();
    paidWrites = keyspace.writer().rows().writeCount();
    meter.setHostBytes(revision.heldBytes());
    revision.setScript(this);
  }

  @Override
  public Meter meter() {
    return meter;
  }

  @Override
  public void onSteps() {
    revision.requireAffordable();
  }

  @Override
  public void beforeCall(int argumentCount) {
    meter.hostSteps(STEPS_A_CALL + (long) STEPS_AN_ARGUMENT * argumentCount);
  }

  /** Never refuses: a reply that does not fit discards the revision. */
  @Override
  public boolean admitsCallReply(long totalBytes) {
    if (totalBytes > replyBytes) {
      revision.hold(totalBytes - replyBytes);
      replyBytes = totalBytes;
    }
    return true;
  }

  @Override
  public void afterCall() {
    long bytes = keyspace.writer().rows().writtenBytes();
    meter.hostSteps((bytes - paidBytes) / WRITTEN_BYTES_A_STEP);
    meter.compute(STEPS_A_WRITE * (keyspace.writer().rows().writeCount() - paidWrites));
    paidWrites = keyspace.writer().rows().writeCount();
    paidBytes = bytes;
    meter.scan(replyBytes);
    revision.release(replyBytes);
    replyBytes = 0;
    meter.setHostBytes(revision.heldBytes() - meter.bytesUsed());
  }

  @Override
  public void onReplyValue(boolean isTable) {
    if (isTable || !keyspace.isWriting()) {
      meter.hold(BYTES_A_VALUE);
    }
  }

  @Override
  public void onReplyString(int length) {
    meter.scan(length);
    if (!keyspace.isWriting()) {
      meter.hold(length); // Only the sink of a write charges for the reply.
    }
  }

  /** The sink charges for an error without its text, which a script can make long. */
  @Override
  public void onReplyError(int length) {
    revision.hold(length);
  }

  @Override
  public long estimatedBytes() {
    return meter.bytesUsed();
  }

  @Override
  public long dropGarbage() {
    return meter.measure();
  }

  @Override
  public long garbageBytes() {
    return meter.garbageBytes();
  }

  @Override
  public RuntimeException failure(BudgetExceededException cause) {
    if (keyspace.has(Feature.SCRIPT_STEP_SETTING) && !meter.hasStepsLeft()) {
      String share = meter.hasOwnStepsLeft() ? "" : "Lua itself may use half of ";
      return new DiscardException(ScriptBudget.errorOf(cause) + " (" + share + "script-max-steps)");
    }
    boolean isEntryFull = keyspace.isWriting() && revision.limitBytes() < revision.budgetBytes();
    return isEntryFull && meter.hasStepsLeft()
        ? revision.failure(revision.budgetBytes())
        : ScriptBudget.super.failure(cause);
  }

  @Override
  public void close() {
    revision.setScript(null);
    keyspace.participants().steps().onScript(meter.stepsUsed() + meter.waivedSteps());
  }
}
