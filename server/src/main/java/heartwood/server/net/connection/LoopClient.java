package heartwood.server.net.connection;

import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.resp.EncodedReply;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.KeptReply;
import heartwood.server.dispatch.client.Pipeline;
import heartwood.server.dispatch.client.ReplyQueue;
import heartwood.server.dispatch.client.UnexecutedCommand;
import heartwood.server.net.forward.ReplyReceiver;
import heartwood.server.net.reply.Recipient;
import heartwood.server.net.reply.ReplyAccount;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.NoResult;
import heartwood.server.report.CommandMeter;
import heartwood.server.threads.Loop;
import heartwood.server.trace.SpanIds;
import heartwood.server.trace.Tracer;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * A client that an event loop serves, on a socket or through a follower. Every reply passes through
 * here, in the order of the {@link ReplyQueue}. Confined to the loop.
 */
abstract class LoopClient extends DispatchedClient implements Recipient, ReplyReceiver {

  private final LoopContext context;
  private final ReplyAccount account;

  /** Whether any of its commands went to another node. */
  boolean hasForwarded;

  /** Whether the client's wait was ended because its connection is about to close. */
  private boolean isWaitStopped;

  /** Null unless the current command has needed it. */
  private @Nullable PendingReply pending;

  LoopClient(LoopContext context) {
    this.context = context;
    account = new ReplyAccount(context.replyMemory());
  }

  /** The context that the client shares with all others of its loop. */
  final LoopContext context() {
    return context;
  }

  @Override
  public final Loop loop() {
    return context.loop();
  }

  @Override
  public final long nowNanos() {
    return context.loop().nowNanos();
  }

  @Override
  public final ReplyAccount account() {
    return account;
  }

  @Override
  public @Nullable SpanIds nextTrace() {
    Tracer tracer = context.tracer();
    return tracer.isOn() ? tracer.sample() : null;
  }

  @Override
  public long maxReplyBytes() {
    return MemoryBounds.MAX_REPLY_BYTES;
  }

  /**
   * Ends the client's wait for elements before the node stops, or kills the client. The client
   * still gets an element that is in flight. Otherwise it only sees the connection close, as with
   * Redis.
   */
  final void stopWaiting() {
    isWaitStopped |= isWaitingForElements() && context.dispatcher().tryUnblock(this, true);
  }

  @Override
  public final void onForwarded() {
    hasForwarded = true;
  }

  @Override
  public void onPausedAtLeader() {}

  @Override
  public final void onArrived(int bytes) {
    account.onArrived(bytes);
  }

  // ---- Replies of the apply thread and of the leader ----

  @Override
  public final void deliver(byte[] bytes, int[] ends, int from, int to) {
    if (inFlight().keepsReplies()) {
      pipeline().onMayHaveRun();
    }
    Pipeline.Replies other = isForwarded() ? null : pipeline().check(bytes, ends, from, to);
    if (other == null) {
      deliverChecked(bytes, ends, from, to);
    } else {
      account.onArrived(other.bytes().length);
      account.onTaken(ends[to - 1] - (from == 0 ? 0 : ends[from - 1]));
      deliverChecked(other.bytes(), other.ends(), 0, to - from);
    }
  }

  private void deliverChecked(byte[] bytes, int[] ends, int from, int to) {
    int start = from == 0 ? 0 : ends[from - 1];
    if (inFlight().keepsReplies()) {
      account.onTaken(ends[to - 1] - start); // Later reads must not wait for this memory.
      guard(() -> keep(bytes, ends, from, to));
      return;
    }
    try {
      beforeReply();
      for (int next = from; next < to; ) {
        int count = replies().countBeforeLocal(to - next);
        next += count;
        int offset = start;
        int length = ends[next - 1] - offset;
        if (isWaitingForElements() && new EncodedReply(bytes, offset, offset + length).isValue()) {
          blocked().onUnblockMissed();
        }
        onAnswered(count, length);
        start += length;
        if (isAsking()) {
          onQueryResult(pending().keep(Unpooled.wrappedBuffer(bytes, offset, length)));
        } else {
          sendUnlessStopped(bytes, offset, length, count);
        }
        replies().onSent(count);
      }
      onDelivered();
    } catch (RuntimeException | Error fault) {
      account.onTaken(ends[to - 1] - start);
      fail(fault);
    }
  }

  private void keep(byte[] bytes, int[] ends, int from, int to) {
    for (int i = from; i < to; i++) {
      byte[] reply = Arrays.copyOfRange(bytes, i == 0 ? 0 : ends[i - 1], ends[i]);
      keep(() -> write(reply, 0, reply.length, 1), () -> {});
    }
  }

