package heartwood.server.dispatch.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.server.replication.CurrentState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The errors after which client libraries send a whole pipeline again. Stateless.
 *
 * <pre>
 *   go-redis   if the first reply has one of these words, except BUSY
 *   Redisson   if the first error of a batch has one
 *   redis-py   if any reply is LOADING
 *   ioredis    in a cluster, if all writes have the same CLUSTERDOWN or TRYAGAIN
 * </pre>
 *
 * <p>Lettuce and Jedis resend no pipeline after an error reply. No library retries UNCERTAIN.
 */
final class RetriedErrors {
  private static final List<String> WORDS =
      List.of("CLUSTERDOWN ", "LOADING ", "TRYAGAIN ", "MASTERDOWN ", "READONLY ", "BUSY ");

  private static final int FRAME_BYTES = "-\r\n".length();

  private RetriedErrors() {}

  /** The text of a reply that is such an error; null for any other reply. */
  static @Nullable String textOf(byte[] bytes, int start, int end) {
    if (end - start < FRAME_BYTES || bytes[start] != '-') {
      return null;
    }
    String text = new String(bytes, start + 1, end - start - FRAME_BYTES, ISO_8859_1);
    return WORDS.stream().anyMatch(text::startsWith) ? text : null;
  }

  /** Whether nodes refuse commands with this text. A script may use the words for other errors. */
  static boolean isOfNode(String text) {
    return text.endsWith("the command was not executed")
        || text.equals(CurrentState.LOADING)
        || text.equals(ErrorReplies.TOO_STALE);
  }

  /** An UNCERTAIN error with the same explanation, which no library retries. */
  static byte[] asUncertain(String text) {
    String cause = text.substring(text.indexOf(' ') + 1);
    return ("-" + ErrorReplies.PIPELINE_MAY_HAVE_RUN + cause + "\r\n").getBytes(ISO_8859_1);
  }
}
