package heartwood.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.Reply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Replies OK to each request, until one has a certain word. Then it is gone, like a dead node. */
final class FragileServer implements AutoCloseable {
  static final Reply OK = new Reply.SimpleString("OK");

  private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final String fatalWord;

  FragileServer(String fatalWord) throws IOException {
    this.fatalWord = fatalWord;
    new Thread(this::run, "fragile-server").start();
  }

  ClientOptions options() {
    return ClientOptions.of("127.0.0.1", listener.getLocalPort());
  }

  private void run() {
    try (listener) {
      while (true) {
        try (Socket client = listener.accept()) {
          serve(client);
        }
      }
    } catch (IOException e) {
      return; // The listener is closed.
    }
  }

  private void serve(Socket client) throws IOException {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
    for (String head = lines.readLine(); head != null; head = lines.readLine()) {
      for (int left = 2 * Integer.parseInt(head.substring(1)); left > 0; left--) {
        if (fatalWord.equals(lines.readLine())) {
          close();
          return;
        }
      }
      client.getOutputStream().write("+OK\r\n".getBytes(UTF_8));
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
