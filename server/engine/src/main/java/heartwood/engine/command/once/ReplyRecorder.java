package heartwood.engine.command.once;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.DoubleText;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes a reply on, and records it as a {@link StoredReply}. Confined to one command. */
final class ReplyRecorder implements ReplySink {
  /** A longer reply is not recorded. */
  static final int MAX_BYTES = 64 << 10;

  private record Mark(long ofSink, int length, @Nullable String error) {}

  private final ReplySink sink;
  private final RespVersion version;
  private final List<Mark> marks = new ArrayList<>();
  private ByteBuffer calls = ByteBuffer.allocate(32);
  private boolean isTooLong;

  /** The whole reply, if that is an error. */
  private @Nullable String error;

  /**
   * @param version the client's protocol, which the sink of a follower does not know
   */
  ReplyRecorder(ReplySink sink, RespVersion version) {
    this.sink = sink;
    this.version = version;
    calls.put(StoredReply.protocolOf(version));
  }

  /** Returns null if the reply is too long. */
  byte @Nullable [] recorded() {
    return isTooLong ? null : Arrays.copyOf(calls.array(), calls.position());
  }

  /** Whether the whole reply is an error that begins with this word. */
  boolean isError(String word) {
    return error != null && error.startsWith(word + " ");
  }

  @Override
  public RespVersion version() {
    return version;
  }

  @Override
  public void ok() {
    begin('o', 0);
    sink.ok();
  }

  @Override
  public void nullBulk() {
    begin('n', 0);
    sink.nullBulk();
  }

  @Override
  public void nullArray() {
    begin('N', 0);
    sink.nullArray();
  }

  @Override
  public void bool(boolean value) {
    begin(value ? 't' : 'f', 0);
    sink.bool(value);
  }

  @Override
  public void integer(long value) {
    addNumber(':', value);
    sink.integer(value);
  }

  @Override
  public void array(int count) {
    addNumber('*', count);
    sink.array(count);
  }

  @Override
  public void map(int pairCount) {
    addNumber('%', pairCount);
    sink.map(pairCount);
  }

  @Override
  public void set(int count) {
    addNumber('~', count);
    sink.set(count);
  }

  @Override
  public void push(int count) {
    addNumber('>', count);
    sink.push(count);
  }

  @Override
  public void simpleString(String text) {
    addText('+', text);
    sink.simpleString(text);
  }

  @Override
  public void error(String message) {
    if (calls.position() == 1 && !isTooLong) {
      error = message;
    }
    addText('-', message);
    sink.error(message);
  }

  @Override
  public void bulk(byte[] value) {
    bulk(value, 0, value.length);
  }

  @Override
  public void bulk(byte[] value, int offset, int length) {
    addBytes('$', ByteBuffer.wrap(value, offset, length));
    sink.bulk(value, offset, length);
  }

  @Override
  public void bulk(ByteBuffer value) {
    addBytes('$', value.duplicate());
    sink.bulk(value);
  }

  @Override
  public void bulk(String value) {
    addText('$', value);
    sink.bulk(value);
  }

  @Override
  public void bigNumber(String digits) {
    addText('(', digits);
    sink.bigNumber(digits);
  }

  @Override
  public void verbatim(String format, String text) {
    addText('=', format + text);
    sink.verbatim(format, text);
  }

  @Override
  public void doubleValue(double value) {
    doubleValue(value, DoubleText.of(value));
  }

  @Override
  public void doubleValue(double value, String digits) {
    byte[] bytes = digits.getBytes(UTF_8);
    if (begin(',', (long) Double.BYTES + Integer.BYTES + bytes.length)) {
      calls.putDouble(value).putInt(bytes.length).put(bytes);
    }
    sink.doubleValue(value, digits);
  }

  /**
   * A negative mark is a position in {@link #marks}. Once the reply is too long, the sink's own
   * marks serve, so that the list stays short.
   */
  @Override
  public long mark() {
    if (isTooLong) {
      return sink.mark();
    }
    marks.add(new Mark(sink.mark(), calls.position(), error));
    return -marks.size();
  }

  @Override
  public void rollback(long mark) {
    sink.rollback(markOfSink(mark));
    if (mark < 0) {
      Mark then = marks.get((int) ~mark);
      calls.position(then.length());
      error = then.error();
      isTooLong = false;
    }
  }

  @Override
  public @Nullable String errorAt(long mark) {
    return sink.errorAt(markOfSink(mark));
  }

  private long markOfSink(long mark) {
    return mark < 0 ? marks.get((int) ~mark).ofSink() : mark;
  }

  private void addNumber(char kind, long number) {
    if (begin(kind, Long.BYTES)) {
      calls.putLong(number);
    }
  }

  private void addText(char kind, String text) {
    if (text.length() > MAX_BYTES) {
      isTooLong = true;
    } else {
      addBytes(kind, ByteBuffer.wrap(text.getBytes(UTF_8)));
    }
  }

  private void addBytes(char kind, ByteBuffer bytes) {
    if (begin(kind, (long) Integer.BYTES + bytes.remaining())) {
      calls.putInt(bytes.remaining()).put(bytes);
    }
  }

  /** Begins a call, and makes room for its operands. Returns false if the reply is too long. */
  private boolean begin(char kind, long operandBytes) {
    long wanted = calls.position() + 1 + operandBytes;
    isTooLong |= wanted > MAX_BYTES;
    if (isTooLong) {
      return false;
    }
    if (wanted > calls.capacity()) {
      calls = ByteBuffer.allocate((int) Math.min(MAX_BYTES, 2 * wanted)).put(calls.flip());
    }
    calls.put((byte) kind);
    return true;
  }
}
