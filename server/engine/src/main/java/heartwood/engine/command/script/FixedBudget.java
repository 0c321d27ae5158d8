package heartwood.engine.command.script;

import heartwood.engine.keyspace.Keyspace;
import heartwood.lua.runtime.Meter;

/**
 * The budget of a script below cluster version 3: a fixed limit on all bytes that it creates or
 * writes, whether or not they are still in use. Old logs must replay to the same results, so
 * nothing here may change. Confined to the thread of the script.
 */
final class FixedBudget implements ScriptBudget {
  private static final long MAX_BYTES = 256 << 20;
  private static final int STEPS_A_CALL = 50;
  private static final int BYTES_A_VALUE = 16;

  private final Meter meter = new Meter(FIXED_STEPS, MAX_BYTES);
  private final Keyspace keyspace;
  private long paidBytes;

  FixedBudget(Keyspace keyspace) {
    this.keyspace = keyspace;
    paidBytes = keyspace.writer().rows().writtenBytes();
  }

  @Override
  public Meter meter() {
    return meter;
  }

  @Override
  public void onSteps() {}

  @Override
  public void beforeCall(int argumentCount) {
    meter.steps(STEPS_A_CALL);
  }

  @Override
  public boolean admitsCallReply(long totalBytes) {
    return totalBytes <= MAX_BYTES - meter.bytesUsed();
  }

  @Override
  public void afterCall() {
    long bytes = keyspace.writer().rows().writtenBytes();
    meter.allocate(bytes - paidBytes);
    paidBytes = bytes;
  }

  @Override
  public void onReplyValue(boolean isTable) {
    meter.allocate(BYTES_A_VALUE);
  }

  @Override
  public void onReplyString(int length) {
    meter.string(length);
  }

  @Override
  public void onReplyError(int length) {}

  @Override
  public void close() {
    keyspace.participants().steps().onScript(meter.stepsUsed());
  }
}
