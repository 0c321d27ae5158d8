package heartwood.server.net.connection;

import heartwood.engine.command.ClientState;
import heartwood.engine.command.CommandAction;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Moment;
import heartwood.engine.command.PortKind;
import heartwood.engine.command.RawOutput;
import heartwood.engine.keyspace.author.SenderText;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.net.reply.ReplyMemory;
import heartwood.server.report.Refusal;
import heartwood.storage.Sender;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client that is connected to this node. Confined to its event loop, except for the methods of
 * {@link Connection} that any thread may call.
 */
final class SocketClient extends LoopClient implements Connection {
  private static final Logger logger = LoggerFactory.getLogger(SocketClient.class);

  /**
   * Replies below this size count as sent at once, because a completion listener would cost too
   * much.
   */
  private static final int MIN_WATCHED_BYTES = 4096;

  private static final int MAX_PART_BYTES = 1 << 20;

  /** A closed connection ends this many subscriptions, and then lets the loop serve others. */
  private static final int NAMES_A_SLICE = 4000;

  private static final long SLICE_PAUSE_NANOS = 1_000_000;

  /** How long CLIENT KILL, or UNBLOCK during a pause, waits for the leader to end a wait. */
  private static final long MAX_CONFIRMATION_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final long id;
  private final ClientSocket socket;
  private final ClientSocket.Addresses addresses;
  private final PortKind portKind;
  private final Connections server;
  private final ClientState state = new ClientState(false);
  private final long createdMillis;
  private final RequestReader reader;
  private final ClientOutput output;
  private final ClientPushes pushes;
  private final ClientDeadlines deadlines;
  private final ClientTally.Share tallied;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile long lastRequestMillis;
  private volatile @Nullable CommandSpec lastCommand;
  private volatile long queryBytes;
  private volatile boolean isDropReported;
  private boolean isFlushListed;

  /** Null until it is needed, which it never is for most connections that only read. */
  private @Nullable Sender sender;

  /** The bytes of all pushes that were written to the socket. Only the loop writes it. */
  private volatile long sentPushBytes;

  private volatile boolean isClosing;
  private volatile boolean isTakenOver;

  /** Whether the client has sent a command that is not only about its connection or this node. */
  private boolean hasUsedCluster;

  SocketClient(
      long id,
      ClientSocket socket,
      LoopContext context,
      PortKind portKind,
      Connections server,
      long standstills) {
    super(context);
    this.id = id;
    this.socket = socket;
    this.addresses = socket.addresses();
    this.portKind = portKind;
    this.server = server;
    this.createdMillis = server.nowMillis();
    this.lastRequestMillis = createdMillis;
    tallied = server.tally().new Share(this);
    output = new ClientOutput(socket, context.pushes().memory(), this::onDrained);
    reader = new RequestReader(this, socket, server, standstills);
    pushes = new ClientPushes(this, server);
    deadlines = new ClientDeadlines(this, server);
  }

  RequestReader reader() {
    return reader;
  }

  ClientOutput output() {
    return output;
  }

  ClientPushes pushes() {
    return pushes;
  }

  ClientDeadlines deadlines() {
    return deadlines;
  }

  /** Releases all that the node keeps for the client. */
  void onClosed() {
    try {
      release();
    } finally {
      blocked().onUnblockMissed();
      closed.complete(null);
    }
  }

  private void release() {
    tallied.close();
    releasePendingReply();
    stopMonitoringAndTracking();
    pushes.discard();
    unsubscribeInSlices();
    state.tracking().receiver(late -> {}); // Its tracked keys may long outlive it.
    server.forget(this);
    leaveLeader();
    onLeft();
  }

  /** Tells the leader, if it knows the client, that the connection has closed. */
  void leaveLeader() {
    if (hasForwarded) {
      hasForwarded = false;
      context().forwarder().forget(this);
    }
  }

