package heartwood.server.dispatch;

import heartwood.server.command.Acknowledgements;
import heartwood.server.command.WaitCommand;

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
