package heartwood.server.net.probe;

import heartwood.raft.message.MalformedException;
import heartwood.server.cluster.founding.Answer;
import heartwood.server.cluster.founding.Answer.Failed.Port;
import heartwood.server.cluster.founding.Probe;
import heartwood.server.cluster.founding.ProbeFormat;
import heartwood.server.config.PeerAddress;
import heartwood.server.net.tls.ProbeTls;
import heartwood.server.net.tls.TlsFailures;
import heartwood.server.threads.Daemons;
import heartwood.storage.FileFault;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/** Sends a probe to several peers at once, each from a thread of its own. Stateless. */
public final class ProbeClient {
  /** The peer has closed the connection, and has probably logged a warning. */
  public static final Answer NOT_UNDERSTOOD =
      new Answer.Failed("no valid answer: not a peer port, or one that requires TLS", Port.OPEN);

  private static final int CONNECT_TIMEOUT_MILLIS = 1000;
  private static final int ANSWER_TIMEOUT_MILLIS = 3000;

  /** Also ends the wait for a stalled resolver, which has no timeout that we could set. */
  private static final int ROUND_TIMEOUT_MILLIS = 10_000;

  private static final int BRIEF_MILLIS = 1000;

  private ProbeClient() {}

  /** Blocks until each peer has answered or failed. Returns an answer for each, in their order. */
  public static Map<PeerAddress, Answer> ask(List<PeerAddress> peers, Probe probe, ProbeTls tls)
      throws InterruptedException {
    return ask(peers, probe, tls, ROUND_TIMEOUT_MILLIS);
  }

  /**
   * Like {@link #ask}, but waits only a second for a silent peer. This process' own work on a TLS
   * handshake does not count, because the first one of a JVM can take longer than that.
   */
  public static Map<PeerAddress, Answer> askBriefly(
      List<PeerAddress> peers, Probe probe, ProbeTls tls) throws InterruptedException {
    return ask(peers, probe, tls, BRIEF_MILLIS);
  }

  private static Map<PeerAddress, Answer> ask(
      List<PeerAddress> peers, Probe probe, ProbeTls tls, int silenceMillis)
      throws InterruptedException {
    byte[] frame = ProbeFrames.seal(ProbeFormat.encode(probe));
    long startNanos = System.nanoTime();
    Set<PeerAddress> resolving = ConcurrentHashMap.newKeySet();
    Map<PeerAddress, Answer> arrived = new ConcurrentHashMap<>();
    Map<PeerAddress, Thread> threads = new LinkedHashMap<>();
    for (PeerAddress peer : peers) {
      Runnable request =
          () -> {
            resolving.add(peer);
            InetSocketAddress address = new InetSocketAddress(peer.host(), peer.port());
            resolving.remove(peer);
            arrived.put(peer, exchange(address, frame, tls, startNanos, silenceMillis));
          };
      threads.put(peer, Daemons.start("probe-" + peer, request));
    }
    for (Map.Entry<PeerAddress, Thread> each : threads.entrySet()) {
      each.getValue().join(millisLeft(startNanos, silenceMillis));
      // Its socket has timeouts. On a busy host, its thread may not even have begun.
      if (!resolving.contains(each.getKey())) {
        each.getValue().join(millisLeft(startNanos, ROUND_TIMEOUT_MILLIS));
      }
    }
    Map<PeerAddress, Answer> answers = new LinkedHashMap<>();
    peers.forEach(
        peer -> answers.put(peer, arrived.getOrDefault(peer, new Answer.Failed("timed out"))));
    return answers;
  }

  /** At least 1, because a timeout of 0 never ends. */
  private static int millisLeft(long startNanos, int limitMillis) {
    return (int)
        Math.max(1, limitMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
  }

  private static Answer exchange(
      InetSocketAddress address, byte[] frame, ProbeTls tls, long startNanos, int silenceMillis) {
    Port port = Port.UNKNOWN;
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(address, CONNECT_TIMEOUT_MILLIS);
      port = Port.OPEN;
      socket.setSoTimeout(Math.min(ANSWER_TIMEOUT_MILLIS, millisLeft(startNanos, silenceMillis)));
      socket.setTcpNoDelay(true);
      ProbeTls.Streams streams = tls.connect(socket);
      streams.out().write(frame);
      return ProbeFormat.decodeAnswer(ProbeFrames.read(streams.in()));
    } catch (UnknownHostException e) {
      return new Answer.Failed("its name does not resolve", Port.CLOSED);
    } catch (ConnectException e) {
      return new Answer.Failed(FileFault.describe(e), Port.CLOSED);
    } catch (EOFException | MalformedException e) {
      return NOT_UNDERSTOOD;
    } catch (SSLException e) {
      return new Answer.Failed(TlsFailures.explain(e), port);
    } catch (IOException e) {
      return new Answer.Failed(FileFault.describe(e), port);
    }
  }
}