  private void unsubscribeInSlices() {
    server.service().registry().leave(state.subscriptions(), NAMES_A_SLICE);
    if (state.subscriptions().isAny() && !loop().isStopping()) {
      loop().schedule(this::unsubscribeInSlices, SLICE_PAUSE_NANOS);
    }
  }

  // ---- As its dispatcher sees it ----

  @Override
  public Connection connection() {
    return this;
  }

  @Override
  public CommandTable commands(CommandTable ofData) {
    return server.service().commands();
  }

  @Override
  public boolean isGone() {
    return !socket.isOpen();
  }

  @Override
  public boolean isLeaving() {
    return deadlines.isLeaving();
  }

  @Override
  public boolean isFromBeforeStandstill() {
    return reader.isFromBeforeStandstill();
  }

  @Override
  protected void resume() {
    reader.resume();
  }

  @Override
  public void onCommandEnded() {
    tallied.onChanged();
    releasePendingReply();
    pushes.rules().release();
  }

  @Override
  public void onPaused() {
    reader.onPaused();
  }

  @Override
  public boolean isPaused() {
    return reader.isPaused();
  }

  @Override
  public void onPausedAtLeader() {
    reader.onPausedAtLeader();
    tallied.onChanged();
  }

  @Override
  void beforeReply() {
    pushes.takeAll();
  }

  @Override
  void onDelivered() {
    pushes.rules().release();
    reader.onDelivered();
    tallied.onChanged();
    maybeClose();
  }

  private void onSending(int length, int count) {
    server.statistics().commands.add(count);
    countBytes(length);
    flushLater();
  }

  private void countBytes(int length) {
    server.statistics().writtenBytes.add(length);
    state.totals().onWritten(length);
    reader.pace().onSent(state, length);
  }

  /** Lists the client for the loop's next flush. */
  void flushLater() {
    if (!isFlushListed) {
      isFlushListed = true;
      context().flushLater(this);
    }
  }

  /** Sends a push after everything sent before, beginning with the next flush. */
  void send(SharedPush push) {
    if (pushes.isOpen() && !isTakenOver) {
      output.write(push.encoded(state.version(), context().pushes().encoder()));
      flushLater();
    }
  }

  private void onDrained() {
    if (output.canSend()) {
      pushes.serveLater();
    }
  }

  @Override
  void send(CompositeByteBuf large) {
    onSending(large.readableBytes(), 1);
    for (ByteBuf part : large.decompose(0, large.readableBytes())) {
      int length = part.readableBytes();
      output.write(part.retain(), () -> account().onTaken(length));
    }
  }

  @Override
  void send(byte[] bytes, int offset, int length, int count) {
    onSending(length, count);
    if (length >= MIN_WATCHED_BYTES) {
      sendParts(bytes, offset, length);
      return;
    }
    try {
      if (length > 0) {
        output.write(copy(bytes, offset, length), null);
      }
    } finally {
      account().onTaken(length);
    }
  }

  /** Writes in parts, so that memory is freed, and counted as free, while the client reads. */
  private void sendParts(byte[] bytes, int offset, int length) {
    int sent = 0;
    try {
      while (sent < length) {
        int part = Math.min(MAX_PART_BYTES, length - sent);
        ByteBuf copy = copy(bytes, offset + sent, part);
        sent += part;
        output.write(copy, () -> account().onTaken(part));
      }
    } finally {
      account().onTaken(length - sent); // 0, unless memory ran out.
    }
  }

  private ByteBuf copy(byte[] bytes, int offset, int length) {
    return socket.allocate(length).writeBytes(bytes, offset, length);
  }

  @Override
  void disconnect() {
    socket.close();
  }

