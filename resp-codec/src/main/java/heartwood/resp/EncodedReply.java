package heartwood.resp;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A view of one complete reply. It decodes only what it is asked for, and copies no value. */
public final class EncodedReply {
  private final byte[] bytes;
  private final int begin;
  private final int end;

  /** A view of the bytes from {@code begin} up to {@code end}, which must not change. */
  public EncodedReply(byte[] bytes, int begin, int end) {
    this.bytes = bytes;
    this.begin = begin;
    this.end = end;
  }

  /** The message of a simple error; null for any other reply. */
  public @Nullable String error() {
    return begin < end && bytes[begin] == '-' ? line() : null;
  }

  /** The value of an integer reply. */
  public long integer() {
    return Long.parseLong(line());
  }

  /** The length in bytes. */
  public int length() {
    return end - begin;
  }

  /** Whether the reply is an array, and not the null array. */
  public boolean isArray() {
    return bytes[begin] == '*' && bytes[begin + 1] != '-';
  }

  /** Whether the reply is a value, and neither null, an error nor empty. */
  public boolean isValue() {
    return begin < end && bytes[begin] != '-' && bytes[begin] != '_' && !isNullOfResp2();
  }

  private boolean isNullOfResp2() {
    return (bytes[begin] == '*' || bytes[begin] == '$') && bytes[begin + 1] == '-';
  }

  /** The elements of an {@link #isArray array}. */
  public List<EncodedReply> elements() {
    List<EncodedReply> elements = new ArrayList<>();
    int at = lineEnd() + 2;
    while (at < end) {
      int next = EncodedReplies.endOf(bytes, at);
      elements.add(new EncodedReply(bytes, at, next));
      at = next;
    }
    return elements;
  }

  /** Appends the reply's bytes to a stream. */
  public void writeTo(ByteArrayOutputStream out) {
    out.write(bytes, begin, end - begin);
  }

  private String line() {
    return new String(bytes, begin + 1, lineEnd() - begin - 1, StandardCharsets.UTF_8);
  }

  private int lineEnd() {
    int at = begin;
    while (at < end && bytes[at] != '\r') {
      at++;
    }
    return at;
  }
}
