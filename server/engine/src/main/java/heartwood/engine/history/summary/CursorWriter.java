package heartwood.engine.history.summary;

import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state of a summary as a cursor, for {@link CursorReader}. A number is a varint: seven
 * bits in each byte, the lowest first. A byte string follows its length plus one, and 0 stands for
 * null. The whole cursor is in Base64. It is not encrypted, so it must have only what the user may
 * read.
 */
public final class CursorWriter {
  /**
   * Raise this when the layout changes, because a node of another release may serve the next page.
   */
  static final int FORMAT = 1;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  public CursorWriter() {
    out.write(FORMAT);
  }

  public CursorWriter number(long number) {
    for (; (number & ~0x7fL) != 0; number >>>= 7) {
      out.write((int) number | 0x80);
    }
    out.write((int) number);
    return this;
  }

  CursorWriter flag(boolean flag) {
    return number(flag ? 1 : 0);
  }

  CursorWriter bytes(byte @Nullable [] bytes) {
    number(bytes == null ? 0 : bytes.length + 1);
    if (bytes != null) {
      out.writeBytes(bytes);
    }
    return this;
  }

  public CursorWriter text(String text) {
    return bytes(Part.bytes(text));
  }

  CursorWriter texts(Collection<String> texts) {
    return each(texts, this::text);
  }

  <T> CursorWriter each(Collection<T> items, Consumer<T> writer) {
    number(items.size());
    items.forEach(writer);
    return this;
  }

  public byte[] toBytes() {
    return Base64.getUrlEncoder().withoutPadding().encode(out.toByteArray());
  }
}
