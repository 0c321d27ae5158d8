package heartwood.server.dispatch.client;

import heartwood.engine.command.Arguments;
import heartwood.resp.EncodedReply;
import org.jspecify.annotations.Nullable;

/** What the dispatcher remembers of a client for access control. Confined to the client's loop. */
public final class UserState {
  /** The internal command that is logged for the held ACL command; null if there is none. */
  public @Nullable Arguments change;

  /** The leader's reply to that command, kept while the other nodes confirm it. */
  public @Nullable EncodedReply changeResult;

  /** Whether the client's internal query logs the users of the configuration. */
  public boolean isInitializing;

  private @Nullable Long waitSinceNanos;

  /** How long the next command has waited for the users. The first call starts the wait. */
  public long waitNanos(long nowNanos) {
    if (waitSinceNanos == null) {
      waitSinceNanos = nowNanos;
    }
    return nowNanos - waitSinceNanos;
  }

  public void endWait() {
    waitSinceNanos = null;
  }
}
