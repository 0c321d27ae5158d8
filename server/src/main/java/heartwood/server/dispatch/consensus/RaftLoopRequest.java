package heartwood.server.dispatch.consensus;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.resp.RespVersion;
import heartwood.server.dispatch.client.DispatchedClient;

/**
 * A client that waits for an answer from the raft loop. Immutable.
 *
 * @param version the protocol in which the reply is written
 * @param isSilent whether the client asked for no reply
 */
public record RaftLoopRequest(
    DispatchedClient client,
    CommandSpec spec,
    Arguments args,
    int database,
    RespVersion version,
    boolean isSilent) {
  /** The client's current command. */
  public RaftLoopRequest(DispatchedClient client, CommandSpec spec, Arguments args) {
    this(client, spec, args, client.database(), client.version(), client.isSilent());
  }
}
