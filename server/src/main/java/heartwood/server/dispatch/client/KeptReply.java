package heartwood.server.dispatch.client;

/**
 * A reply that waits for an earlier message of its client, which must be sent again. The client's
 * {@link ReplyBackpressure} limits these replies. Confined to the client's event loop.
 *
 * @param send writes the reply to the client
 * @param release frees its memory, whether or not it was sent
 */
public record KeptReply(Runnable send, Runnable release) implements Returned {}
