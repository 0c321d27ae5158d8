package heartwood.engine.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.KeyTypes;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes the progress of a job, or a patch, big endian. Confined to one thread. */
public final class StateWriter {
  private ByteBuffer bytes = ByteBuffer.allocate(256);

  public StateWriter number(long number) {
    reserve(Long.BYTES).putLong(number);
    return this;
  }

  /** Writes a {@link Varint}. */
  public StateWriter varint(long number) {
    Varint.put(reserve(Varint.MAX_BYTES), number);
    return this;
  }

  /** Writes a flag, and then the {@link #bytes} of the UTF-8 unless the text is null. */
  public StateWriter text(@Nullable String text) {
    flag(text != null);
    return text == null ? this : bytes(text.getBytes(UTF_8));
  }

  /** Writes their number as a varint, and then each element. */
  public <T> StateWriter list(Collection<T> elements, Consumer<T> writeOne) {
    varint(elements.size());
    elements.forEach(writeOne);
    return this;
  }

  /** Writes a type's code plus one, or 0 for none. */
  public StateWriter type(@Nullable KeyType type) {
    return varint(type == null ? 0 : type.code() + 1L);
  }

  public StateWriter flag(boolean flag) {
    return flags(flag ? 1 : 0);
  }

  /** Writes one byte. */
  public StateWriter flags(int bits) {
    reserve(1).put((byte) bits);
    return this;
  }

  public StateWriter count(int count) {
    reserve(Integer.BYTES).putInt(count);
    return this;
  }

  /** Writes the length in 4 bytes, and then the bytes. */
  public StateWriter bytes(byte[] more) {
    reserve(Integer.BYTES + more.length).putInt(more.length).put(more);
    return this;
  }

  /** Writes their number in 4 bytes, and then the {@link #bytes} of each. */
  public StateWriter patterns(List<GlobPattern> patterns) {
    count(patterns.size());
    patterns.forEach(each -> bytes(each.bytes()));
    return this;
  }

  /** Writes bytes without their length. */
  public StateWriter rest(ByteBuffer more) {
    reserve(more.remaining()).put(more);
    return this;
  }

  public ByteBuffer toBuffer() {
    return bytes.duplicate().flip();
  }

  public byte[] toBytes() {
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  public int length() {
    return bytes.position();
  }

  public static @Nullable String textIn(ByteBuffer source) {
    return flagIn(source) ? new String(bytesIn(source), UTF_8) : null;
  }

  public static <T> List<T> listIn(ByteBuffer source, Supplier<T> readOne) {
    return Stream.generate(readOne).limit(Varint.get(source)).toList();
  }

  public static @Nullable KeyType typeIn(ByteBuffer source, KeyTypes types) {
    long code = Varint.get(source) - 1;
    return types.all().stream().filter(type -> type.code() == code).findFirst().orElse(null);
  }

  public static boolean flagIn(ByteBuffer source) {
    return source.get() == 1;
  }

  public static byte[] bytesIn(ByteBuffer source) {
    byte[] read = new byte[source.getInt()];
    source.get(read);
    return read;
  }

  public static List<GlobPattern> patternsIn(ByteBuffer source) {
    return Stream.generate(() -> new GlobPattern(bytesIn(source))).limit(source.getInt()).toList();
  }

  private ByteBuffer reserve(int count) {
    if (bytes.remaining() < count) {
      bytes = ByteBuffer.allocate(2 * bytes.position() + count).put(bytes.flip());
    }
    return bytes;
  }
}
