package heartwood.tests.tls;

import heartwood.resp.Reply;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.Certificates;
import heartwood.tools.client.ClientTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Sends each command to a port on a new connection. Immutable.
 *
 * @param tls null for plaintext
 */
record TlsCalls(int port, @Nullable ClientTls tls) {
  /** The text of a reply, or of an error. */
  String call(String... words) {
    try (RawConnection connection = Certificates.connect(port, tls)) {
      return text(connection.call(words));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String text(Reply reply) {
    return reply instanceof Reply.Array ? Replied.text(reply) : Replied.plain(reply);
  }

  /** A field of INFO; empty if there is none. */
  String info(String name) {
    return call("INFO", "tls", "raft", "stats", "clients")
        .lines()
        .filter(line -> line.startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1))
        .findFirst()
        .orElse("");
  }
}
