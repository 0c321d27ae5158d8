package heartwood.server.net.peer;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the host names of peers on other threads, because the JDK's resolver blocks.
 * Thread-safe, and never blocks.
 *
 * <p>Each attempt to connect asks again, so a changed address is found. A name has one look-up in
 * flight at most, so a slow name delays no other. If a look-up fails or is slow, the name's last
 * address is used, and a cluster survives an outage of DNS. That is safe because the handshake
 * checks which node answers.
 */
public final class HostResolver {
  private static final Logger logger = LoggerFactory.getLogger(HostResolver.class);

  /** After this time, callers get the last address while the look-up continues. */
  private static final int SLOW_MILLIS = 100;

  /** Beyond this number, the name that was used least recently is forgotten. */
  private static final int MAX_HOSTS = 256;

  /** The system's resolver, or a mock. May block. */
  interface Lookup {
    InetAddress addressOf(String host) throws UnknownHostException;
  }

  private final Lookup lookup;
  private final Executor threads;

  /** Guarded by this, like the fields of its values. The monitor is never held during I/O. */
  private final Map<String, Host> hosts = new LinkedHashMap<>(16, 0.75f, true);

  private static final class Host {
    @Nullable InetAddress lastAddress;
    @Nullable CompletableFuture<InetAddress> inFlight;
    boolean isFailing;
  }

  /**
   * @param threads run the look-ups, several at a time
   */
  HostResolver(Lookup lookup, Executor threads) {
    this.lookup = lookup;
    this.threads = threads;
  }

  /** Uses the system's resolver. */
  public HostResolver(Executor threads) {
    this(InetAddress::getByName, threads);
  }

  /** The address of a host. The result is complete at once for an IP address. */
  public CompletableFuture<InetAddress> resolve(String name) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(name);
    return literal != null ? CompletableFuture.completedFuture(literal) : lookUpSoon(name);
  }

  private synchronized CompletableFuture<InetAddress> lookUpSoon(String name) {
    Host host = hosts.computeIfAbsent(name, added -> new Host());
    if (hosts.size() > MAX_HOSTS) {
      hosts.remove(hosts.keySet().iterator().next());
    }
    if (host.inFlight != null) {
      return host.inFlight;
    }
    CompletableFuture<InetAddress> result = new CompletableFuture<>();
    if (host.lastAddress != null) {
      result.completeOnTimeout(host.lastAddress, SLOW_MILLIS, TimeUnit.MILLISECONDS);
    }
    host.inFlight = result;
    threads.execute(() -> lookUp(name, host, result));
    return result;
  }

  private void lookUp(String name, Host host, CompletableFuture<InetAddress> result) {
    InetAddress found = null;
    Exception failure = null;
    try {
      found = lookup.addressOf(name);
    } catch (UnknownHostException | RuntimeException e) {
      failure = e;
    }
    InetAddress last;
    boolean wasFailing;
    synchronized (this) {
      last = host.lastAddress;
      wasFailing = host.isFailing;
      host.lastAddress = found != null ? found : last;
      host.isFailing = found == null;
      host.inFlight = null;
    }
    if (found != null) {
      result.complete(found);
      if (wasFailing || (last != null && !last.equals(found))) {
        logger.info("peer name resolved host={} address={}", name, found.getHostAddress());
      }
      return;
    }
    if (last != null) {
      result.complete(last);
    } else {
      result.completeExceptionally(failure);
    }
    if (!wasFailing) {
      logger.warn(
          "peer name does not resolve host={} lastAddress={} error=\"{}\"",
          name,
          last == null ? null : last.getHostAddress(),
          failure == null ? "" : failure.getMessage());
    }
  }
}
