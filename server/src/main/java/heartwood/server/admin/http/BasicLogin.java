package heartwood.server.admin.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.Login;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The user and password of HTTP Basic authentication (RFC 7617). Immutable. */
record BasicLogin(String user, byte[] password) {
  /** Null if the request has no such header, or a malformed one. */
  static @Nullable BasicLogin of(HttpHeaders headers) {
    String[] words = headers.get(HttpHeaderNames.AUTHORIZATION, "").split(" ", 2);
    if (words.length < 2 || !isIn(headers)) {
      return null;
    }
    try {
      String text = new String(Base64.getDecoder().decode(words[1].trim()), ISO_8859_1);
      int colon = text.indexOf(':');
      return new BasicLogin(
          colon > 0
              ? new String(text.substring(0, colon).getBytes(ISO_8859_1), UTF_8)
              : Login.DEFAULT_NAME,
          text.substring(colon + 1).getBytes(ISO_8859_1));
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Whether a request has such a header, even a malformed one. */
  static boolean isIn(HttpHeaders headers) {
    return headers
        .get(HttpHeaderNames.AUTHORIZATION, "")
        .split(" ", 2)[0]
        .equalsIgnoreCase("Basic");
  }
}
