package heartwood.server.net.connection;

import heartwood.engine.command.ClientState;
import heartwood.server.config.OutputLimits;
import heartwood.server.report.Refusal;

/**
 * Disconnects a client that takes too long: to log in, to send a command, to read its replies, or
 * to leave. Confined to the client's event loop, except where a method says any thread.
 */
final class ClientDeadlines {
  /** How long a client that has closed its sending side may wait for its next reply. */
  private static final long MAX_LEAVING_MILLIS = 60_000;

  /** The same while it waits for forwarded reads. The leader ends them only after a close. */
  private static final long MAX_LEAVING_READER_MILLIS = 2000;

  private final SocketClient client;
  private final ClientState state;
  private final Connections server;

  /** When the client was last seen waiting for a reply, and so not idle. */
  private long lastOwedMillis;

  /** When the pending replies began to exceed the soft limit, or 0 if they are within it. */
  private long overSoftSinceMillis;

  private volatile boolean isLeaving;

  /** Whether the client has ever been authenticated, as far as {@link #hasLoggedIn} has seen. */
  private volatile boolean hasLoggedIn;

  /**
   * After the client has closed its sending side: how much it has read, and when that last changed.
   */
  private long takenBytesWhileLeaving;

  private long lastTakenMillis;

  ClientDeadlines(SocketClient client, Connections server) {
    this.client = client;
    this.server = server;
    state = client.state();
  }

  /** Whether the client has closed its sending side. Any thread. */
  boolean isLeaving() {
    return isLeaving;
  }

  /** Whether the client has logged in, or needs no password. RESET does not undo that. */
  boolean hasLoggedIn() {
    if (!hasLoggedIn && state.isAuthenticated()) {
      hasLoggedIn = true;
    }
    return hasLoggedIn;
  }

  /** Disconnects a client that has not logged in, if a buffer of this size is too large for it. */
  void limitBeforeLogin(long bufferBytes) {
    if (!hasLoggedIn() && server.isOverLoginLimit(bufferBytes)) {
      cutBeforeLogin("it exceeded login-buffer-limit");
    }
  }

  /** Disconnects the client unless it has logged in. Any thread. */
  void requireLogin() {
    if (!hasLoggedIn) {
      client
          .loop()
          .execute(
              () -> {
                if (!hasLoggedIn()) {
                  cutBeforeLogin("it did not log in within login-timeout");
                }
              });
    }
  }

  private void cutBeforeLogin(String reason) {
    if (!client.isGone()) {
      server.statistics().disconnectionsBeforeLogin.increment();
      server.refusals().add(Refusal.NO_LOGIN, client.address(), null, "");
      client.cut(reason);
    }
  }

  /**
   * Disconnects the client if it is idle or reads too slowly. A client that waits for a reply is
   * not idle until it has it, and a subscriber or monitor never is.
   *
   * @param idleMillis how long it may be idle; 0: no limit
   */
  void check(long nowMillis, long idleMillis, OutputLimits.Limit limit) {
    long waiting = client.replyBytes();
    if (!limit.isOverSoft(waiting)) {
      overSoftSinceMillis = 0;
    } else if (overSoftSinceMillis == 0) {
      overSoftSinceMillis = nowMillis;
    } else if (nowMillis - overSoftSinceMillis > limit.softSeconds() * 1000) {
      client.cutAtOutputLimit(
          "unread replies exceeded the soft client-output-buffer-limit for too long");
    }
    if (client.unansweredCount() > 0
        || waiting > 0
        || client.reader().isHeld()
        || client.isTakenOver()) {
      lastOwedMillis = nowMillis;
    }
    if (idleMillis > 0
        && !state.subscriptions().isAny()
        && !state.isMonitoring()
        && !state.isBackingUp()
        && nowMillis - Math.max(client.lastRequestMillis(), lastOwedMillis) > idleMillis) {
      client.cut("it was idle");
    }
  }

  /** The client has closed its sending side, and is closed when it has all replies. */
  void beginToLeave(long nowMillis) {
    isLeaving = true;
    lastTakenMillis = nowMillis;
    takenBytesWhileLeaving = client.takenBytes();
  }

  /**
   * Disconnects a half-closed client that has received nothing for too long. It may be gone
   * entirely, which only a write would reveal.
   */
  void checkWhileLeaving(long nowMillis) {
    boolean readsAtLeader =
        client.replyBytes() == 0
            && !client.isSilent()
            && client.context().forwarder().mayAwaitLongRead(client);
    if (client.takenBytes() != takenBytesWhileLeaving) {
      beginToLeave(nowMillis);
    } else if (nowMillis - lastTakenMillis
        > (readsAtLeader ? MAX_LEAVING_READER_MILLIS : MAX_LEAVING_MILLIS)) {
      client.cut("it closed its sending side and has received nothing for too long");
    }
  }
}
