package heartwood.tools;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.server.threads.Daemons;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.UnaryOperator;

/**
 * A proxy that edits the short replies of a node on this machine. An edit that leaves nothing
 * closes the connection. Thread-safe.
 */
public final class RewritingProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

  public RewritingProxy(String nodePort, UnaryOperator<String> edit) throws IOException {
    Daemons.start("proxy", () -> accept(Integer.parseInt(nodePort), edit));
  }

  public int port() {
    return listener.getLocalPort();
  }

  public String url() {
    return "redis://127.0.0.1:" + port();
  }

  private void accept(int nodePort, UnaryOperator<String> edit) {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket node = new Socket(InetAddress.getLoopbackAddress(), nodePort);
        Daemons.start("requests", () -> relay(client, node, UnaryOperator.identity()));
        Daemons.start("replies", () -> relay(node, client, edit));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private static void relay(Socket from, Socket to, UnaryOperator<String> edit) {
    try (from;
        to) {
      byte[] buffer = new byte[64 << 10];
      for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
        String text = edit.apply(new String(buffer, 0, count, ISO_8859_1));
        if (text.isEmpty()) {
          return;
        }
        to.getOutputStream().write(text.getBytes(ISO_8859_1));
      }
    } catch (IOException closed) {
      // The other direction has ended.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
