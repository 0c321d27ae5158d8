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
}