  private void keep(CompositeByteBuf large) {
    int length = large.readableBytes();
    account.onTaken(length);
    pipeline().onMayHaveRun();
    keep(
        () -> {
          account.onArrived(length);
          send(large);
        },
        large::release);
  }

  private void keep(Runnable send, Runnable release) {
    Runnable inTurn =
        () -> {
          beforeReply();
          send.run();
        };
    inFlight().keep(new KeptReply(inTurn, release));
  }

  @Override
  public final void onUnsent(CommandBatch batch, int operation) {
    takeBackUnsent(UnexecutedCommand.of(batch, operation));
  }

  private void sendUnlessStopped(byte[] bytes, int offset, int length, int count) {
    if (isWaitStopped
        && "UNBLOCKED".equals(CommandMeter.errorWord(bytes, offset, offset + length))) {
      account.onTaken(length);
    } else {
      send(bytes, offset, length, count);
    }
  }

  @Override
  public final void deliver(CompositeByteBuf large) {
    if (inFlight().keepsReplies()) {
      guard(() -> keep(large));
      return;
    }
    try {
      beforeReply();
      if (isWaitingForElements()) {
        blocked().onUnblockMissed();
      }
      onAnswered(1, large.readableBytes());
    } catch (RuntimeException | Error fault) {
      account.onTaken(large.readableBytes());
      large.release();
      fail(fault);
      return;
    }
    guard(
        () -> {
          if (isAsking()) {
            onQueryResult(pending().keep(large));
          } else {
            sendAndRelease(large);
          }
          replies().onSent(1);
          onDelivered();
        });
  }

  private void sendAndRelease(CompositeByteBuf large) {
    try {
      send(large);
    } finally {
      large.release();
    }
  }

  @Override
  public void deliver(NoResult why, int count) {
    byte[] reply = why.reply();
    int[] ends = {reply.length};
    for (int i = 0; i < count; i++) {
      account.onArrived(reply.length);
      deliver(reply, ends, 0, 1);
    }
  }

  @Override
  public final void flushLoop() {
    context.flushAll();
  }

  // ---- Replies of this loop ----

  @Override
  protected final void write(byte[] bytes, int offset, int length, int count) {
    account.onArrived(length);
    sendUnlessStopped(bytes, offset, length, count);
  }

  @Override
  public void write(NoResult why, int count) {
    byte[] reply = why.reply();
    for (int i = 0; i < count; i++) {
      write(reply, 0, reply.length, 1);
    }
  }

  @Override
  public final void writeExecReply(EncodedReply result) {
    if (!result.isArray() || pending().isSmall()) {
      byte[] copy = copyOfExecReply(result);
      write(copy, 0, copy.length, 1);
      return;
    }
    CompositeByteBuf joined = pending().join(result);
    if (joined == null) {
      write(ErrorReplies.noReplyMemory(), 0, ErrorReplies.noReplyMemory().length, 1);
    } else {
      sendAndRelease(joined);
    }
  }

  private byte[] copyOfExecReply(EncodedReply result) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    if (result.isArray()) {
      Iterator<EncodedReply> elements = result.elements().iterator();
      transaction().join(out::writeBytes, () -> elements.next().writeTo(out));
    } else {
      result.writeTo(out); // An error, or null because a watched key has changed.
    }
    return out.toByteArray();
  }

  @Override
  public final boolean tryHoldReply(int bytes) {
    return pending().tryHold(bytes);
  }

  private PendingReply pending() {
    if (pending == null) {
      pending = new PendingReply(this);
    }
    return pending;
  }

  /** The client's current command has ended, or its connection. */
  final void releasePendingReply() {
    if (pending != null) {
      pending.release();
      pending = null;
    }
  }

  @Override
  protected final void onRetried() {
    onDelivered();
    context.flushAll();
  }

  @Override
  public final void fail(Throwable fault) {
    inFlight().discharge(); // Its replies may be lost.
    context.fail(address(), fault, this::disconnect);
  }

  // ---- What a socket and a follower's link do differently ----

  /**
   * Sends the replies to {@code count} operations. They leave with the next flush. Calls {@link
   * ReplyAccount#onTaken} when they have left or were dropped, even if it throws.
   */
  abstract void send(byte[] bytes, int offset, int length, int count);

  /** The same for one large reply, without a copy. It retains what it still needs. */
  abstract void send(CompositeByteBuf large);

  /** A reply of another thread or node is about to be sent. */
  void beforeReply() {}

  /** A command was answered, so held commands may be dispatched again. */
  abstract void onDelivered();

  /** Makes sure that the client gets no further reply. */
  abstract void disconnect();
}
