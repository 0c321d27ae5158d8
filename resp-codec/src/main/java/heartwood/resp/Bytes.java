package heartwood.resp;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A byte string of any content, equal to another when their bytes are equal. Immutable. */
public final class Bytes {
  private final byte[] content;

  private Bytes(byte[] content) {
    this.content = content;
  }

  public static Bytes utf8(String text) {
    return new Bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Uses the array without copying it. The caller must not change it afterwards. */
  public static Bytes wrap(byte[] content) {
    return new Bytes(content);
  }

  public int length() {
    return content.length;
  }

  public byte[] toArray() {
    return content.clone();
  }

  /** The bytes decoded as UTF-8. Invalid bytes become U+FFFD. */
  public String utf8() {
    return new String(content, StandardCharsets.UTF_8);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes bytes && Arrays.equals(content, bytes.content);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(content);
  }

  /** The bytes between quotes, as redis-cli shows them: {@code "a\x00b\n"}. */
  @Override
  public String toString() {
    return '"' + ByteText.QUOTED.of(content) + '"';
  }
}
