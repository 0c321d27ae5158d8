package heartwood.engine.command;

import heartwood.engine.keyspace.RevisionMeter;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Charges the reply of a logged command to its budget. So a command whose reply would not fit into
 * memory is discarded, and never deletes more than a reply can hold. Confined to one command.
 *
 * <p>Unlike other sinks, this one throws, because every node has it. The charge must be the same on
 * all nodes, although only one of them sends the reply. So it ignores the wording of errors, and
 * the headers of non-empty aggregates, which differ between RESP2 and RESP3.
 */
record MeteredSink(ReplySink sink, RevisionMeter meter) implements ReplySink {
  /** The framing of a value, and its share of the headers around it. */
  private static final int FRAME_BYTES = 16;

  private static final int NUMBER_BYTES = 40;
  private static final int ERROR_BYTES = 256;

  @Override
  public void simpleString(String text) {
    meter.hold(FRAME_BYTES + (long) text.length());
    sink.simpleString(text);
  }

  @Override
  public void error(String message) {
    meter.hold(ERROR_BYTES);
    sink.error(message);
  }

  @Override
  public void integer(long value) {
    meter.hold(NUMBER_BYTES);
    sink.integer(value);
  }

  @Override
  public void bulk(byte[] value) {
    meter.hold(FRAME_BYTES + (long) value.length);
    sink.bulk(value);
  }

  @Override
  public void bulk(byte[] value, int offset, int length) {
    meter.hold(FRAME_BYTES + (long) length);
    sink.bulk(value, offset, length);
  }

  @Override
  public void bulk(ByteBuffer value) {
    meter.hold(FRAME_BYTES + (long) value.remaining());
    sink.bulk(value);
  }

  @Override
  public void bulk(String value) {
    meter.hold(FRAME_BYTES + (long) value.length());
    sink.bulk(value);
  }

  @Override
  public void nullBulk() {
    meter.hold(FRAME_BYTES);
    sink.nullBulk();
  }

  @Override
  public void nullArray() {
    meter.hold(FRAME_BYTES);
    sink.nullArray();
  }

  @Override
  public void array(int count) {
    holdIfEmpty(count);
    sink.array(count);
  }

  @Override
  public void map(int pairCount) {
    holdIfEmpty(pairCount);
    sink.map(pairCount);
  }

  @Override
  public void set(int count) {
    holdIfEmpty(count);
    sink.set(count);
  }

  @Override
  public void push(int count) {
    holdIfEmpty(count);
    sink.push(count);
  }

  @Override
  public void doubleValue(double value) {
    meter.hold(NUMBER_BYTES);
    sink.doubleValue(value);
  }

  @Override
  public void doubleValue(double value, String digits) {
    meter.hold(NUMBER_BYTES);
    sink.doubleValue(value, digits);
  }

  @Override
  public void bool(boolean value) {
    meter.hold(FRAME_BYTES);
    sink.bool(value);
  }

  @Override
  public void bigNumber(String digits) {
    meter.hold(FRAME_BYTES + (long) digits.length());
    sink.bigNumber(digits);
  }

  @Override
  public void verbatim(String format, String text) {
    meter.hold(FRAME_BYTES + (long) text.length());
    sink.verbatim(format, text);
  }

  @Override
  public void ok() {
    meter.hold(FRAME_BYTES);
    sink.ok();
  }

  private void holdIfEmpty(int count) {
    if (count == 0) {
      meter.hold(FRAME_BYTES);
    }
  }

  @Override
  public RespVersion version() {
    return sink.version();
  }

  @Override
  public long mark() {
    return sink.mark();
  }

  @Override
  public @Nullable String errorAt(long mark) {
    return sink.errorAt(mark);
  }

  @Override
  public void rollback(long mark) {
    sink.rollback(mark);
  }
}
