package heartwood.server.net.connection;

import heartwood.engine.command.ClientState;
import heartwood.engine.pubsub.Delivery;
import heartwood.engine.push.Push;
import heartwood.engine.tracking.Invalidation;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.dispatch.client.HeldPushes;
import heartwood.server.report.Monitors.Monitor;
import heartwood.server.report.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether and when a client gets each kind of push: messages, invalidations and the lines
 * of MONITOR. Confined to the client's event loop, except where a method says any thread.
 */
final class PushRules implements Monitor {
  private static final Logger logger = LoggerFactory.getLogger(PushRules.class);

  private record Line(String text) implements Push {
    @Override
    public void writeTo(ReplySink sink) {
      sink.simpleString(text);
    }

    @Override
    public int bytes() {
      return text.length();
    }
  }

  /** Notifies a client that the target of its redirected invalidations has disconnected. */
  private record BrokenRedirect(long clientId) implements Push {
    @Override
    public void writeTo(ReplySink sink) {
      sink.push(2);
      sink.bulk("tracking-redir-broken");
      sink.integer(clientId);
    }

    @Override
    public int bytes() {
      return 0;
    }
  }

  private final SocketClient client;
  private final ClientState state;
  private final Connections server;
  private final HeldPushes held;

  PushRules(SocketClient client, Connections server) {
    this.client = client;
    this.server = server;
    state = client.state();
    held = new HeldPushes(client, () -> tell(new SharedPush(Invalidation.ALL)));
  }

  /**
   * Takes the client's next push.
   *
   * @param isRedirected whether it is another client's invalidation
   */
  void take(SharedPush push, boolean isRedirected) {
    Push content = push.content();
    if (content instanceof Delivery message) {
      if (held.passesMessages()) {
        sendMessage(message, push);
      } else {
        held.take(push.bytes(), () -> sendMessage(message, push));
      }
    } else if (isRedirected) {
      sendInvalidation(push, true);
    } else if (content instanceof Invalidation invalidation) {
      held.take(invalidation, push.bytes(), () -> tell(push));
    } else if (state.isMonitoring()) {
      client.send(push);
    }
  }

  /** See {@link HeldPushes#release}. */
  void release() {
    held.release();
  }

  private void sendMessage(Delivery message, SharedPush push) {
    if (message.isWantedBy(state.subscriptions())) {
      client.send(push);
    }
  }

  // ---- Invalidations ----

  /** Sends an invalidation to this client, or to the client that it redirects to. */
  private void tell(SharedPush invalidation) {
    long redirect = state.tracking().redirect();
    if (redirect == 0) {
      sendInvalidation(invalidation, false);
    } else if (redirect > 0) {
      SocketClient other = server.find(redirect);
      // After its reply to QUIT, another loop may take a while to close that client.
      if (other != null && !other.isClosing()) {
        other.pushes().pushRedirected(invalidation);
        return;
      }
      state.tracking().breakRedirect();
      if (state.version() == RespVersion.RESP3) {
        client.send(new SharedPush(new BrokenRedirect(redirect)));
      }
    }
  }

  /** In RESP2 a client can only get the invalidations of another, and only as a subscriber. */
  private void sendInvalidation(SharedPush invalidation, boolean isOfAnother) {
    if (state.version() == RespVersion.RESP3 || (isOfAnother && state.subscriptions().isAny())) {
      client.send(invalidation);
    }
  }

  // ---- MONITOR ----

  @Override
  public void show(String text, long maxUnreadBytes) {
    if (client.replyBytes() > maxUnreadBytes) {
      dropMonitor();
    } else {
      client.pushes().push(new Line(text));
    }
  }

  /** Any thread. */
  private void dropMonitor() {
    if (client.context().dispatcher().observer().monitors().remove(this)) {
      server.statistics().disconnectionsByOutputLimit.increment();
      client.reportDrop(Refusal.SLOW_CLIENT);
      logger.warn("monitor disconnected, it reads too slowly client={}", client.address());
      client.close();
    }
  }
}