  void flush() {
    isFlushListed = false;
    boolean wasFull = output.isFullOfReplies();
    int pushedBytes = output.flush();
    if (pushedBytes > 0) {
      long before = sentPushBytes;
      sentPushBytes = before + pushedBytes;
      countBytes(pushedBytes);
      onDrained();
    }
    if (wasFull && !output.isFullOfReplies()) {
      loop().execute(reader::onWritabilityChanged);
    }
    tallied.onChanged();
    long waiting = replyBytes(); // Usually 0, which saves looking up the limit.
    if (waiting > 0 && server.outputLimit(this).isOverHard(waiting)) {
      cutAtOutputLimit("unread replies exceed the hard client-output-buffer-limit");
    } else if (waiting > 0
        && unreadReplyBytes() > ReplyMemory.SMALL_BYTES
        && context().replyMemory().isOverflowing()) {
      cutForRoom();
    } else if (waiting > 0) {
      deadlines.limitBeforeLogin(waiting);
    }
  }

  /** Writes as much as the socket takes, because it is about to close. */
  void flushLast() {
    do {
      output.flush();
    } while (output.canSend());
  }

  /** A count that changes whenever the client has taken replies or pushes. Any thread. */
  long takenBytes() {
    return account().takenBytes() + sentPushBytes;
  }

  /** Disconnects the client because its requests use memory that other clients need. */
  void evict(String reason) {
    isClosing = true; // Input that still arrives begins in the middle of a request.
    server.statistics().evictedClients.increment();
    reportDrop(Refusal.CLIENT_MEMORY);
    logger.warn(
        "client evicted client={} user={} requestBytes={} reason=\"{}\"",
        address(),
        user(),
        queryBytes,
        reason);
    socket.close();
  }

  /** Disconnects the client because its unread replies use memory that other clients need. */
  void cutForRoom() {
    if (reportDrop(Refusal.CLIENT_MEMORY)) {
      server.statistics().evictedClients.increment();
    }
    logger.warn(
        "client disconnected, its unread replies use too much memory client={} waitingBytes={}",
        address(),
        replyBytes());
    socket.close();
  }

  /** Disconnects the client if it {@link #mustLeave}, because this node reaches no leader. */
  void leaveIsolatedNode(boolean includesAll) {
    if (mustLeave(includesAll)) {
      flushLast();
      cut("this node reaches no leader");
    }
  }

  /** Closes the connection after its replies if it {@link #mustLeave}. */
  void leaveRemovedNode(boolean includesAll) {
    if (mustLeave(includesAll) && (!isClosing() || inFlight().hasReturned())) {
      stopWaiting();
      dropRest();
    }
  }

  /**
   * Whether the client must leave a node that cannot serve. A client that is frozen at a fixed
   * revision stays: it needs no leader, and a new connection would not be frozen.
   *
   * @param includesAll if false, a client that has only inspected the node stays too
   */
  private boolean mustLeave(boolean includesAll) {
    boolean isDependent = hasUsedCluster || state.subscriptions().isAny();
    return (includesAll || isDependent) && !(state.frozenAt() instanceof Moment.Resolved);
  }

  void cutAtOutputLimit(String reason) {
    if (reportDrop(isSubscriber() ? Refusal.SLOW_SUBSCRIBER : Refusal.SLOW_CLIENT)) {
      server.statistics().disconnectionsByOutputLimit.increment();
    }
    cut(reason);
    pushes.discard(); // With TLS, closing a full socket takes seconds.
  }

  /**
   * Counts this client once, although more messages may arrive before it closes. Returns false if
   * it was counted before. Any thread.
   */
  boolean reportDrop(Refusal kind) {
    if (isDropReported) {
      return false;
    }
    isDropReported = true;
    server.refusals().add(kind, this);
    return true;
  }

  void cut(String reason) {
    logger.debug("client disconnected client={} reason=\"{}\"", address(), reason);
    socket.close();
  }

  /** Closes when all commands are answered, and reads nothing more. */
  @Override
  public void closeAfterReply() {
    isClosing = true;
    loop().execute(this::maybeClose);
  }

  boolean isClosing() {
    return isClosing || isTakenOver;
  }

  @Override
  public RawOutput takeOver() {
    isTakenOver = true;
    output.handOver();
    return socket.blockingOutput();
  }

  boolean isTakenOver() {
    return isTakenOver;
  }

