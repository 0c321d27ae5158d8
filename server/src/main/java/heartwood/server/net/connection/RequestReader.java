package heartwood.server.net.connection;

import heartwood.engine.command.spec.AsciiWords;
import heartwood.resp.ProtocolException;
import heartwood.resp.Request;
import heartwood.resp.netty.RespDecoder;
import heartwood.server.dispatch.client.Outcome;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads requests from a client's socket and dispatches them. Confined to the event loop.
 *
 * <p>A request that must wait stays in the buffer undecoded, together with everything after it.
 * That keeps the client's order without a queue, and the client's own socket slows it down when it
 * sends faster than it is answered.
 *
 * <p>TCP does not tell whether a client has gone, or has only closed its sending side and still
 * reads. One that has gone may send its writes again, so they must not run later. A client counts
 * as gone if CLIENT PAUSE holds its command, as in Redis, or if it has waited in vain before it
 * closed. Any other client gets all its replies.
 */
final class RequestReader implements ClientSocket.Listener {
  private static final Logger logger = LoggerFactory.getLogger(RequestReader.class);

  /** How much is read ahead while a request waits. */
  private static final int MAX_READ_AHEAD_BYTES = 64 * 1024;

  /**
   * A read of this size may have ended at the limit of a buffer, and not at a pause of the client.
   */
  private static final int LARGE_READ_BYTES = 16 * 1024;

  /** Longer input is kept in pieces of this length. */
  private static final int PIECE_BYTES = 1 << 20;

  /** A client that closes after this many ticks without traffic has timed out: 0.2 to 0.3 s. */
  private static final int GIVE_UP_TICKS = 3;

  /** While memory is scarce, a client has this long for each 64 KB of its request. */
  private static final int MAX_STALLED_TICKS = 20;

  /** While memory is scarce, a large request may wait this long to be dispatched. */
  private static final int MAX_HELD_TICKS = 600;

  private static final String TOO_LARGE =
      "Protocol error: the request is too large for client-query-buffer-limit or the memory of this node, so send it in parts: ";

  private final SocketClient client;
  private final ClientSocket socket;
  private final Connections server;
  private final LoopContext context;
  private final RespDecoder decoder;
  private final ClientPace pace;
  private final RequestMemory.Share memory;
  private final InputBursts bursts;

  /** The bytes that the socket has delivered in this turn. */
  private long turnBytes;

  /** How many standstills of the process certainly came before the client's pipeline. */
  private long pipelineStandstills;

  private @Nullable ByteBuf unread;

  /** Why the request at the head of the buffer is held; {@link Outcome#TAKEN} if none is. */
  private volatile Outcome hold = Outcome.TAKEN;

  /** How often a held request was offered again. */
  private long resumeCount;

  private boolean isReading = true;
  private boolean isDecoding;

  /** The client has closed its sending side, and may still wait for replies. */
  private boolean isInputOver;

  /** A request was too large, and the rest of it may still arrive. */
  private boolean isDraining;

  /** The client has its last reply, and only its own close is awaited. */
  private boolean isOutputOver;

  /** CLIENT PAUSE holds the client's oldest forwarded command. */
  private volatile boolean isPausedAtLeader;

  /** CLIENT PAUSE has held the request at the head of the buffer. */
  private volatile boolean isPausedHere;

  /** When the client last sent something or got a reply, by {@link LoopContext#tickCount}. */
  private long lastTrafficTick;

  /** When the request at the head of the buffer began, or last grew by 64 KB. */
  private long lastProgressTick;

  RequestReader(SocketClient client, ClientSocket socket, Connections server, long standstills) {
    this.client = client;
    this.socket = socket;
    this.server = server;
    this.context = client.context();
    this.pace = new ClientPace(server, context.loop(), client.portKind(), client::wake);
    this.memory = server.requestMemory().new Share(this::onMemoryGranted);
    this.bursts = new InputBursts(context, standstills);
    this.pipelineStandstills = standstills;
    this.decoder = new RespDecoder(server.frameLimits(), false);
  }

  // ---- Events of the socket ----

