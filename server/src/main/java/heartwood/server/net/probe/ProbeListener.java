package heartwood.server.net.probe;

import heartwood.raft.message.MalformedException;
import heartwood.server.founding.Answer;
import heartwood.server.founding.ProbeFormat;
import heartwood.server.net.tls.ProbeTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peer port of an empty node. Its thread answers one probe after another, and closes all other
 * connections, such as those of members that look for the node that was here before.
 */
public final class ProbeListener implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(ProbeListener.class);

  private static final int READ_TIMEOUT_MILLIS = 1000;

  private final ServerSocket socket;
  private final ProbeTls tls;
  private final Supplier<Answer> answer;
  private final Thread thread = new Thread(this::serve, "probe-listener");

  private ProbeListener(ServerSocket socket, ProbeTls tls, Supplier<Answer> answer) {
    this.socket = socket;
    this.tls = tls;
    this.answer = answer;
  }

  /**
   * @param answer called on the listener's thread
   */
  public static ProbeListener open(String host, int port, ProbeTls tls, Supplier<Answer> answer)
      throws IOException {
    ServerSocket socket = new ServerSocket();
    try {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(host, port));
    } catch (IOException e) {
      socket.close();
      throw e;
    }
    ProbeListener listener = new ProbeListener(socket, tls, answer);
    listener.thread.setDaemon(true);
    listener.thread.start();
    return listener;
  }

  private void serve() {
    while (!socket.isClosed()) {
      try (Socket peer = socket.accept()) {
        peer.setSoTimeout(READ_TIMEOUT_MILLIS);
        ProbeTls.Streams streams = tls.accept(peer);
        ProbeFormat.decodeProbe(ProbeFrames.read(streams.in()));
        streams.out().write(ProbeFrames.seal(ProbeFormat.encode(answer.get())));
      } catch (IOException | MalformedException e) {
        logger.debug("connection closed without a probe reason=\"{}\"", e.getMessage());
      }
    }
  }

  /** The port is free on return, unless the calling thread is interrupted. */
  @Override
  public void close() throws IOException {
    socket.close();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
