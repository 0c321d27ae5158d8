package heartwood.tools.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An HTTP proxy on a bad day. It cuts a connection after each 11 MB, and drops the answer to every
 * other POST. A cut can begin an outage, in which it answers 503. Thread-safe.
 */
final class FlakyProxy implements AutoCloseable {
  private static final long BYTES_A_CUT = 11 << 20;
  private static final String UNAVAILABLE =
      "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";

  final AtomicInteger cutCount = new AtomicInteger();
  final AtomicInteger refusalCount = new AtomicInteger();
  private final AtomicInteger postCount = new AtomicInteger();
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final int targetPort;

  // Guarded by this.
  private long bytesSinceCut;
  private Duration nextOutage = Duration.ZERO;
  private long outageEndNanos = System.nanoTime();
  private boolean isRefusalDue;

  FlakyProxy(int targetPort) throws IOException {
    this.targetPort = targetPort;
    threads.submit(this::accept);
  }

  String endpoint() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  /** The next cut begins an outage. It lasts at least until it has refused one connection. */
  synchronized void planOutage(Duration length) {
    nextOutage = length;
    cutCount.set(0);
    refusalCount.set(0);
  }

  private Void accept() throws IOException {
    while (true) {
      Socket client = listener.accept();
      threads.submit(() -> serve(client));
    }
  }

  private Void serve(Socket client) throws IOException {
    try (client) {
      if (refusesConnection()) {
        refusalCount.incrementAndGet();
        client.getInputStream().read();
        client.getOutputStream().write(UNAVAILABLE.getBytes(ISO_8859_1));
        client.shutdownOutput();
        client.getInputStream().transferTo(OutputStream.nullOutputStream());
        return null;
      }
      Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort);
      AtomicBoolean dropsAnswer = new AtomicBoolean();
      threads.submit(() -> relay(target, client, dropsAnswer, true));
      return relay(client, target, dropsAnswer, false);
    }
  }

  private Void relay(Socket from, Socket to, AtomicBoolean dropsAnswer, boolean isAnswer)
      throws IOException {
    try (from;
        to) {
      byte[] buffer = new byte[64 << 10];
      for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
        if (isDown() || cutsAfter(count) || (isAnswer && dropsAnswer.get())) {
          break;
        }
        if (new String(buffer, 0, Math.min(count, 6), ISO_8859_1).equals("POST /")) {
          dropsAnswer.set(postCount.incrementAndGet() % 2 == 1);
        }
        to.getOutputStream().write(buffer, 0, count);
      }
      return null;
    }
  }

  private synchronized boolean refusesConnection() {
    boolean refuses = isDown();
    isRefusalDue = false;
    return refuses;
  }

  private synchronized boolean isDown() {
    return isRefusalDue || System.nanoTime() - outageEndNanos < 0;
  }

  private synchronized boolean cutsAfter(int byteCount) {
    bytesSinceCut += byteCount;
    if (bytesSinceCut < BYTES_A_CUT) {
      return false;
    }
    bytesSinceCut = 0;
    cutCount.incrementAndGet();
    outageEndNanos = System.nanoTime() + nextOutage.toNanos();
    isRefusalDue |= !nextOutage.isZero();
    nextOutage = Duration.ZERO;
    return true;
  }

  @Override
  public void close() throws IOException {
    listener.close();
    threads.shutdownNow();
  }
}
