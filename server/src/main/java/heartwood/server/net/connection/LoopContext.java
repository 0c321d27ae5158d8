package heartwood.server.net.connection;

import heartwood.server.dispatch.CommandEngine;
import heartwood.server.dispatch.LoopDispatcher;
import heartwood.server.dispatch.client.PendingBytes;
import heartwood.server.net.forward.ForwardTransport;
import heartwood.server.net.forward.Forwarder;
import heartwood.server.net.reply.BoundedCapture;
import heartwood.server.net.reply.ReplyBuffer;
import heartwood.server.net.reply.ReplyMemory;
import heartwood.server.replication.apply.Origin;
import heartwood.server.threads.Loop;
import heartwood.server.trace.Tracer;
import heartwood.storage.FileFault;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shared by the clients of one event loop: their dispatcher, and the list of clients with replies
 * to flush. Confined to the loop.
 */
public final class LoopContext {
  private static final Logger logger = LoggerFactory.getLogger(LoopContext.class);

  /** Ticks that follow each other faster than this have queued up, and count as one. */
  private static final long MIN_TICK_NANOS = 50_000_000;

  /** Longer than the second between two checks of the clients, which may read the clock. */
  private static final int ACTIVE_TICKS = 12;

  private final CommandEngine engine;
  private final Loop loop;
  private final LoopDispatcher dispatcher;
  private final Forwarder forwarder;
  private final ReplyMemory replyMemory;
  private final Tracer tracer;
  private final Consumer<Throwable> onFault;
  private final List<SocketClient> unflushed = new ArrayList<>();
  private final PushQueue pushes;
  private final StandstillDetector detector;
  private final SocketPolls polls;

  /** The standstills of the process that this loop has noticed. */
  private long standstills;

  /** The polls reach this mark when the loop has read what waited during the last standstill. */
  private long standstillMark = SocketPolls.NO_MARK;

  private long tickCount;
  private long lastTickNanos;

  /** For how many more ticks the clients need them on time. The raft loop reads it. */
  private volatile int activeTicks;

  private volatile boolean hadUnansweredCommands;

  /**
   * What all event loops of a node share.
   *
   * @param backlogBytes the limit of each loop's unanswered commands
   * @param onFault gets each bug that has closed a connection, on that connection's loop
   */
  public record Shared(
      CommandEngine engine,
      ReplyMemory replyMemory,
      PushMemory pushMemory,
      long backlogBytes,
      Tracer tracer,
      StandstillDetector standstills,
      Consumer<Throwable> onFault) {}

  /**
   * Wires a loop's dispatcher and forwarder. The server, the simulation and the tests all call it.
   *
   * @param links the loop's links to leaders
   * @param originSeed distinguishes the loop's forwarded writes from all others in the log
   */
  public LoopContext(Shared node, Loop loop, ForwardTransport links, long originSeed) {
    this.loop = loop;
    replyMemory = node.replyMemory();
    tracer = node.tracer();
    onFault = node.onFault();
    lastTickNanos = loop.nowNanos();
    engine = node.engine();
    detector = node.standstills();
    polls = new SocketPolls(loop);
    pushes = new PushQueue(this, node.pushMemory(), engine.exchange().pace());
    Origin origin =
        engine.state().forwardOutcomes().newOrigin(originSeed, new BoundedCapture(replyMemory));
    forwarder = new Forwarder(engine, loop, origin, links, this::flushAll, this::standstills);
    dispatcher =
        engine.dispatcher(
            loop,
            this::schedule,
            forwarder,
            new ReplyBuffer(replyMemory),
            new PendingBytes(node.backlogBytes()));
    detector.onStandstill(this::wakeAfterStandstill);
  }

  /** An idle loop must poll now, or it would take the next input for old. Any thread. */
  private void wakeAfterStandstill() {
    if (!loop.isStopping()) {
      loop.execute(this::standstills);
    }
  }

  /** How often the process has stood still. Reads the clock. */
  long standstills() {
    long count = detector.count();
    if (count != standstills) {
      standstills = count;
      standstillMark = polls.mark();
    }
    return count;
  }

  /** The last result of {@link #standstills}. */
  long knownStandstills() {
    return standstills;
  }

  boolean hasPolledSinceStandstill() {
    return polls.isReached(standstillMark);
  }

  SocketPolls polls() {
    return polls;
  }

  private void schedule(Runnable task, long delayNanos) {
    if (!loop.isStopping()) {
      loop.schedule(task, delayNanos);
    }
  }

  public Loop loop() {
    return loop;
  }

  public LoopDispatcher dispatcher() {
    return dispatcher;
  }

  /** Whether all commands are answered, and all pushes were offered to their sockets. */
  public boolean isIdle() {
    return dispatcher.isIdle() && pushes.isIdle();
  }

  /** Closes a connection after a fault, and reports that. A lack of memory is no bug. */
  void fail(String address, Throwable fault, Runnable closing) {
    if (fault instanceof OutOfMemoryError) {
      closing.run();
      logger.warn(
          "out of memory, connection closed client={} error=\"{}\"",
          address,
          FileFault.describe(fault));
    } else {
      onFault.accept(fault);
      closing.run();
      logger.error("internal error, connection closed client={}", address, fault);
    }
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

  /**
   * Notes a client for the next {@link #flushAll}. Call it at most once per client between two
   * flushes.
   */
  void flushLater(SocketClient client) {
    unflushed.add(client);
  }

  /** To be called regularly. Commands that have waited too long fail. */
  public void tick() {
    long nowNanos = loop.nowNanos();
    if (nowNanos - lastTickNanos >= MIN_TICK_NANOS) {
      lastTickNanos = nowNanos;
      tickCount++;
      int left = activeTicks;
      activeTicks = Math.max(0, left - 1);
    }
    hadUnansweredCommands = !dispatcher.isIdle();
    dispatcher.onTick();
    forwarder.onTick();
    flushAll();
  }

  /** A clock in tenths of a second. It stands still while the loop is too busy to read sockets. */
  long tickCount() {
    keepTicking();
    return tickCount;
  }

  /** A client was active, or waits for a tick. */
  void keepTicking() {
    int left = activeTicks;
    if (left != ACTIVE_TICKS) {
      activeTicks = ACTIVE_TICKS;
    }
    if (left == 0) {
      engine.wakeRaftLoop();
    }
  }

  /** Whether {@link #tick} must be on time. Otherwise once a second will do. Any thread. */
  public boolean needsTicks() {
    return activeTicks > 0;
  }

  /** Whether a command was unanswered at the last tick, such as a blocked one. Any thread. */
  public boolean hadUnansweredCommands() {
    return hadUnansweredCommands;
  }

  void flushAll() {
    for (int i = 0; i < unflushed.size(); i++) {
      SocketClient client = unflushed.get(i);
      try {
        client.flush();
      } catch (RuntimeException | Error failure) {
        client.fail(failure); // The other clients must still be flushed.
      }
    }
    unflushed.clear();
  }
}
