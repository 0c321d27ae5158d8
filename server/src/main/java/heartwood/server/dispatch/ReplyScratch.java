package heartwood.server.dispatch;

import heartwood.resp.ReplySink;
import heartwood.server.dispatch.client.DispatchedClient;

/**
 * The buffer for replies that an event loop makes itself. Confined to the loop, which reuses it.
 */
public interface ReplyScratch {
  /**
   * Begins a reply and discards the last one. Each value is written in the protocol that the client
   * speaks at that moment: HELLO answers in the new one.
   */
  ReplySink begin(DispatchedClient client);

  byte[] bytes();

  int length();
}
