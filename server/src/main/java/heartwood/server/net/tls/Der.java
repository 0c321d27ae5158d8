package heartwood.server.net.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * A value in DER (X.690), as far as key files need it: a tag, a length and the content. A length
 * from 128 on is written as 0x80 plus a count, and then that many bytes. Damaged input throws
 * {@link IllegalArgumentException}. Immutable.
 */
record Der(int tag, byte[] content) {
  static final int INTEGER = 0x02;
  static final int OCTET_STRING = 0x04;
  static final int SEQUENCE = 0x30;

  static Der decode(byte[] bytes) {
    return new Der(SEQUENCE, bytes).part(0);
  }

  static Der sequence(Der... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    Arrays.stream(parts).map(Der::encode).forEach(content::writeBytes);
    return new Der(SEQUENCE, content.toByteArray());
  }

  byte[] encode() {
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    value.write(tag);
    if (content.length > 0xff) {
      value.write(0x82);
      value.write(content.length >> 8);
    } else if (content.length > 0x7f) {
      value.write(0x81);
    }
    value.write(content.length);
    value.writeBytes(content);
    return value.toByteArray();
  }

  /** The values in a sequence. */
  List<Der> parts() {
    List<Der> parts = new ArrayList<>();
    ByteBuffer rest = ByteBuffer.wrap(content);
    while (rest.hasRemaining()) {
      byte[] head = take(rest, 2);
      int length =
          head[1] >= 0 ? head[1] : new BigInteger(1, take(rest, head[1] & 0x7f)).intValue();
      parts.add(new Der(head[0] & 0xff, take(rest, length)));
    }
    return parts;
  }

  Der part(int position) {
    List<Der> parts = parts();
    if (position >= parts.size()) {
      throw new IllegalArgumentException("a DER sequence is too short");
    }
    return parts.get(position);
  }

  /** The content in hexadecimal digits, by which object identifiers are compared. */
  String hex() {
    return HexFormat.of().formatHex(content);
  }

  private static byte[] take(ByteBuffer rest, int count) {
    if (count < 0 || count > rest.remaining()) {
      throw new IllegalArgumentException("a DER value is truncated");
    }
    byte[] bytes = new byte[count];
    rest.get(bytes);
    return bytes;
  }
}
