package heartwood.server.start;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until a node can listen on its own host name. An orchestrator often starts a node before
 * DNS has its name, or while DNS still has the address of its last start. Stateless.
 */
final class HostNameWait {
  private static final Logger logger = LoggerFactory.getLogger(HostNameWait.class);

  private static final int RETRY_MILLIS = 250;
  private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

  private HostNameWait() {}

  /**
   * Blocks until the name resolves to an address of this machine. Returns at once for an IP
   * address, because waiting would not change it.
   *
   * @throws CannotStartException if the thread is interrupted
   */
  static void await(String host) {
    String problem = isAddress(host) ? null : problemOf(host);
    if (problem == null) {
      return;
    }
    long beginNanos = System.nanoTime();
    long warnedNanos = beginNanos;
    String warned = "";
    while (problem != null) {
      if (!problem.equals(warned) || System.nanoTime() - warnedNanos >= REMINDER_NANOS) {
        logger.warn("waiting for this node's own name host={} reason=\"{}\"", host, problem);
        warned = problem;
        warnedNanos = System.nanoTime();
      }
      try {
        Thread.sleep(RETRY_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CannotStartException("this node's own name " + host + ": " + problem, e);
      }
      problem = problemOf(host);
    }
    long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
    logger.info("this node's own name resolved host={} waitedMs={}", host, waitedMillis);
  }

  /** Whether a host is an IP address, which needs no resolver. */
  static boolean isAddress(String host) {
    return IP_ADDRESS.matcher(host).matches();
  }

  private static @Nullable String problemOf(String host) {
    InetAddress address;
    try {
      address = InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      return "it does not resolve";
    }
    try (Socket socket = new Socket()) {
      socket.bind(new InetSocketAddress(address, 0));
      return null;
    } catch (BindException e) {
      return "it resolves to " + address.getHostAddress() + ", which this machine does not have";
    } catch (IOException e) {
      return null; // The name is not the cause. Binding the real port will report it.
    }
  }
}
