package heartwood.server.net.socket;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * Reserves ports until a node listens on them. A port that is merely free could be given to another
 * socket in between. A closed connection leaves the port in TIME_WAIT instead. For about a minute
 * the system then gives it only to a socket that asks for its number. Stateless.
 */
public final class LoopbackPorts {
  public static final String HOST = "127.0.0.1";

  private LoopbackPorts() {}

  /** Reserves a port that the system chooses. */
  public static int reserve() {
    return reserve(0);
  }

  public static int reserve(int port) {
    try (ServerSocket server = new ServerSocket();
        Socket client = new Socket(Proxy.NO_PROXY)) {
      server.setReuseAddress(true);
      server.bind(new InetSocketAddress(InetAddress.getAllByName(HOST)[0], port));
      client.connect(server.getLocalSocketAddress());
      server.accept().close(); // The side that closes first enters TIME_WAIT.
      return server.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot reserve port " + port + " on " + HOST, e);
    }
  }
}
