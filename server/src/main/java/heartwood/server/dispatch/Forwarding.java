package heartwood.server.dispatch;

import heartwood.engine.command.CommandSpec;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;

/** Sends commands to the leader that this node may not answer itself. Each event loop has one. */
public interface Forwarding {
  /** Sends a command to the leader. The client gets the reply in its turn. */
  void forward(DispatchedClient client, CommandSpec spec, Request request);

  /** Whether a command must wait until the client's earlier forwarded commands are answered. */
  boolean mustHold(DispatchedClient client, CommandSpec spec);

  /** Whether the leader may be about to run a forwarded write. */
  boolean awaitsWrites();

  /** Ends a client's wait at the leader, with an error or as if it had timed out. */
  void unblock(DispatchedClient client, boolean withError);
}
