package heartwood.server.dispatch;

import heartwood.resp.EncodedReply;
import heartwood.server.command.Arguments;
import org.jspecify.annotations.Nullable;

/** What the dispatcher remembers of a client for access control. Confined to the client's loop. */
final class UserState {
  /** The internal command of the held ACL command; null if there is none. */
  @Nullable Arguments change;

  /** The leader's reply to that command, kept while the other nodes confirm it. */
  @Nullable EncodedReply changeResult;

  /** Whether the client's internal query logs the users of the configuration. */
  boolean isInitializing;

  /** The last request that may block. It is checked again when the users change. */
  @Nullable Arguments blocking;

  private @Nullable Long waitSinceNanos;

  /** How long the next command has waited for the users. The first call starts the wait. */
  long waitNanos(long nowNanos) {
    if (waitSinceNanos == null) {
      waitSinceNanos = nowNanos;
    }
    return nowNanos - waitSinceNanos;
  }

  void endWait() {
    waitSinceNanos = null;
  }
}
