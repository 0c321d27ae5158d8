package heartwood.server.replication;

import heartwood.resp.ReplySink;
import org.jspecify.annotations.Nullable;

/**
 * A reply that another thread writes. Later replies to the same client wait for it. Confined to
 * that thread between {@link Replies#defer} and {@link Replies#end(DeferredReply)}.
 */
public interface DeferredReply {
  ReplySink sink();

  /** The first word of the error that was written, or null. */
  @Nullable String error();

  /** The bytes that were written, for statistics; 0 if they are unknown. */
  default int length() {
    return 0;
  }

  /** Removes everything written so far, to send another reply or none. */
  void clear();

  /** Allows only a small reply, until {@link #clear}. Called before anything is written. */
  default void limitToSmall() {}

  /** Whether the reply has exceeded its limit, so that an error would replace it. */
  default boolean isDropped() {
    return false;
  }

  /**
   * Reserves enough heap for the largest possible read, until the reply ends. Returns false if that
   * memory is not free; a node has enough for one such read at a time.
   */
  default boolean tryReserveHeap() {
    return true;
  }
}
