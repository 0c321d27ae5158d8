package heartwood.engine.history.summary;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the cursor of TIMELINE SUMMARY that {@link CursorWriter} has written. A cursor comes from a
 * client, so every value is checked.
 */
public final class CursorReader {
  /** The cursor does not come from an earlier page of this request. */
  public static final class InvalidException extends RuntimeException {
    private static final long serialVersionUID = 1;

    InvalidException() {
      super(null, null, false, false);
    }
  }

  private final ByteBuffer in;

  public CursorReader(byte[] cursor) {
    try {
      in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(cursor));
    } catch (IllegalArgumentException e) {
      throw new InvalidException();
    }
    require(number() == CursorWriter.FORMAT);
  }

  public static void require(boolean isValid) {
    if (!isValid) {
      throw new InvalidException();
    }
  }

  public long number() {
    long number = 0;
    for (int shift = 0; ; shift += 7) {
      require(in.hasRemaining() && shift < Long.SIZE);
      byte next = in.get();
      number |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return number;
      }
    }
  }

  /** Reads a number, which must be from 0 to {@code max}. */
  int upTo(int max) {
    long number = number();
    require(number >= 0 && number <= max);
    return (int) number;
  }

  boolean flag() {
    return number() != 0;
  }

  byte @Nullable [] bytesOrNull() {
    int length = upTo(in.remaining()) - 1;
    require(length <= in.remaining());
    if (length < 0) {
      return null;
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  byte[] bytes() {
    byte[] bytes = bytesOrNull();
    if (bytes == null) {
      throw new InvalidException();
    }
    return bytes;
  }

  String text() {
    return Part.text(bytes());
  }

  List<String> texts(int maxCount) {
    List<String> texts = new ArrayList<>();
    repeat(maxCount, () -> texts.add(text()));
    return texts;
  }

  public <T extends Enum<T>> T choice(Class<T> choices) {
    try {
      return Enum.valueOf(choices, text());
    } catch (IllegalArgumentException e) {
      throw new InvalidException();
    }
  }

  /** Reads a count, and then calls {@code reader} that many times. */
  void repeat(int maxCount, Runnable reader) {
    for (int left = upTo(maxCount); left > 0; left--) {
      reader.run();
    }
  }
}
