package heartwood.server.dispatch.blocking;

import heartwood.engine.command.Acknowledgements;
import heartwood.engine.command.WaitCommand;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.consensus.RaftLoopRequest;

/**
 * A client in WAIT or WAITAOF. Immutable.
 *
 * @param beginNanos when it began, by the monotonic clock
 * @param timeoutMillis 0: no limit
 */
public record ReplicationWait(
    RaftLoopRequest ask,
    WaitCommand command,
    Acknowledgements wanted,
    long beginNanos,
    long timeoutMillis) {
  DispatchedClient client() {
    return ask.client();
  }
}