  @Override
  public void onBytes(ByteBuf bytes) {
    server.statistics().readBytes.add(bytes.readableBytes());
    lastTrafficTick = context.tickCount();
    ByteBuf rest = unread;

    turnBytes += bytes.readableBytes();
    if (bursts.onRead(rest != null) && client.pipeline().onInputAfterDrain()) {
      pipelineStandstills = bursts.standstills();
    }
    client.state().totals().onRead(bytes.readableBytes());
    if (rest == null
        || rest.readableBytes() % RequestMemory.SMALL_BYTES + bytes.readableBytes()
            >= RequestMemory.SMALL_BYTES) {
      lastProgressTick = lastTrafficTick;
    }
    try {
      unread = rest == null ? bytes : append(rest, bytes);
      decodeAll();
    } catch (RuntimeException | Error fault) {
      client.fail(fault);
    }
  }

  @Override
  public void onReadComplete() {
    bursts.onReadComplete(turnBytes >= LARGE_READ_BYTES);
    turnBytes = 0;
    context.flushAll();
  }

  @Override
  public void onWritabilityChanged() {
    if (client.output().isWritable()) {
      client.guard(this::resume);
    }
    adjustReading();
  }

  @Override
  public void onInputShutdown() {
    client.guard(this::endInput);
    if (client.isGone()) {
      client.guard(
          client::leaveLeader); // Before any later push. The event of the close is too late.
    }
  }

  private void endInput() {
    isInputOver = true;
    if (isOutputOver) {
      socket.close();
      return;
    }
    client.deadlines().beginToLeave(server.nowMillis());
    boolean hasTimedOut =
        context.tickCount() - lastTrafficTick >= GIVE_UP_TICKS
            && client.replyBytes() == 0
            && client.state().wantsReply(); // With CLIENT REPLY OFF it waits for nothing.
    if (hasTimedOut && hold.isHeld() && !client.isClosing()) {
      logger.info("waiting commands dropped, their client has left client={}", client.address());
    }
    if (isPausedAtLeader || (hasTimedOut && context.forwarder().hasPendingEffects(client))) {
      flushAndClose(); // The leader then drops the commands that it holds.
    } else if (hasTimedOut && !client.isClosing()) {
      client.onGaveUp();
    } else {
      resume(); // Finds out whether a held request is paused.
    }
    maybeFinish();
  }

  @Override
  public void onClosed() {
    client.guard(client::onClosed);
    dropInput();
  }

  // ---- Events of the client ----

  /** A command was answered. */
  void onDelivered() {
    if (isPausedAtLeader) { // Writing a volatile field costs more than reading it.
      isPausedAtLeader = false;
    }
    lastTrafficTick = context.tickCount();
    if (isInputOver && !isDecoding) {
      maybeFinish();
    }
    if (hold.isHeld() && !isDecoding) {
      context.loop().execute(this::resumeGuarded);
    }
  }

  private void resumeGuarded() {
    client.guard(this::resume);
  }

  /** Offers the held request again. */
  void resume() {
    if (hold.isHeld()) {
      hold = Outcome.TAKEN;
      resumeCount++;
      context.standstills(); // The request may have waited through one.
      decodeAll();
      maybeFinish();
      context.flushAll();
    }
  }

  /** CLIENT PAUSE holds the request at the head of the buffer. */
  void onPaused() {
    isPausedHere = true;
    if (isInputOver) {
      client.closeAfterReply();
    }
  }

  void onPausedAtLeader() {
    isPausedAtLeader = true;
    if (isInputOver) {
      flushAndClose();
    }
  }

  /** Any thread. */
  boolean isPaused() {
    return isPausedHere || isPausedAtLeader;
  }

  boolean isPausedAtLeader() {
    return isPausedAtLeader;
  }

  private void flushAndClose() {
    client.flushLast();
    socket.close();
  }

  /**
   * Closes the connection after the last reply, if the input has ended and all requests are
   * dispatched.
   */
  private void maybeFinish() {
    if (isInputOver && client.isBlocked() && client.unansweredCount() == 1) {
      flushAndClose(); // Redis closes too: the wait may last for ever, and the client may be gone.
    } else if (isInputOver && !hold.isHeld() && !client.isClosing()) {
      client.closeAfterReply();
    }
  }

