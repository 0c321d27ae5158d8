package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.history.rewind.OnExpired;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RewindTest {
  private static final String PAGE =
      "*4 :1 $1 0 :9 *1 *9 $1 k $8 restored :1 $6 string :0 :0 :0 +none :0 ".replace(" ", "\r\n");

  @Test
  void pageThatAChangeOfLeaderInterruptedIsSentAgain() throws IOException {
    assertThat(keysAfter(ErrorReplies.INTERRUPTED)).containsExactly("k");
  }

  @Test
  void pageWithAPermanentErrorIsNotSentAgain() {
    assertThatThrownBy(() -> keysAfter("ERR too large"))
        .isInstanceOf(Failure.class)
        .hasMessage("REWIND failed in database 0: ERR too large");
  }

  /** Rewinds at a node that replies with an error first, and then with a page. */
  private static List<String> keysAfter(String error) throws IOException {
    List<String> keys = new ArrayList<>();
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        RetryingClient client =
            RetryingClient.connect(
                List.of(
                    ClientOptions.of(
                        server.getInetAddress().getHostAddress(), server.getLocalPort())));
        Socket node = server.accept()) {
      node.getOutputStream().write(("-" + error + "\r\n" + PAGE).getBytes(US_ASCII));

      new Rewind(
              client,
              1,
              2,
              new Selection(),
              OnConflict.KEEP,
              OnExpired.KEEP,
              false,
              new UndoSpace(new PrintWriter(Writer.nullWriter())),
              null)
          .keys(0, false)
          .forEach(key -> keys.add(new String(key.name(), US_ASCII)));
    }
    return keys;
  }
}
