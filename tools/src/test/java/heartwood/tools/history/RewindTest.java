package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RewindTest {
  @Test
  void pageThatAChangeOfLeaderInterruptedIsSentAgain() throws IOException {
    String page = "*4 :1 $1 0 :9 *1 *2 $1 k $8 restored ".replace(" ", "\r\n");
    List<String> keys = new ArrayList<>();
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        RetryingClient client =
            RetryingClient.connect(
                List.of(
                    ClientOptions.of(
                        server.getInetAddress().getHostAddress(), server.getLocalPort())));
        Socket node = server.accept()) {
      node.getOutputStream()
          .write(("-" + ErrorReplies.INTERRUPTED + "\r\n" + page).getBytes(US_ASCII));

      new Rewind(1, 2, List.of(0), "*", false, true)
          .run(client, false, (database, outcome, key) -> keys.add(new String(key, US_ASCII)));
    }

    assertThat(keys).containsExactly("k");
  }
}
