package heartwood.server.dispatch.client;

import heartwood.resp.EncodedReply;
import org.jspecify.annotations.Nullable;

/**
 * A query that the dispatcher sends on behalf of a held command: for the revision of a moment or of
 * watched keys, or to run the part of a transaction that is on the keyspace. It is its client's
 * only command in flight. The held command finds the result when it is dispatched again. Confined
 * to the client's event loop.
 */
public final class InternalQuery {
  private boolean isInFlight;
  private @Nullable EncodedReply result;

  /** The client's next command is the query. */
  public void begin() {
    isInFlight = true;
  }

  boolean isInFlight() {
    return isInFlight;
  }

  /** Whether the query is in flight, or its result has not been taken. */
  public boolean isOpen() {
    return isInFlight || result != null;
  }

  void complete(EncodedReply reply) {
    isInFlight = false;
    result = reply;
  }

  /** Ends the query, and returns its result if that has arrived. */
  public @Nullable EncodedReply end() {
    EncodedReply taken = result;
    isInFlight = false;
    result = null;
    return taken;
  }
}
