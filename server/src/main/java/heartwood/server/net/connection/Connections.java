package heartwood.server.net.connection;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.Connection;
import heartwood.engine.command.PortKind;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.tracking.TrackingTable;
import heartwood.resp.netty.FrameLimits;
import heartwood.server.command.ClientRegistry;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.OutputLimits;
import heartwood.server.report.Refusals;
import java.time.Clock;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The connected clients of one service, either data or Sentinel, and their limits. Thread-safe. */
public final class Connections implements ClientRegistry {
  private final LiveConfig config;
  private final Clock clock;
  private final ClientService service;
  private final TrackingTable trackingTable;
  private final TrafficCounters statistics;
  private final Refusals refusals;
  private final SlowReaders slowReaders;
  private final Map<Long, SocketClient> clients = new ConcurrentSkipListMap<>();
  private final ClientQuota quota;
  private final ClientTally tally = new ClientTally();
  private volatile boolean isRefusingHandshakes;
  private volatile UserRates rates;

  /**
   * @param clock the wall clock, for idle times and CLIENT LIST
   */
  public Connections(
      LoopContext.Shared node,
      ClientService service,
      LiveConfig config,
      Clock clock,
      TrafficCounters statistics,
      ClientQuota quota) {
    this.config = config;
    this.clock = clock;
    this.service = service;
    this.trackingTable = node.engine().trackingTable();
    this.statistics = statistics;
    this.refusals = node.engine().observer().incidents().refusals();
    this.slowReaders = new SlowReaders(node.replyMemory());
    this.quota = quota;
    rates = new UserRates(config.get(Directives.USER_RATE_LIMIT));
    config.onChange(changed -> followRates());
  }

  private synchronized void followRates() {
    rates = rates.following(config.get(Directives.USER_RATE_LIMIT));
  }

  /**
   * Makes the connection of a new socket, and returns what takes its events. On its loop.
   *
   * @param standstills how many standstills of the process certainly came before it was opened
   */
  public ClientSocket.Listener accept(
      ClientSocket socket, LoopContext context, PortKind portKind, long standstills) {
    return newClient(socket, context, portKind, standstills).reader();
  }

  SocketClient newClient(
      ClientSocket socket, LoopContext context, PortKind portKind, long standstills) {
    statistics.connections.increment();
    long id = quota.lastId.incrementAndGet();
    SocketClient client = new SocketClient(id, socket, context, portKind, this, standstills);
    context.dispatcher().logins().greet(client.state());
    clients.put(id, client);
    return client;
  }

  /** The number by which history knows a client's connection. */
  long connectionOf(long clientId) {
    return quota.firstConnection + clientId;
  }

  void forget(SocketClient client) {
    clients.remove(client.id());
  }

  /**
   * To be called once a second, always by the same thread. Disconnects clients that are idle or do
   * not read their replies.
   *
   * @param nowNanos by the clock of the loops
   */
  public void check(long nowNanos) {
    SocketClient slowest = slowReaders.check(clients.values());
    if (slowest != null) {
      slowest.loop().execute(slowest::cutForRoom);
    }
    rates.dropIdle(nowNanos);
    long nowMillis = nowMillis();
    long idleMillis = TimeUnit.SECONDS.toMillis(config.get(Directives.TIMEOUT));
    long loginMillis = TimeUnit.SECONDS.toMillis(config.get(Directives.LOGIN_TIMEOUT));
    boolean isMemoryScarce = requestMemory().isScarce();
    for (SocketClient client : clients.values()) {
      ClientDeadlines deadlines = client.deadlines();
      if (client.isLeaving()) {
        client.loop().execute(() -> deadlines.checkWhileLeaving(nowMillis));
      }
      if (client.reader().awaitsOwnEvent()) {
        client.loop().execute(client.reader()::ensureWakeUp);
      }
      if (isMemoryScarce && client.queryBytes() > 0) {
        client.loop().execute(client.reader()::requireProgress);
      }
      if (loginMillis > 0 && nowMillis - client.createdMillis() > loginMillis) {
        deadlines.requireLogin();
      }
      OutputLimits.Limit limit = outputLimit(client);
      if (idleMillis > 0 || !limit.isNone()) {
        client.loop().execute(() -> deadlines.check(nowMillis, idleMillis, limit));
      }
    }
  }

  /** Ends all waits for elements, because the node is stopping. */
  public void stopWaiting() {
    for (SocketClient client : clients.values()) {
      if (!client.loop().isStopping()) {
        client.loop().execute(client::stopWaiting);
      }
    }
  }

  public void setRefusingHandshakes(boolean isRefusing) {
    isRefusingHandshakes = isRefusing;
  }

  /**
   * Whether a client that sends this command is disconnected. Lettuce asks the next Sentinel only
   * if it cannot connect to this one. A reply that names no master is not enough.
   */
  boolean turnsAway(CommandSpec spec) {
    return isRefusingHandshakes && spec.has(CommandTrait.HANDSHAKE);
  }

  /**
   * Disconnects the clients of all ports but the redirect port, so that they ask Sentinel again.
   *
   * @param includesAll if false, only clients that need the cluster are disconnected
   */
  public void disconnectPlain(boolean includesAll) {
    for (SocketClient client : clients.values()) {
      if (!client.portKind().isCluster()) {
        client.loop().execute(() -> client.leaveIsolatedNode(includesAll));
      }
    }
  }

  /**
   * Closes the connections once their commands are answered, because this node was removed.
   *
   * @param includesAll if false, only clients that need the cluster are disconnected
   */
  void dismiss(boolean includesAll) {
    for (SocketClient client : clients.values()) {
      client.loop().execute(() -> client.leaveRemovedNode(includesAll));
    }
  }

  FrameLimits frameLimits() {
    return FrameLimits.DEFAULT
        .withMaxBulkBytes(bounded(config.get(Directives.PROTO_MAX_BULK_LEN)))
        .withMaxRequestBytes(bounded(config.get(Directives.CLIENT_QUERY_BUFFER_LIMIT)))
        .withMaxArgumentCount(MemoryBounds.MAX_ARGUMENTS);
  }

  private static long bounded(long bytes) {
    return Math.min(bytes, MemoryBounds.MAX_COMMAND_BYTES);
  }

  /** Whether a client that has not logged in may not have a buffer of this size. */
  boolean isOverLoginLimit(long bufferBytes) {
    long limit = config.get(Directives.LOGIN_BUFFER_LIMIT);
    return limit > 0 && bufferBytes > limit;
  }

  /** How many bytes of replies a client may leave unread. */
  OutputLimits.Limit outputLimit(SocketClient client) {
    return config
        .get(Directives.CLIENT_OUTPUT_BUFFER_LIMIT)
        .of(
            client.isSubscriber()
                ? OutputLimits.ClientClass.PUBSUB
                : OutputLimits.ClientClass.NORMAL);
  }

  @Nullable SocketClient find(long id) {
    return clients.get(id);
  }

  RequestMemory requestMemory() {
    return quota.requestMemory;
  }

  UserRates rates() {
    return rates;
  }

  ClientService service() {
    return service;
  }

  TrackingTable trackingTable() {
    return trackingTable;
  }

  public TrafficCounters statistics() {
    return statistics;
  }

  public Refusals refusals() {
    return refusals;
  }

  long nowMillis() {
    return clock.millis();
  }

  @Override
  public ClientRegistry.Totals totals() {
    return tally.totals();
  }

  ClientTally tally() {
    return tally;
  }

  @Override
  public int count() {
    return clients.size();
  }

  @Override
  public void forEach(Consumer<Connection> consumer) {
    clients.values().forEach(consumer);
  }
}
