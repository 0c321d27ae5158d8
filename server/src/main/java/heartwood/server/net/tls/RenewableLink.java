package heartwood.server.net.tls;

import io.netty.channel.Channel;
import java.util.concurrent.CompletableFuture;

/** A link to a peer that can move to a new connection. */
public interface RenewableLink {
  /**
   * Opens a new connection, and closes the old one when the new one works. Any thread.
   *
   * @return completes when the attempt has ended. The old connection is still open if it failed
   */
  CompletableFuture<Void> renew(Channel old);
}
