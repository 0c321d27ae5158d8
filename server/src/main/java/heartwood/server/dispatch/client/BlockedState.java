package heartwood.server.dispatch.client;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.keyspace.limit.KeptMemory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a client waits for, as its own node knows it. A wait for elements outlasts a change of
 * leader. Confined to the client's event loop, except for its volatile fields.
 */
public final class BlockedState {
  /** How a wait ends without an element. */
  public enum Ending {
    TIMEOUT,
    ERROR
  }

  /** The heap that the leader needs for a key of a blocked client, without its name. */
  private static final int KEY_BYTES = 92;

  /** The same for XREADGROUP with CLAIM, where each key may have a timer. */
  private static final int CLAIMED_KEY_BYTES = 192;

  /** A node keeps a blocking request twice: here, and in its batch or its forwarded frame. */
  private static final int COPIES = 2;

  /** The sequence number of the current wait, or 0 if there is none. */
  private volatile long number;

  /** The hashed keys of a wait that is forwarded to the leader; null for any other state. */
  public volatile long @Nullable [] forwardedKeys;

  private volatile boolean isForGroup;

  private long lastNumber;

  /** The request of a wait for elements; null for any other state. */
  private @Nullable Arguments request;

  private final KeptMemory.Part memory = new KeptMemory.Part();

  /**
   * Whether the request waits on this node as the leader. Its memory then counts until the leader
   * answers or drops it, even if the client has left.
   */
  public boolean isOnThisLeader;

  private long beginNanos;
  private long timeoutMillis;

  /**
   * How CLIENT UNBLOCK wants the wait to end, or null. It is kept here, because the leader may die
   * before it ends the wait.
   */
  public @Nullable Ending ending;

  /** Null unless a CLIENT UNBLOCK waits for its reply. */
  private @Nullable CompletableFuture<Boolean> unblocked;

  /** When the next command began to wait for a future moment, by the monotonic clock. */
  private @Nullable Long momentSinceNanos;

  public long number() {
    return number;
  }

  /** Begins a wait such as WAIT. */
  public void begin() {
    number = ++lastNumber;
  }

  /** Begins a wait such as BLPOP. Returns false if the node has no memory for it. */
  public boolean tryBeginForElements(
      long nowNanos, Arguments arguments, BlockingRequest asked, KeptMemory share) {
    long keyBytes =
        asked.minIdleMillis() == BlockingRequest.NO_CLAIM ? KEY_BYTES : CLAIMED_KEY_BYTES;
    long bytes =
        keyBytes * asked.keyCount()
            + COPIES * Arguments.encodedBytes(arguments)
            + 2L * Integer.BYTES * arguments.count();
    if (!memory.tryResize(bytes, share)) {
      return false;
    }
    request = arguments;
    isForGroup = asked.group() != null;
    beginNanos = nowNanos;
    timeoutMillis = asked.timeoutMillis();
    ending = null;
    begin();
    return true;
  }

  /** The request of a wait for elements, or null. It is checked again when the users change. */
  public @Nullable Arguments request() {
    return request;
  }

  /** Whether the latest wait for elements is that of a consumer group. */
  public boolean isForGroup() {
    return isForGroup;
  }

  /** Completes when the current wait ends: with false after {@link #onUnblockMissed}. */
  public CompletableFuture<Boolean> unblocked() {
    if (unblocked == null) {
      unblocked = new CompletableFuture<>();
    }
    return unblocked;
  }

  /** The client has got an element, or has left, so no CLIENT UNBLOCK has ended its wait. */
  public void onUnblockMissed() {
    reportUnblocked(false);
  }

  private void reportUnblocked(boolean isUnblocked) {
    CompletableFuture<Boolean> awaited = unblocked;
    if (awaited != null) {
      unblocked = null;
      awaited.complete(isUnblocked);
    }
  }

  void releaseMemory() {
    memory.shrink(0);
  }

  boolean isForElements() {
    return request != null;
  }

  void end() {

    if (number != 0) { // Writing a volatile field costs more than reading it.
      number = 0;
      forwardedKeys = null;
      request = null;
      isOnThisLeader = false;
      releaseMemory();
      reportUnblocked(true);
    }
  }

  /**
   * The remaining timeout to send to the next leader, or 0 for none. A wait that is already over
   * gets one millisecond, because only a leader can confirm that there is no element.
   */
  public long restMillis(long nowNanos) {
    if (ending != null) {
      return 1;
    }
    long waitedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - beginNanos);
    return timeoutMillis == 0 ? 0 : Math.max(1, timeoutMillis - waitedMillis);
  }

  /** How long the next command has waited for a future moment. The first call starts the wait. */
  public long momentWaitNanos(long nowNanos) {
    if (momentSinceNanos == null) {
      momentSinceNanos = nowNanos;
    }
    return nowNanos - momentSinceNanos;
  }

  public void endMomentWait() {
    momentSinceNanos = null;
  }
}
