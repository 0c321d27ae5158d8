package heartwood.engine.types.json.value;

import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A growing array of bytes, whose memory is metered. Confined to one thread. */
final class Bytes {
  /** A smaller array is not worth metering. */
  private static final int FREE_BYTES = 16 << 10;

  byte[] array;
  int length;

  private final JsonMeter meter;
  private long collectedBytes;

  Bytes(JsonMeter meter, int capacity) {
    this.meter = meter;
    collect(capacity);
    this.array = new byte[capacity];
  }

  Bytes add(byte value) {
    reserve(1);
    array[length++] = value;
    return this;
  }

  Bytes add(byte[] source) {
    return add(source, 0, source.length);
  }

  Bytes add(byte[] source, int from, int to) {
    reserve(to - from);
    System.arraycopy(source, from, array, length, to - from);
    length += to - from;
    return this;
  }

  Bytes addVarint(long value) {
    Varint.put(next(Varint.length(value)), value);
    return this;
  }

  /** Adds bytes after their length. */
  Bytes addCounted(byte[] source, int from, int to) {
    return addVarint(to - from).add(source, from, to);
  }

  /** Adds so many bytes, and returns a buffer with which the caller fills them. */
  ByteBuffer next(int count) {
    reserve(count);
    length += count;
    return ByteBuffer.wrap(array, length - count, count);
  }

  /** Ends the metering. The caller does not keep the result for long, or meters it. */
  byte[] finish() {
    byte[] exact = array;
    if (length < array.length) {
      meter.requireFree(length);
      exact = Arrays.copyOf(array, length);
    }
    collect(0);
    return exact;
  }

  /** The array, which stays metered, however small it is. */
  byte[] keep() {
    meter.collect(array.length - collectedBytes);
    return array;
  }

  /** Like {@link #finish}, without a copy. */
  Run finishAsRun() {
    collect(0);
    return new Run(array, 0, length);
  }

  private void reserve(int count) {
    if (count > array.length - length) {
      long capacity = Math.max((long) length + count, array.length + array.length / 2L);
      collect(capacity + array.length);
      array = Arrays.copyOf(array, Math.toIntExact(capacity));
      collect(capacity);
    }
  }

  private void collect(long bytes) {
    long counted = bytes > FREE_BYTES ? bytes : 0;
    if (counted != collectedBytes) {
      meter.collect(counted - collectedBytes);
      collectedBytes = counted;
    }
  }
}
