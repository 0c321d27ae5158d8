package heartwood.server.net.probe;

import heartwood.raft.message.MalformedException;
import heartwood.server.cluster.founding.Answer;
import heartwood.server.cluster.founding.ProbeFormat;
import heartwood.server.config.BindAddress;
import heartwood.server.net.tls.ProbeTls;
import heartwood.server.threads.Daemons;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peer port of an empty node. A thread for each address answers one probe after another, and
 * closes all other connections, such as those of members that look for the node that was here
 * before.
 */
public final class ProbeListener implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(ProbeListener.class);

  private static final int READ_TIMEOUT_MILLIS = 1000;

  private final ProbeTls tls;
  private final Supplier<Answer> answer;
  private final Map<ServerSocket, Thread> threads = new HashMap<>();

  private ProbeListener(ProbeTls tls, Supplier<Answer> answer) {
    this.tls = tls;
    this.answer = answer;
  }

  /**
   * @param answer called on the listener's threads
   */
  public static ProbeListener open(String host, int port, ProbeTls tls, Supplier<Answer> answer)
      throws IOException {
    ProbeListener listener = new ProbeListener(tls, answer);
    for (BindAddress address : new BindAddress(host, false).inBothFamilies()) {
      listener.listen(address, port);
    }
    return listener;
  }

  private void listen(BindAddress address, int port) throws IOException {
    ServerSocket socket = new ServerSocket();
    try {
      socket.setReuseAddress(true);
      socket.bind(address.resolve(port));
    } catch (IOException e) {
      socket.close();
      if (address.isOptional()) {
        return;
      }
      throw e;
    }
    threads.put(socket, Daemons.start("probe-listener", () -> serve(socket)));
  }

  private void serve(ServerSocket socket) {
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
    for (ServerSocket socket : threads.keySet()) {
      socket.close();
    }
    Daemons.join(threads.values());
  }
}