  /** See {@link SocketClient#isFromBeforeStandstill}. */
  boolean isFromBeforeStandstill() {
    return client.inFlight().hasReturned()
        ? pipelineStandstills < context.standstills()
        : bursts.standstills() < context.knownStandstills();
  }

  /** Whether a request is held, or waits for memory. */
  boolean isHeld() {
    return hold.isHeld() || memory.isWaiting();
  }

  ClientPace pace() {
    return pace;
  }

  // ---- Checks, once a second ----

  /** Whether a request is held that only this connection's own events wake. Any thread. */
  boolean awaitsOwnEvent() {
    Outcome reason = hold;
    return reason == Outcome.AWAITS_REPLIES || reason == Outcome.AWAITS_SOCKET;
  }

  /** Finds a lost wake-up. One that is only late is already among the loop's tasks. */
  void ensureWakeUp() {
    if (isOverdue()) {
      long seen = resumeCount;
      Runnable check =
          () ->
              client.ensure(
                  resumeCount != seen || !isOverdue(), "the end of a wait wakes its client");
      context.loop().execute(() -> client.guard(check));
    }
  }

  private boolean isOverdue() {
    return socket.isOpen()
        && ((hold == Outcome.AWAITS_SOCKET && client.output().isWritable())
            || (hold == Outcome.AWAITS_REPLIES && client.unansweredCount() == 0));
  }

  /** Disconnects the client if it holds memory that others need, and makes no progress. */
  void requireProgress() {
    // A held publisher gets its turn, however long the messages before it take.
    if (unread == null
        || !memory.isNeeded()
        || client.state().isNoEvict()
        || hold == Outcome.AWAITS_PUSHES) {
      return;
    }
    adjustReading(); // Its wait for memory may just have ended.
    long ticks = context.tickCount() - lastProgressTick;
    if (hold.isHeld()
        ? memory.hasReserved() && ticks > MAX_HELD_TICKS
        : ticks > MAX_STALLED_TICKS) {
      client.evict("its request has stalled while memory is scarce");
    }
  }

  // ---- Requests ----

  private void decodeAll() {
    ByteBuf in = unread;
    if (in == null || isDecoding) {
      return;
    }
    isDecoding = true;
    try {
      client.pushes().takeAll();
      while (!hold.isHeld() && !client.isClosing() && client.output().isWritable()) {
        int mark = in.readerIndex();
        decoder.authenticated(client.state().isAuthenticated());
        if (!decoder.decode(in)) {
          break;
        }
        Outcome outcome =
            pace.mustWait(client.state(), in.readerIndex() - mark)
                ? Outcome.AWAITS_RATE
                : take(decoder.request());
        if (outcome.isHeld()) {
          in.readerIndex(mark);
          hold = outcome;
          context.keepTicking();
        } else {
          if (isPausedHere) {
            isPausedHere = false;
          }
          pace.onTaken();
          memory.endReservation();
          client.state().totals().onCommand();
          lastProgressTick = context.tickCount();
        }
      }
    } catch (ProtocolException e) {
      onProtocolError(e);
    } finally {
      isDecoding = false;
    }
    if (!client.output().isWritable()) {
      hold = Outcome.AWAITS_SOCKET;
    }
    client.onRequest(server.nowMillis(), in.readableBytes());
    if (client.isClosing() || !in.isReadable()) {
      dropInput();
    } else {
      keepInput(in);
    }
    adjustReading();
  }

  private Outcome take(Request request) {
    if (AsciiWords.equal(request, 0, "post") || AsciiWords.equal(request, 0, "host:")) {
      logger.warn(
          "HTTP request on a Redis port (possible attack), connection closed client={}",
          client.address());
      socket.close();
      return Outcome.TAKEN;
    }
    return context.dispatcher().dispatch(client, request);
  }

