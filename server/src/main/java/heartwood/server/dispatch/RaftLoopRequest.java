package heartwood.server.dispatch;

import heartwood.resp.RespVersion;

/**
 * A client that waits for an answer from the raft loop. Immutable.
 *
 * @param version the protocol in which the reply is written
 * @param isSilent whether the client asked for no reply
 */
public record RaftLoopRequest(DispatchedClient client, RespVersion version, boolean isSilent) {}
