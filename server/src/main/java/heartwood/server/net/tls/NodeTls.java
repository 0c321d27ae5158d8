package heartwood.server.net.tls;

import heartwood.server.config.ConfigChangeException;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.Sizing;
import heartwood.server.config.TlsDirectives;
import heartwood.server.config.TlsMode;
import heartwood.server.net.socket.Sockets;
import heartwood.server.report.TlsStatus;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS of a running node: its modes and certificates, and the handlers for its connections. It
 * starts no thread and loads no library while TLS is off. Thread-safe: event loops read one
 * volatile field, and changes are serialized by the monitor.
 */
public final class NodeTls implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(NodeTls.class);

  private static final int RELOAD_SECONDS = 10;
  private static final int REVIEW_SECONDS = 1;
  private static final int PEER_HANDSHAKE_SECONDS = 5;

  private final ScheduledExecutorService thread;
  private final ThreadPoolExecutor clientHandshakes;

  /** Peers have their own thread, so that a crowd of clients cannot delay an election. */
  private final ThreadPoolExecutor peerHandshakes;

  private final OpenConnections connections = new OpenConnections(this::reviewSoon);
  private final Map<TlsPort, TlsFailures> failures = TlsPort.each(TlsFailures::new);
  private final Set<Ends> ownConnections = ConcurrentHashMap.newKeySet();
  private volatile State state = new State(ServerConfig.defaults(), null);
  private volatile String reloadError = "";
  private boolean isScheduled;

  /** Invariant: {@code contexts} is null exactly if TLS is off in {@code config}. */
  private record State(ServerConfig config, @Nullable TlsContexts contexts) {
    @Nullable Credentials credentials() {
      return contexts == null ? null : contexts.credentials();
    }
  }

  private record Ends(@Nullable SocketAddress client, @Nullable SocketAddress server) {}

  /** Reads the files, if TLS is on. {@link #problem} tells beforehand whether that will work. */
  public NodeTls(String node, ServerConfig config) {
    thread =
        new ScheduledThreadPoolExecutor(
            1,
            new DefaultThreadFactory(node + "-tls", true),
            new ThreadPoolExecutor.DiscardPolicy());
    int processors = Sizing.of(config).processors();
    clientHandshakes =
        Sockets.idleThreads(
            node + "-handshakes", Math.max(1, processors / 2), RELOAD_SECONDS, Integer.MAX_VALUE);
    // Each connection has at most one task in a queue.
    peerHandshakes =
        Sockets.idleThreads(node + "-peer-handshakes", 1, RELOAD_SECONDS, Integer.MAX_VALUE);
    try {
      install(load(config, true));
    } catch (UnusableTlsException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  /** Why a node cannot start with these settings and files; null if it can. Blocks. */
  public static @Nullable String problem(ServerConfig config) {
    try {
      if (TlsDirectives.isOn(config)) {
        TlsContexts.of(Credentials.read(config));
      }
      return null;
    } catch (UnusableTlsException e) {
      return "TLS: " + e.getMessage() + ".";
    }
  }

  // ---- Changes ----

  /**
   * Takes new settings, and reads the files again. Blocks.
   *
   * @param directive the name to blame for a refusal
   */
  public synchronized void change(ServerConfig wanted, String directive)
      throws ConfigChangeException {
    boolean isRequired = TlsPort.PEERS.mode(wanted) == TlsMode.REQUIRE;
    int plaintext = connections.plaintextCount(TlsPort.PEERS);
    if (isRequired && !isRequired(TlsPort.PEERS) && plaintext > 0) {
      throw new ConfigChangeException(
          TlsDirectives.PEERS.name(),
          plaintext
              + " connections to peers still use plaintext: set tls-peers allow on all nodes, then"
              + " prefer on all nodes, and wait until INFO tls counts none");
    }
    if (isRequired(TlsPort.PEERS) && !NetworkRules.reasonsToRequirePeerTls(wanted).isEmpty()) {
      throw new ConfigChangeException(
          TlsDirectives.PEERS.name(),
          "peers on other machines need TLS, unless the node starts with peer-insecure yes");
    }
    try {
      install(load(wanted, false));
    } catch (UnusableTlsException e) {
      throw new ConfigChangeException(directive, String.valueOf(e.getMessage()));
    }
  }

  /** Reads the files again, on its own thread. If they are unusable, the old ones stay in use. */
  public void reloadSoon() {
    thread.execute(this::reload);
  }

  private synchronized void reload() {
    try {
      install(load(state.config(), false));
    } catch (UnusableTlsException | RuntimeException e) {
      String error = String.valueOf(e.getMessage());
      if (!error.equals(reloadError)) {
        logger.warn("TLS files not reloaded, the old ones stay in use reason=\"{}\"", error);
      }
      reloadError = error;
    }
  }

  /**
   * Refuses credentials with which others would refuse this node. At a start that is only a
   * warning: the node's clock or its own CA bundle may be what is wrong.
   */
  private State load(ServerConfig config, boolean isStart) throws UnusableTlsException {
    if (!TlsDirectives.isOn(config)) {
      return new State(config, null);
    }
    Credentials read = Credentials.read(config);
    TlsContexts old = state.contexts();
    TlsContexts next = old != null && read.equals(old.credentials()) ? old : TlsContexts.of(read);
    boolean isSame = next.equals(old);
    if (isSame && TlsPort.PEERS.mode(config) == TlsPort.PEERS.mode(state.config())) {
      return new State(config, next);
    }
    String flaw = next.flaw(config);
    if (flaw != null && !isStart && !isNoWorse(read, flaw)) {
      throw new UnusableTlsException(flaw);
    }
    if (flaw != null && !isSame) {
      logger.warn("TLS certificate is unusable reason=\"{}\"", flaw);
    }
    return new State(config, next);
  }

  /** A node whose certificate is unusable may be repaired in steps, but gets no new flaw. */
  private boolean isNoWorse(Credentials read, String flaw) {
    TlsContexts old = state.contexts();
    String oldFlaw = old == null ? null : old.flaw(state.config());
    if (old == null || oldFlaw == null) {
      return false;
    }
    return flaw.equals(oldFlaw)
        || (read.server().equals(old.credentials().server())
            && read.client().equals(old.credentials().client()));
  }

  private synchronized void install(State next) {
    State before = state;
    state = next;
    reloadError = "";
    logChanges(before, next);
    if (next.contexts() != null && !isScheduled) {
      isScheduled = true;
      thread.scheduleWithFixedDelay(this::reload, RELOAD_SECONDS, RELOAD_SECONDS, TimeUnit.SECONDS);
      thread.scheduleWithFixedDelay(this::review, REVIEW_SECONDS, REVIEW_SECONDS, TimeUnit.SECONDS);
    }
    review();
  }

  private static void logChanges(State before, State next) {
    Credentials credentials = next.credentials();
    if (credentials != null && !credentials.equals(before.credentials())) {
      TlsStatus.Certificate own = describe(credentials);
      logger.info(
          "TLS files loaded serial={} expires={} trustedCas={} provider={}",
          own.serial(),
          Instant.ofEpochMilli(own.expiresMillis()),
          own.trustedAuthorities(),
          own.provider());
    }
    for (TlsPort port : TlsPort.values()) {
      if (port.mode(before.config()) != port.mode(next.config())) {
        logger.info("TLS mode set port={} mode={}", port, port.mode(next.config()));
      }
    }
  }

  private void reviewSoon() {
    thread.execute(this::review);
  }

  private synchronized void review() {
    try {
      connections.review(TlsPort.PEERS.mode(state.config()), state.credentials());
    } catch (RuntimeException e) {
      logger.warn("cannot review the TLS connections", e); // Later reviews must still run.
    }
  }

  // ---- Accepted connections ----

  /** Must be called before the handlers for the connection's protocol are added. */
  public void accept(Channel accepted, TlsPort port) {
    accepted.pipeline().addLast(new TlsGate(this, port, false));
  }

  /** Like {@link #accept}, for the client port that takes only TLS. */
  public void acceptOnTlsPort(Channel accepted) {
    accepted.pipeline().addLast(new TlsGate(this, TlsPort.CLIENTS, true));
  }

  /** Whether a connection uses TLS. An accepted one does not before its first byte. */
  public static boolean isTls(Channel channel) {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  public boolean isOn(TlsPort port) {
    return port.mode(state.config()) != TlsMode.OFF;
  }

  public boolean isRequired(TlsPort port) {
    return port.mode(state.config()) == TlsMode.REQUIRE;
  }

  /** The handler for a connection that has begun a handshake; null if the port takes no TLS. */
  @Nullable SslHandler acceptTls(Channel channel, TlsPort port, boolean isTlsOnly) {
    State now = state;
    TlsContexts contexts = now.contexts();
    if (contexts == null || (!isTlsOnly && port.mode(now.config()) == TlsMode.OFF)) {
      return null;
    }
    SocketAddress from = channel.remoteAddress();
    SslHandler ssl =
        contexts
            .accepting(port)
            .newHandler(channel.alloc(), port == TlsPort.PEERS ? peerHandshakes : clientHandshakes);
    ssl.handshakeFuture()
        .addListener(
            done -> {
              if (done.isSuccess()) {
                List<X509Certificate> chain = TlsSession.chainOf(ssl);
                connections.add(channel, port, contexts.credentials(), chain, null);
              } else {
                failures(port).refused(from, TlsFailures.explain(done.cause()));
              }
            });
    return ssl;
  }

  /** Returns false if the connection must be refused. */
  boolean acceptPlaintext(Channel channel, TlsPort port, boolean isTlsOnly) {
    if (ownConnections.contains(new Ends(channel.remoteAddress(), channel.localAddress()))) {
      return true;
    }
    if (isTlsOnly || isRequired(port)) {
      return false;
    }
    connections.add(channel, port, null, List.of(), null);
    return true;
  }

  /** The listener gets the host of each client that TLS has refused, on any thread. */
  public void onRefusedClient(Consumer<String> listener) {
    failures(TlsPort.CLIENTS).onRefused(listener);
  }

  TlsFailures failures(TlsPort port) {
    return Objects.requireNonNull(failures.get(port));
  }

  // ---- Connections that this node opens ----

  /**
   * Lets a connection from this node to its own port use plaintext, which never leaves the machine.
   * Must be called after it has connected, and before it writes.
   */
  public void exemptOwn(Channel connected) {
    Ends ends = new Ends(connected.localAddress(), connected.remoteAddress());
    ownConnections.add(ends);
    connected.closeFuture().addListener(closed -> ownConnections.remove(ends));
  }

  /**
   * Adds TLS to a new connection to a peer, if the mode asks for it. A failed handshake never leads
   * to plaintext.
   *
   * @return completes when the connection may be used
   */
  public Future<Channel> connectToPeer(Channel connected, RenewableLink link) {
    State now = state;
    TlsContexts contexts = now.contexts();
    if (contexts == null || !TlsPort.PEERS.mode(now.config()).connectsWithTls()) {
      connections.add(connected, TlsPort.PEERS, null, List.of(), link);
      return connected.eventLoop().newSucceededFuture(connected);
    }
    // Without a host and a port, no session is resumed, so each link checks the certificates.
    SslHandler ssl = contexts.toPeers().newHandler(connected.alloc(), peerHandshakes);
    ssl.handshakeFuture()
        .addListener(
            done -> {
              if (done.isSuccess()) {
                List<X509Certificate> chain = TlsSession.chainOf(ssl);
                connections.add(connected, TlsPort.PEERS, contexts.credentials(), chain, link);
              }
            });
    ssl.setHandshakeTimeout(PEER_HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    connected.pipeline().addLast(ssl, new TlsSession(ssl));
    return ssl.handshakeFuture();
  }

  /** Adds TLS to a new connection to a member's admin port. Closes it if TLS is off by now. */
  public void connectToAdmin(Channel made, String host, int port) {
    TlsContexts contexts = state.contexts();
    if (contexts == null) {
      made.close();
      return;
    }
    SslHandler ssl = contexts.toAdmin().newHandler(made.alloc(), host, port, clientHandshakes);
    made.pipeline().addLast(ssl, new TlsSession(ssl));
  }

  // ---- Reports ----

  public TlsStatus status() {
    State now = state;
    Credentials credentials = now.credentials();
    return new TlsStatus(
        Stream.of(TlsPort.values())
            .map(port -> connections.status(port, port.mode(now.config())))
            .toList(),
        connections.outdatedLinkCount(TlsPort.PEERS.mode(now.config()), credentials),
        failures.values().stream().mapToLong(TlsFailures::count).sum(),
        credentials == null ? null : describe(credentials),
        reloadError);
  }

  private static TlsStatus.Certificate describe(Credentials credentials) {
    X509Certificate own = credentials.server().certificate();
    return new TlsStatus.Certificate(
        credentials.providerName(),
        own.getSerialNumber().toString(16),
        own.getIssuerX500Principal().getName(),
        credentials.expiresMillis(),
        credentials.authorityExpiresMillis(),
        credentials.authorities().certificates().size());
  }

  @Override
  public void close() {
    thread.shutdown();
    clientHandshakes.shutdown();
    peerHandshakes.shutdown();
  }
}