  private void onProtocolError(ProtocolException e) {
    logger.debug("protocol error client={} error=\"{}\"", client.address(), e.getMessage());
    String error = "ERR " + (e.isAnswered() ? e.getMessage() : TOO_LARGE + e.getMessage());
    hold = context.dispatcher().refuse(client, error);
    if (hold.isHeld()) {
      return; // The decoder will find the same fault again.
    }
    if (e.isTooLarge() && client.deadlines().hasLoggedIn()) {
      isDraining = true;
      server.statistics().disconnectionsByRequestLimit.increment();
      context.dispatcher().observer().onOversized(client);
    }
    client.closeAfterReply();
  }

  /**
   * The last reply is written. Closing a socket with unread input resets the connection, and a
   * client that is still sending would see only that. So such a client gets the end of the output,
   * and its input is dropped until it closes too, or {@link ClientDeadlines} disconnects it.
   */
  void onLastReplyWritten() {
    if (isDraining && !isInputOver) {
      client.deadlines().beginToLeave(server.nowMillis());
      isOutputOver = true;
      socket.shutdownOutput();
    } else {
      socket.close();
    }
  }

  // ---- The input buffer ----

  private void keepInput(ByteBuf in) {
    if (!hold.isHeld()) { // Behind a held request, AUTH may be waiting with a whole pipeline.
      client.deadlines().limitBeforeLogin(in.readableBytes());
      memory.reserve((long) in.readableBytes() + decoder.bytesWanted() + decoder.heapBytes());
    }
    ByteBuf kept = in;
    if (in.readerIndex() > Math.max(RequestMemory.SMALL_BYTES, in.readableBytes())) {
      // Frees the memory of earlier requests, whose reservation has ended.
      kept = socket.allocate(in.readableBytes()).writeBytes(in);
      unread = kept;
      in.release();
    }
    if (!memory.tryHold((long) kept.capacity() + decoder.heapBytes())
        && !client.state().isNoEvict()) {
      client.evict("the requests of all clients use too much memory");
      dropInput();
    }
  }

  private void dropInput() {
    decoder.reset();
    memory.tryHold(0);
    memory.endReservation();
    ByteBuf rest = unread;
    unread = null;
    if (rest != null) {
      rest.release();
    }
  }

  /** Any thread. */
  private void onMemoryGranted() {
    try {
      context.loop().execute(this::adjustReading);
    } catch (RejectedExecutionException e) {
      logger.debug("client not resumed, its loop has stopped", e);
    }
  }

  private void adjustReading() {
    ByteBuf rest = unread;
    boolean reads =
        !memory.isWaiting()
            && (!hold.isHeld() || rest == null || rest.readableBytes() < MAX_READ_AHEAD_BYTES);
    if (isReading != reads) {
      isReading = reads;
      lastTrafficTick = context.tickCount(); // The end of the input may have waited unread.
      lastProgressTick = lastTrafficTick;
      socket.setReading(reads);
      bursts.expectMore();
    }
  }

  /**
   * Appends new input to the buffer. A short buffer grows by doubling. A long one grows by pieces,
   * because copying it would hold up everything else on this loop, and Raft may be on it too.
   */
  private ByteBuf append(ByteBuf rest, ByteBuf more) {
    int wanted = rest.readableBytes() + more.readableBytes();
    if (rest.refCnt() == 1
        && rest.maxWritableBytes() >= more.readableBytes()
        && rest.isWritable(more.readableBytes())) {
      rest.writeBytes(more);
      more.release();
      return rest;
    }
    if (wanted > PIECE_BYTES) {
      return appendPieces(rest, more);
    }
    ByteBuf larger = socket.allocate(Math.max(wanted, 2 * rest.readableBytes()));
    larger.writeBytes(rest).writeBytes(more);
    rest.release();
    more.release();
    return larger;
  }

  private ByteBuf appendPieces(ByteBuf rest, ByteBuf more) {
    CompositeByteBuf joined =
        rest instanceof CompositeByteBuf pieces
            ? pieces.discardReadComponents()
            : rest.alloc().compositeDirectBuffer(Integer.MAX_VALUE).addComponent(true, rest);
    while (joined.writableBytes() < more.readableBytes()) {
      joined.addComponent(false, socket.allocate(PIECE_BYTES).writerIndex(PIECE_BYTES));
    }
    joined.writeBytes(more);
    more.release();
    return joined;
  }
}
