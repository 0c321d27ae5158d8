package heartwood.server.dispatch.blocking;

import heartwood.server.command.Acknowledgements;
import heartwood.server.command.WaitCommand;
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
