package heartwood.server.net.tls;

import heartwood.server.config.TlsMode;
import heartwood.server.report.TlsStatus;
import io.netty.channel.Channel;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open TCP connections of a node, and what each relies on. After a change it closes those that
 * are no longer trusted, and renews this node's outdated links to peers, one at a time.
 * Thread-safe, but only one thread at a time may call {@link #review}.
 */
final class OpenConnections {
  private static final Logger logger = LoggerFactory.getLogger(OpenConnections.class);

  /** A peer that is replacing its links gets this long before an untrusted one is closed. */
  private static final long PEER_GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Map<TlsPort, Counts> counts = TlsPort.each(port -> new Counts());

  /** Only connections that a change can affect: those of peers, and clients with certificates. */
  private final Set<Open> reviewed = ConcurrentHashMap.newKeySet();

  private final Runnable reviewSoon;
  private CompletableFuture<Void> renewal = CompletableFuture.completedFuture(null);

  private static final class Counts {
    final AtomicInteger tls = new AtomicInteger();
    final AtomicInteger plaintext = new AtomicInteger();
  }

  private static final class Open {
    final Channel channel;
    final TlsPort port;
    final List<X509Certificate> chain;

    /** Null if the other side has opened the connection. */
    final @Nullable RenewableLink link;

    /** The credentials of the handshake; null for plaintext. */
    final @Nullable Credentials madeWith;

    /** The credentials by which {@link #isTrusted} was decided. */
    volatile @Nullable Credentials checkedWith;

    volatile boolean isTrusted = true;

    /** When the connection is next renewed, or closed if it is not trusted. */
    volatile long dueNanos = System.nanoTime();

    Open(
        Channel channel,
        TlsPort port,
        @Nullable Credentials madeWith,
        List<X509Certificate> chain,
        @Nullable RenewableLink link) {
      this.channel = channel;
      this.port = port;
      this.madeWith = madeWith;
      this.checkedWith = madeWith;
      this.chain = chain;
      this.link = link;
    }
  }

  /**
   * @param reviewSoon makes the owner call {@link #review}, and does not block
   */
  OpenConnections(Runnable reviewSoon) {
    this.reviewSoon = reviewSoon;
  }

  /**
   * Follows a connection until it closes.
   *
   * @param madeWith null for plaintext
   * @param chain the other side's certificates, if any
   * @param link null if the other side has opened the connection
   */
  void add(
      Channel channel,
      TlsPort port,
      @Nullable Credentials madeWith,
      List<X509Certificate> chain,
      @Nullable RenewableLink link) {
    Counts ofPort = countsOf(port);
    AtomicInteger count = madeWith == null ? ofPort.plaintext : ofPort.tls;
    count.incrementAndGet();
    channel.closeFuture().addListener(closed -> count.decrementAndGet());
    if (port == TlsPort.PEERS || !chain.isEmpty()) {
      Open open = new Open(channel, port, madeWith, chain, link);
      reviewed.add(open);
      channel.closeFuture().addListener(closed -> reviewed.remove(open));
    }
  }

  private Counts countsOf(TlsPort port) {
    return Objects.requireNonNull(counts.get(port));
  }

  TlsStatus.Port status(TlsPort port, TlsMode mode) {
    Counts ofPort = countsOf(port);
    return new TlsStatus.Port(
        port.toString(), mode.toString(), ofPort.tls.get(), ofPort.plaintext.get());
  }

  int plaintextCount(TlsPort port) {
    return countsOf(port).plaintext.get();
  }

  int outdatedLinkCount(TlsMode peers, @Nullable Credentials current) {
    return (int) reviewed.stream().filter(open -> isOutdatedLink(open, peers, current)).count();
  }

  private static boolean isOutdatedLink(Open open, TlsMode peers, @Nullable Credentials current) {
    if (open.link == null) {
      return false;
    }
    if (open.madeWith == null || current == null || !peers.connectsWithTls()) {
      return (open.madeWith != null) != peers.connectsWithTls();
    }
    return !open.madeWith.client().equals(current.client())
        || !current.equals(open.checkedWith)
        || !open.isTrusted;
  }

  /** Verifies signatures, so it must not run on an event loop. */
  void review(TlsMode peers, @Nullable Credentials current) {
    Map<List<X509Certificate>, Boolean> signed = new HashMap<>();
    for (Open open : reviewed) {
      if (current != null && open.madeWith != null && !current.equals(open.checkedWith)) {
        recheck(open, current, signed);
      }
      boolean isDue = System.nanoTime() - open.dueNanos >= 0;
      if (open.link != null) {
        if (isDue && renewal.isDone() && isOutdatedLink(open, peers, current)) {
          renew(open, open.link);
        }
      } else if (open.madeWith == null && peers == TlsMode.REQUIRE) {
        open.channel.close(); // It came while the mode changed.
      } else if (isDue && !open.isTrusted) {
        closeUntrusted(open);
      }
    }
  }

  private static void recheck(
      Open open, Credentials current, Map<List<X509Certificate>, Boolean> signed) {
    boolean isPeer = open.port == TlsPort.PEERS;
    open.isTrusted =
        !open.chain.isEmpty()
            && signed.computeIfAbsent(open.chain, current.authorities()::haveSigned)
            && (!isPeer || current.peerNames().accept(open.chain.get(0)));
    open.checkedWith = current;
    if (isPeer && open.link == null) {
      open.dueNanos = System.nanoTime() + PEER_GRACE_NANOS;
    }
  }

  private void renew(Open open, RenewableLink link) {
    renewal = link.renew(open.channel).thenRun(() -> onRenewalEnded(open));
    renewal.thenRun(reviewSoon);
  }

  private static void onRenewalEnded(Open open) {
    open.dueNanos = System.nanoTime() + RETRY_NANOS;
    if (!open.isTrusted && open.channel.isOpen()) {
      closeUntrusted(open);
    }
  }

  private static void closeUntrusted(Open open) {
    logger.warn(
        "connection closed, its certificate is no longer trusted port={} address={}",
        open.port,
        open.channel.remoteAddress());
    open.channel.close();
  }
}
