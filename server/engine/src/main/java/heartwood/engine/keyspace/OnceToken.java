package heartwood.engine.keyspace;

import heartwood.resp.Bytes;
import heartwood.resp.RespVersion;

/**
 * The token of {@code ONCE <unix-ms>-<text> command}, with what is known about its request.
 * Immutable.
 *
 * @param timeMillis when the client made the token, by its own clock
 * @param text 1 to {@link #MAX_TEXT_BYTES} bytes
 * @param fingerprint a hash of the command and its database, by which a repeat is recognized
 * @param version the client's protocol. All nodes need it, because each of them stores the reply
 */
public record OnceToken(long timeMillis, Bytes text, long fingerprint, RespVersion version) {
  public static final int MAX_TEXT_BYTES = 64;

  public OnceToken {
    if (timeMillis < 0 || text.length() < 1 || text.length() > MAX_TEXT_BYTES) {
      throw new IllegalArgumentException(
          "token: time " + timeMillis + " and " + text.length() + " bytes (expected: 1..64)");
    }
  }
}
