package heartwood.testsupport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Makes the texts and bytes that tests send and compare. Stateless. */
public final class Texts {
  private Texts() {}

  /** One byte for each char. */
  public static byte[] latin1(String text) {
    return text.getBytes(ISO_8859_1);
  }

  public static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }

  /** Copies the remaining bytes. The buffer keeps its position. */
  public static byte[] remaining(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }

  /** Joins the parts for the numbers from 0 to {@code count - 1}. */
  public static String joined(int count, String separator, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(separator));
  }

  /** A command in RESP. Each char must be one byte. */
  public static String request(String... words) {
    return "*"
        + words.length
        + "\r\n"
        + joined(words.length, "", i -> "$" + words[i].length() + "\r\n" + words[i] + "\r\n");
  }

  /** The number in the next word of a reply, such as {@code *2}. */
  public static int lengthOf(Iterator<String> words) {
    return Integer.parseInt(words.next().substring(1));
  }

  /** The next bulk string, which must have no space. */
  public static String bulkOf(Iterator<String> words) {
    words.next();
    return words.hasNext() ? words.next() : ""; // An empty last word was stripped from the reply.
  }
}