  private void maybeClose() {
    if (isClosing && unansweredCount() == 0) {
      output.write(Unpooled.EMPTY_BUFFER, reader::onLastReplyWritten);
      socket.flush();
    }
  }

  void onRequest(long nowMillis, int unreadBytes) {
    lastRequestMillis = nowMillis;
    queryBytes = unreadBytes;
    tallied.onChanged();
  }

  @Override
  public void onCalled(CommandSpec spec) {
    lastCommand = spec;
  }

  @Override
  public void onCommand(CommandSpec spec) {
    deadlines.hasLoggedIn(); // The command may be RESET.
    hasUsedCluster |= !(spec.action() instanceof CommandAction.OnConnection);
    if (portKind == PortKind.SENTINEL && server.turnsAway(spec)) {
      cut("this node reaches no leader");
    }
  }

  // ---- As commands see it ----

  @Override
  public long id() {
    return id;
  }

  @Override
  public String address() {
    return addresses.remote();
  }

  @Override
  public Sender sender() {
    if (sender == null) {
      sender = new Sender(server.connectionOf(id), SenderText.addressOf(address()));
    }
    return sender;
  }

  @Override
  public String localAddress() {
    return addresses.local();
  }

  @Override
  public PortKind portKind() {
    return portKind;
  }

  @Override
  public boolean isUnixSocket() {
    return addresses.isUnixSocket();
  }

  @Override
  public long createdMillis() {
    return createdMillis;
  }

  @Override
  public long lastRequestMillis() {
    return lastRequestMillis;
  }

  @Override
  public @Nullable CommandSpec lastCommand() {
    return lastCommand;
  }

  @Override
  public long queryBytes() {
    return queryBytes;
  }

  @Override
  public long replyBytes() {
    return output.pendingBytes();
  }

  /** The part of {@link #replyBytes} that is not pushes. Any thread. */
  long unreadReplyBytes() {
    return output.pendingBytes() - output.pendingPushBytes();
  }

  @Override
  public ClientState state() {
    return state;
  }

  @Override
  public void beginMonitoring() {
    state.monitoring(true);
    context().dispatcher().observer().monitors().add(pushes.rules());
  }

  @Override
  public void leaveModes() {
    stopMonitoringAndTracking();
    server.service().registry().leave(state.subscriptions());
  }

  private void stopMonitoringAndTracking() {
    state.monitoring(false);
    context().dispatcher().observer().monitors().remove(pushes.rules());
    server.trackingTable().stop(state.tracking());
  }

  @Override
  public CompletableFuture<Boolean> unblock(boolean withError) {
    long wait = blocked().number();
    return CompletableFuture.supplyAsync(() -> unblock(wait, withError), loop())
        .thenCompose(Function.identity());
  }

  private CompletableFuture<Boolean> unblock(long wait, boolean withError) {
    boolean isWaiting = wait == blocked().number() && !isGone();
    if (!isWaiting || !context().dispatcher().tryUnblock(this, withError)) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> unblocked = blocked().unblocked();
    loop().schedule(() -> confirmIfPaused(unblocked), MAX_CONFIRMATION_NANOS);
    return unblocked;
  }

  /**
   * A paused leader ends the wait only after its pause. It reports only the start of a pause, so
   * this node cannot tell at once whether a confirmation will come.
   */
  private void confirmIfPaused(CompletableFuture<Boolean> unblocked) {
    if (reader.isPausedAtLeader()) {
      unblocked.complete(true);
    }
  }

  @Override
  public CompletableFuture<Void> kill() {
    state.onKilled();
    loop().execute(() -> guard(this::closeKilled));
    return closed;
  }

  /**
   * The leader does not confirm that it knows of a close, so it could still serve the client from a
   * later push. Its reply to the end of the wait does confirm that.
   */
  private void closeKilled() {
    if (isWaitingForElements() && lane() == Lane.FORWARD) {
      isClosing = true;
      stopWaiting();
      loop().schedule(socket::close, MAX_CONFIRMATION_NANOS);
    } else {
      socket.close();
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
