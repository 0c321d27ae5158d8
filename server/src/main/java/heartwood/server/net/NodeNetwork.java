package heartwood.server.net;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.PortKind;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.pubsub.PubSubRequest;
import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.Cadence;
import heartwood.server.cluster.founding.ProbeResponder;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.command.ClientRegistry;
import heartwood.server.config.BindAddress;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.Sizing;
import heartwood.server.config.TlsDirectives;
import heartwood.server.dispatch.CommandEngine;
import heartwood.server.net.connection.ClientQuota;
import heartwood.server.net.connection.ClientService;
import heartwood.server.net.connection.Connections;
import heartwood.server.net.connection.Dismissal;
import heartwood.server.net.connection.LoopContext;
import heartwood.server.net.connection.PushMemory;
import heartwood.server.net.connection.StandstillDetector;
import heartwood.server.net.connection.TrafficCounters;
import heartwood.server.net.peer.FrameCompressor;
import heartwood.server.net.peer.NettyTransport;
import heartwood.server.net.peer.PeerFaults;
import heartwood.server.net.peer.PeerGossip;
import heartwood.server.net.peer.PeerNetwork;
import heartwood.server.net.peer.ScriptRequests;
import heartwood.server.net.reply.Outboxes;
import heartwood.server.net.reply.ReplyMemory;
import heartwood.server.net.socket.UnixSocketFile;
import heartwood.server.net.tls.NodeTls;
import heartwood.server.report.LongScripts;
import heartwood.server.report.Refusal;
import heartwood.server.report.Refusals;
import heartwood.server.threads.NodeThreads;
import heartwood.server.trace.Tracer;
import heartwood.storage.FileFault;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The servers of a node, for clients and peers. It also opens and closes the {@link PeerTransport}.
 * {@link #tick} and the transport belong to the raft loop.
 */
public final class NodeNetwork {
  private static final int TICKS_PER_CHECK = 10;
  private static final int TICKS_PER_SECOND = 100;

  /** Ports that Linux does not give to outgoing connections by default. */
  private static final int FIRST_HIGH_PORT = 61_000;

  private static final int HIGH_PORTS = 65_536 - FIRST_HIGH_PORT;

  private final PeerNetwork peers;
  private final EventLoop raftLoop;
  private final LiveConfig config;
  private final LeadershipView leadership;
  private final FrameCompressor compressor;
  private final PushMemory pushMemory = new PushMemory(MemoryBounds.MAX_PUSH_BYTES);
  private final TrafficCounters traffic = new TrafficCounters();
  private final PeerFaults faults;
  private final IdentityHashMap<EventExecutor, LoopContext> contexts = new IdentityHashMap<>();
  private final List<Channel> listeners = new ArrayList<>();
  private final NettyTransport transport;
  private final Connections clients;
  private final Connections sentinelClients;
  private final Dismissal dismissal;
  private final ClientServer clientServer;
  private final ClientServer sentinelServer;
  private final PeerServer peerServer;
  private final StandstillDetector standstills;
  private final Cadence loopTicks = new Cadence(TICKS_PER_CHECK);
  private final Cadence seconds = new Cadence(TICKS_PER_SECOND);

  // Any thread may ask for the ports.
  private volatile int redirectPort;
  private volatile int proxyPort;
  private volatile int sentinelPort;
  private volatile int replicaPort;
  private volatile int peerPort;

  /**
   * Takes what peers send. Called on the raft loop.
   *
   * @param isMember whether this node runs commands that a peer forwards
   * @param onPart gets the sender of each fragment
   */
  public record PeerHandlers(
      Predicate<NodeId> isMember,
      Consumer<NodeId> onPart,
      BiConsumer<NodeId, Message> onMessage,
      BiConsumer<NodeId, PeerGossip> onGossip,
      ProbeResponder responder) {}

  /**
   * Makes the dispatchers and servers. No port listens yet.
   *
   * @param sentinel for the clients of the port that answers like Redis Sentinel
   * @param clock the wall clock, for CLIENT LIST and the like
   * @param maxSilenceMillis how long this node may be silent before another becomes the master
   */
  public NodeNetwork(
      PeerTransport outgoing,
      PeerHandlers incoming,
      CommandEngine engine,
      ClientService sentinel,
      NodeThreads threads,
      LiveConfig config,
      Clock clock,
      Outboxes replies,
      Tracer tracer,
      long maxSilenceMillis) {
    this.config = config;
    leadership = engine.leadership();
    peers = outgoing.peers;
    faults = outgoing.faults;
    compressor = outgoing.compressor;
    transport = outgoing.links();
    raftLoop = threads.raft().next();
    EventLoopGroup clientLoops = threads.clients();
    CommandTable table = engine.table();
    ReplyMemory memory = replies.replyMemory();
    List<EventExecutor> loops = new ArrayList<>();
    clientLoops.forEach(loops::add);
    if (!loops.contains(raftLoop)) {
      loops.add(raftLoop);
    }
    standstills = new StandstillDetector(System::nanoTime, engine.leadership(), maxSilenceMillis);
    LoopContext.Shared shared =
        new LoopContext.Shared(
            engine,
            memory,
            pushMemory,
            MemoryBounds.MAX_BACKLOG_BYTES / loops.size(),
            tracer,
            standstills,
            fault -> traffic.connectionFaults.increment());
    for (EventExecutor executor : loops) {
      EventLoop loop = (EventLoop) executor;
      ForwardLinks links = new ForwardLinks(peers, loop, contexts.size(), tracer, memory);
      contexts.put(
          loop, new LoopContext(shared, new NettyLoop(loop), links, new SecureRandom().nextLong()));
    }
    ClientQuota quota =
        new ClientQuota(Sizing.of(config.current()).directBytes(), new SecureRandom().nextLong());
    ClientService data = new ClientService(table, engine.exchange().registry());
    clients = new Connections(shared, data, config, clock, traffic, quota);
    sentinelClients = new Connections(shared, sentinel, config, clock, traffic, quota);
    dismissal = new Dismissal(leadership, clients, sentinelClients);
    Refusals refusals = clients.refusals();
    peers.tls().onRefusedClient(host -> refusals.add(Refusal.TLS, host, null, ""));
    clientServer = newServer(clientLoops, clients);
    sentinelServer = newServer(clientLoops, sentinelClients);
    LongScripts scripts = engine.observer().incidents().scripts();
    scripts.attachTo(new ScriptRequests(transport.pubSub()));
    peerServer =
        new PeerServer(
            peers,
            raftLoop,
            contextOf(raftLoop),
            incoming.onPart(),
            table,
            incoming.isMember(),
            transport::met,
            (from, message) -> {
              transport.heard(from);
              incoming.onMessage().accept(from, message);
            },
            incoming.onGossip(),
            request -> {
              if (request.kind() == PubSubRequest.Kind.SCRIPTS) {
                return ScriptRequests.answer(request, scripts);
              }
              SubscriberCounts answer = engine.exchange().answer(request);
              threads.apply().execute(engine.exchange()::deliver);
              return answer;
            },
            engine.subscribers()::onMessage,
            incoming.responder());
    engine.exchange().attachTo(transport.pubSub());
    engine.subscribers().attachTo(transport.pubSub()::send);
  }

  private ClientServer newServer(EventLoopGroup loops, Connections connections) {
    return new ClientServer(
        peers.sockets(),
        peers.tls(),
        loops,
        channel -> contextOf(channel.eventLoop()),
        config,
        connections);
  }

  public PushMemory pushMemory() {
    return pushMemory;
  }

  /** The links to the peers. */
  public NettyTransport transport() {
    return transport;
  }

  private LoopContext contextOf(EventExecutor loop) {
    LoopContext context = contexts.get(loop);
    if (context == null) {
      throw new IllegalStateException("no context for " + loop);
    }
    return context;
  }

  /** Opens the peer port, if the node has one. */
  public void listenForPeers(Member self, ServerConfig initial) {
    int given = initial.get(Directives.CLUSTER_PORT);
    int wanted = given == 0 ? self.peerPort() : given;
    if (wanted != 0) {
      peerPort = bound(listen(() -> peerServer.listen(self.host(), wanted)));
    }
  }

  /** Begins to connect to the peers. */
  public void connect() {
    raftLoop.execute(transport::open);
  }

  /** Opens the client ports and the Unix socket. */
  public void listenForClients(Member self, ServerConfig initial) {
    PortKind ofPort = kindOfPort(initial);
    for (BindAddress address : peers.sockets().toBind(initial.get(Directives.BIND))) {
      try {
        // A free port that the system chooses for port 0 is the same on every address.
        int port = redirectPort == 0 ? initial.get(Directives.PORT) : redirectPort;
        redirectPort = listen(address, port, ofPort);
        maybeListen(address, TlsDirectives.extraPort(initial), ofPort);
        proxyPort = maybeListen(address, initial.get(Directives.PROXY_PORT), PortKind.PROXY);
        sentinelPort =
            maybeListen(address, initial.get(Directives.SENTINEL_PORT), PortKind.SENTINEL);
        replicaPort =
            maybeListen(address, initial.get(Directives.SENTINEL_REPLICA_PORT), PortKind.REPLICA);
      } catch (UncheckedIOException e) {
        if (!address.isOptional()) {
          throw e;
        }
      }
    }
    if (!initial.get(Directives.UNIXSOCKET).isEmpty()) {
      listenOnUnixSocket(initial);
    }
    if (self.peerPort() != 0 && NetworkRules.choosesReplicaPort(initial, self.host())) {
      replicaPort = listenOnChosenReplicaPort(new BindAddress(self.host(), false));
    }
  }

  /** The kind of the port that the directive {@code port} names. */
  private static PortKind kindOfPort(ServerConfig config) {
    if (!config.get(Directives.CLUSTER_ENABLED)) {
      return PortKind.PROXY;
    }
    return config.get(Directives.CLUSTER_PRIMARIES).equals(Directives.ALL_NODES)
        ? PortKind.PRIMARY
        : PortKind.REDIRECT;
  }

  private void listenOnUnixSocket(ServerConfig initial) {
    UnixSocketFile file = new UnixSocketFile(initial.get(Directives.UNIXSOCKET));
    try {
      file.deleteIfStale();
      listen(() -> clientServer.listen(file.path()));
      file.setGroup(initial.get(Directives.UNIXSOCKETGROUP));
      file.setPermissions(initial.get(Directives.UNIXSOCKETPERM));
    } catch (IOException | UncheckedIOException e) {
      throw new UncheckedIOException(
          new IOException(
              "unixsocket " + file.path() + " cannot be bound: " + FileFault.describe(e), e));
    }
  }

  /** Prefers the same port at each start, because some clients reconnect without asking again. */
  private int listenOnChosenReplicaPort(BindAddress address) {
    int usual = FIRST_HIGH_PORT + Math.floorMod(peers.identity().incarnation(), HIGH_PORTS);
    try {
      return listen(address, usual, PortKind.REPLICA);
    } catch (UncheckedIOException taken) {
      return listen(address, 0, PortKind.REPLICA);
    }
  }

  private int maybeListen(BindAddress address, int port, PortKind portKind) {
    return port == 0 ? 0 : listen(address, port, portKind);
  }

  private int listen(BindAddress address, int port, PortKind portKind) {
    ClientServer server = portKind == PortKind.SENTINEL ? sentinelServer : clientServer;
    try {
      return bound(listen(() -> server.listen(address.resolve(port), portKind)));
    } catch (UncheckedIOException e) {
      String where = "port " + port + " on " + address.host();
      throw new UncheckedIOException(
          new IOException(where + " cannot be bound: " + FileFault.describe(e), e));
    }
  }

  private interface Bind {
    Channel bind() throws InterruptedException;
  }

  @SuppressWarnings("ThrowSpecificity") // Netty throws an undeclared checked exception.
  private Channel listen(Bind bind) {
    try {
      Channel channel = bind.bind();
      listeners.add(channel);
      return channel;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    } catch (Exception e) {
      throw new UncheckedIOException(e instanceof IOException io ? io : new IOException(e));
    }
  }

  private static int bound(Channel listener) {
    return ((InetSocketAddress) listener.localAddress()).getPort();
  }

  public int redirectPort() {
    return redirectPort;
  }

  public int proxyPort() {
    return proxyPort;
  }

  /** The port that takes every command of a plain client; 0: there is none. */
  public int plainPort() {
    ServerConfig now = config.current();
    boolean isPlain = !now.get(Directives.CLUSTER_ENABLED) || ListenAddress.isStandalone(now);
    return proxyPort == 0 && isPlain ? redirectPort : proxyPort;
  }

  /** The port that answers like Redis Sentinel; 0: there is none. */
  public int sentinelPort() {
    return sentinelPort;
  }

  /** The port that Sentinel names for this node as a replica; 0: there is none. */
  public int replicaPort() {
    return replicaPort;
  }

  public int peerPort() {
    return peerPort;
  }

  public FrameCompressor compressor() {
    return compressor;
  }

  public NodeTls tls() {
    return peers.tls();
  }

  public TrafficCounters traffic() {
    return traffic;
  }

  /** Has no effect without the directive dev. */
  public PeerFaults faults() {
    return faults;
  }

  /** The clients of the redirect port and the proxy port. */
  public ClientRegistry clients() {
    return clients;
  }

  public ClientRegistry sentinelClients() {
    return sentinelClients;
  }

  /** Whether the sentinel port turns client libraries away: see {@code Connections.turnsAway}. */
  public void setSentinelIsolated(boolean isIsolated) {
    sentinelClients.setRefusingHandshakes(isIsolated);
  }

  /**
   * Disconnects the clients of all ports but the redirect port, so that they ask Sentinel again.
   *
   * @param includesAll if false, only clients that need the cluster are disconnected
   */
  public void disconnectPlainClients(boolean includesAll) {
    clients.disconnectPlain(includesAll);
    if (includesAll) {
      sentinelClients.disconnectPlain(true); // Some clients subscribe at only one Sentinel.
    }
  }

  /**
   * Stops accepting commands from clients. Returns when all accepted commands are answered, or
   * after {@code maxMillis}. Must not be called on an event loop.
   */
  public void finish(long maxMillis) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(maxMillis);
    contexts.values().forEach(context -> context.dispatcher().stopTaking());
    clients.stopWaiting();
    while (!isIdle() && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  private boolean isIdle() {
    try {
      for (Map.Entry<EventExecutor, LoopContext> each : contexts.entrySet()) {
        if (!each.getKey().submit(each.getValue()::isIdle).get()) {
          return false;
        }
      }
      // A follower closes its link when it knows the new leader, and has all replies of this one.
      // Until then it may forward a message, and could not find out that it was never sent.
      return leadership.present().isSelf() || !raftLoop.submit(peerServer::hasForwardLinks).get();
    } catch (ExecutionException | RejectedExecutionException e) {
      return true; // The loop has ended, and can answer no client.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** On the raft loop, once a tick. */
  public void tick(int count) {
    standstills.tick();
    transport.pubSub().tick();
    if (loopTicks.advance(count)) {
      for (LoopContext context : contexts.values()) {
        context.loop().execute(context::tick);
      }
    }
    dismissal.tick();
    if (seconds.advance(count)) {
      transport.sendGossip();

      clients.check(System.nanoTime());
      sentinelClients.check(System.nanoTime());
    }
  }

  /** No more ticks will come. Any thread. */
  public void stopTicks() {
    standstills.stop();
  }

  /** How many ticks after the last one may be skipped. */
  public int idleTicks() {
    if (dismissal.needsTicks()) {
      return 0;
    }
    for (LoopContext context : contexts.values()) {
      if (context.needsTicks()) {
        return Math.min(loopTicks.idleTicks(), seconds.idleTicks());
      }
    }
    return seconds.idleTicks();
  }

  /** Whether a client was active in the last second, or waits for a reply. */
  public boolean hasWaitingClients() {
    for (LoopContext context : contexts.values()) {
      if (context.needsTicks() || context.hadUnansweredCommands()) {
        return true;
      }
    }
    return false;
  }

  /** Closes all ports and connections. */
  public void close() {
    listeners.forEach(listener -> listener.close().syncUninterruptibly());
    peerServer.close();
    clients.forEach(Connection::close);
    sentinelClients.forEach(Connection::close);
    if (!raftLoop.isShuttingDown()) {
      raftLoop.execute(transport::close);
    }
    peers.tls().close();
  }
}
