package heartwood.server.net;

import heartwood.server.dispatch.DispatchedClient;
import heartwood.server.dispatch.ErrorReplies;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A client that gets replies, directly or through a peer. Confined to its event loop, except for
 * {@link #deferred}.
 */
abstract class NettyClient extends DispatchedClient {
  private static final byte[] UNBLOCKED =
      ("-" + ErrorReplies.UNBLOCKED + "\r\n").getBytes(StandardCharsets.UTF_8);

  /**
   * Replies that another thread still makes, each with the replies that wait behind it; null if
   * there are none. Belongs to the apply thread.
   */
  @Nullable Deque<Outboxes.Outbox> deferred;

  /** Bytes of all replies that this node has made for it. Belongs to the apply thread. */
  private long madeBytes;

  /**
   * Bytes of all replies that it has taken, without those that the leader made. Only its event loop
   * writes this.
   */
  private volatile long takenBytes;

  /** Whether any of its commands went to another node. */
  boolean hasForwarded;

  /** Whether its wait was ended because the node stops. */
  private boolean isWaitStopped;

  /** The context that the client shares with all others of its loop. */
  abstract LoopContext context();

  /**
   * Ends its wait for elements, on a node that takes no more commands. It still gets an element
   * that is on its way. Otherwise it only sees the connection close, as with Redis.
   */
  final void stopWaiting() {
    isWaitStopped = isWaitingForElements() && context().dispatcher().tryUnblock(this, true);
  }

  /** Delivers the replies to the next {@code count} unanswered operations. */
  final void deliver(byte[] bytes, int offset, int length, int count) {
    onAnswered(count, length);
    if (isAsking()) {
      onTaken(length);
      takeAnswerOrFail(bytes, offset, length);
    } else {
      sendOrFail(bytes, offset, length, count);
    }
    onDelivered();
  }

  private void takeAnswerOrFail(byte[] bytes, int offset, int length) {
    try {
      takesAnswer(bytes, offset, length);
    } catch (RuntimeException failure) {
      fail(failure);
    }
  }

  @Override
  protected final void onRetried() {
    onDelivered();
    context().flushAll();
  }

  /** Delivers replies that the leader has made. */
  final void deliverArrived(byte[] bytes, int offset, int length, int count) {
    onArrived(length);
    deliver(bytes, offset, length, count);
  }

  @Override
  public final void write(byte[] bytes, int offset, int length) {
    onArrived(length);
    sendOrFail(bytes, offset, length, 1);
  }

  /**
   * A reply does not say which command it answers. So if one is lost, the client must not get the
   * next one.
   */
  private void sendOrFail(byte[] bytes, int offset, int length, int count) {
    if (isWaitStopped
        && Arrays.equals(bytes, offset, offset + length, UNBLOCKED, 0, UNBLOCKED.length)) {
      onTaken(length);
      return;
    }
    try {
      send(bytes, offset, length, count);
    } catch (RuntimeException | Error failure) {
      fail(failure);
    }
  }

  /**
   * Sends the replies to {@code count} operations. They leave with the next {@link #flush}. Calls
   * {@link #onTaken} when they have left or were dropped, even if it throws.
   */
  abstract void send(byte[] bytes, int offset, int length, int count);

  /** Closes the connection, because a reply is lost. */
  abstract void fail(Throwable failure);

  /** This number of bytes was made for it. Apply thread. */
  final void onMade(int bytes) {
    madeBytes += bytes;
  }

  /** A count that changes whenever the client has taken bytes. Any thread. */
  final long takenBytes() {
    return takenBytes;
  }

  /** How many bytes made for it are not taken yet. Apply thread. */
  final long heldBytes() {
    return madeBytes - takenBytes;
  }

  private void onArrived(int bytes) {
    long before = takenBytes;
    takenBytes = before - bytes;
    context().room().onArrived(bytes);
  }

  /** These bytes of its replies no longer use memory. */
  final void onTaken(int bytes) {
    long before = takenBytes;
    takenBytes = before + bytes;
    context().room().onTaken(bytes);
  }

  abstract void flush();

  /** A command was answered, so held commands may be dispatched again. */
  abstract void onDelivered();
}
