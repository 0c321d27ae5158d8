package heartwood.server.net.probe;

import heartwood.raft.message.MalformedException;
import heartwood.server.config.PeerAddress;
import heartwood.server.founding.Answer;
import heartwood.server.founding.Answer.Failed.Port;
import heartwood.server.founding.Probe;
import heartwood.server.founding.ProbeFormat;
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
import java.util.function.IntSupplier;
import javax.net.ssl.SSLException;

/** Sends a probe to several peers at once, each from a thread of its own. Stateless. */
public final class ProbeClient {
  /** The peer has closed the connection, and has probably logged a warning. */
  public static final Answer NOT_UNDERSTOOD =
      new Answer.Failed(
          "no valid answer: not a peer port, a release before 0.2.0, or one that requires TLS",
          Port.OPEN);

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
    Set<PeerAddress> connected = ConcurrentHashMap.newKeySet();
    Map<PeerAddress, Answer> arrived = new ConcurrentHashMap<>();
    Map<PeerAddress, Thread> threads = new LinkedHashMap<>();
    for (PeerAddress peer : peers) {
      IntSupplier onConnected =
          () -> {
            connected.add(peer);
            return Math.min(ANSWER_TIMEOUT_MILLIS, millisLeft(startNanos, silenceMillis));
          };
      threads.put(
          peer,
          Daemons.start(
              "probe-" + peer, () -> arrived.put(peer, exchange(peer, frame, tls, onConnected))));
    }
    for (Map.Entry<PeerAddress, Thread> each : threads.entrySet()) {
      each.getValue().join(millisLeft(startNanos, silenceMillis));
      if (connected.contains(each.getKey())) { // Its socket has a timeout.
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

  /**
   * @param onConnected returns the timeout of each read, in milliseconds
   */
  private static Answer exchange(
      PeerAddress peer, byte[] frame, ProbeTls tls, IntSupplier onConnected) {
    Port port = Port.UNKNOWN;
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(peer.host(), peer.port()), CONNECT_TIMEOUT_MILLIS);
      port = Port.OPEN;
      socket.setSoTimeout(onConnected.getAsInt());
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
