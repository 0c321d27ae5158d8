package heartwood.server.net;

import heartwood.server.dispatch.LoopDispatcher;
import heartwood.server.net.forward.Forwarder;
import heartwood.server.trace.Tracer;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;

/**
 * Shared by the clients of one event loop: their dispatcher, and the list of clients with replies
 * to flush. Confined to the loop.
 */
final class LoopContext {
  /** Ticks that follow each other faster than this have queued up, and count as one. */
  private static final long MIN_TICK_NANOS = 50_000_000;

  private final EventLoop loop;
  private final LoopDispatcher dispatcher;
  private final Forwarder forwarder;
  private final ReplyMemory replyMemory;
  private final Tracer tracer;
  private final List<NettyClient> unflushed = new ArrayList<>();
  private final PushQueue pushes = new PushQueue(this);
  private final ReplyBuffer pushScratch = new ReplyBuffer();
  private long tickCount;
  private long lastTickNanos = System.nanoTime();

  LoopContext(
      EventLoop loop,
      LoopDispatcher dispatcher,
      Forwarder forwarder,
      ReplyMemory replyMemory,
      Tracer tracer) {
    this.tracer = tracer;
    this.loop = loop;
    this.dispatcher = dispatcher;
    this.forwarder = forwarder;
    this.replyMemory = replyMemory;
  }

  EventLoop loop() {
    return loop;
  }

  LoopDispatcher dispatcher() {
    return dispatcher;
  }

  Forwarder forwarder() {
    return forwarder;
  }

  Tracer tracer() {
    return tracer;
  }

  ReplyMemory replyMemory() {
    return replyMemory;
  }

  /** Brings messages to this loop's subscribers. Any thread. */
  PushQueue pushes() {
    return pushes;
  }

  /** A buffer to write one message at a time. */
  ReplyBuffer pushScratch() {
    return pushScratch;
  }

  /**
   * Notes a client for the next {@link #flushAll}. Call it at most once per client between two
   * flushes.
   */
  void flushLater(NettyClient client) {
    unflushed.add(client);
  }

  /** To be called regularly. Commands that have waited too long fail. */
  void tick() {
    long nowNanos = System.nanoTime();
    if (nowNanos - lastTickNanos >= MIN_TICK_NANOS) {
      lastTickNanos = nowNanos;
      tickCount++;
    }
    dispatcher.onTick();
    forwarder.onTick();
    flushAll();
  }

  /** A clock in tenths of a second. It stands still while the loop is too busy to read sockets. */
  long tickCount() {
    return tickCount;
  }

  void flushAll() {
    for (int i = 0; i < unflushed.size(); i++) {
      NettyClient client = unflushed.get(i);
      try {
        client.flush();
      } catch (RuntimeException | Error failure) {
        client.fail(failure); // The other clients must still be flushed.
      }
    }
    unflushed.clear();
  }
}
