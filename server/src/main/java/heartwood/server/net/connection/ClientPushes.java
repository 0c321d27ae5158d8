package heartwood.server.net.connection;

import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.command.ClientState;
import heartwood.server.dispatch.client.HeldPushes;
import heartwood.server.pubsub.Push;
import heartwood.server.report.Monitors.Monitor;
import heartwood.server.report.Refusal;
import heartwood.server.tracking.Invalidation;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a client what it did not ask for: messages, invalidations and the lines of MONITOR.
 * Confined to the client's event loop, except where a method says any thread.
 */
final class ClientPushes implements Monitor {
  private static final Logger logger = LoggerFactory.getLogger(ClientPushes.class);

  private final SocketClient client;
  private final ClientState state;
  private final LoopContext context;
  private final Connections server;
  private final HeldPushes held;

  ClientPushes(SocketClient client, Connections server) {
    this.client = client;
    this.server = server;
    state = client.state();
    context = client.context();
    held = new HeldPushes(client, this::tell);
    state
        .subscriptions()
        .receiver(push -> push(push.bytes(), () -> held.take(push.bytes(), () -> send(push))));
    state
        .subscriptions()
        .lossListener(
            () ->
                drop(
                    "one command caused too many notifications, or a pattern took too many steps"));
    state
        .tracking()
        .receiver(invalidation -> push(invalidation.bytes(), () -> held.take(invalidation)));
  }

  /** See {@link HeldPushes#release}. */
  void release() {
    held.release();
  }

  /** Any thread. */
  private void push(int bytes, Runnable sending) {
    if (!context.pushes().tryAdd(bytes, () -> client.guard(sending))) {
      drop("the push message queue is full");
    }
  }

  private void drop(String reason) {
    client.reportDrop(Refusal.PUSHES);
    client.cut(reason);
  }

  private void send(Push push) {
    if (push.isWantedBy(state.subscriptions())) {
      sendPush(push::writeTo);
    }
  }

  private void sendPush(Consumer<ReplySink> push) {
    if (!client.isGone() && !client.isTakenOver()) {
      ReplyBuffer scratch = context.pushScratch();
      push.accept(scratch.begin(client));
      if (scratch.length() > ReplyMemory.SMALL_BYTES && context.replyMemory().isOverflowing()) {
        client.cutForRoom(); // No error can stand for a message.
      } else {
        client.write(scratch.bytes(), 0, scratch.length(), 1);
      }
    }
  }

  @Override
  public void show(String line, long maxUnreadBytes) {
    if (context.pushes().isHalfFull()) {
      dropMonitor();
    } else {
      push(line.length(), () -> sendLine(line, maxUnreadBytes));
    }
  }

  private void sendLine(String line, long maxUnreadBytes) {
    if (client.replyBytes() > maxUnreadBytes) {
      dropMonitor();
    } else if (state.isMonitoring()) {
      sendPush(sink -> sink.simpleString(line));
    }
  }

  /** Any thread. */
  private void dropMonitor() {
    if (context.dispatcher().observer().monitors().remove(this)) {
      server.statistics().disconnectionsByOutputLimit.increment();
      client.reportDrop(Refusal.SLOW_CLIENT);
      logger.warn("monitor disconnected, it reads too slowly client={}", client.address());
      client.close();
    }
  }

  /** Sends an invalidation to this client, or to the client that it redirects to. */
  private void tell(Invalidation invalidation) {
    long redirect = state.tracking().redirect();
    if (redirect == 0) {
      sendInvalidation(invalidation, false);
    } else if (redirect > 0) {
      SocketClient other = server.find(redirect);
      if (other == null) {
        state.tracking().breakRedirect();
        sendBrokenRedirect(redirect);
      } else {
        other.pushes().redirected(invalidation);
      }
    }
  }

  /** Sends an invalidation that another client has redirected to this one. Any thread. */
  private void redirected(Invalidation invalidation) {
    push(invalidation.bytes(), () -> sendInvalidation(invalidation, true));
  }

  /** In RESP2 a client can only get the invalidations of another, and only as a subscriber. */
  private void sendInvalidation(Invalidation invalidation, boolean isOfAnother) {
    if (state.version() == RespVersion.RESP3) {
      sendPush(invalidation::writeTo);
    } else if (isOfAnother && state.subscriptions().isAny()) {
      sendPush(invalidation::writeMessageTo);
    }
  }

  /** Notifies the client that the target of its redirected invalidations has disconnected. */
  private void sendBrokenRedirect(long gone) {
    if (state.version() == RespVersion.RESP3) {
      sendPush(
          sink -> {
            sink.push(2);
            sink.bulk("tracking-redir-broken");
            sink.integer(gone);
          });
    }
  }
}
