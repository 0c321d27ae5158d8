package heartwood.server.replication;

import java.nio.charset.StandardCharsets;

/**
 * Why a change of the leader has left a command without a result. It travels beside the replies,
 * because a script can return the same error after it has written.
 */
public enum NoResult {
  NOT_EXECUTED("CLUSTERDOWN The leader changed, the command was not executed"),
  UNCERTAIN(
      "UNCERTAIN The leader was lost before it could answer: the write may or may not take effect");

  private final String error;

  NoResult(String error) {
    this.error = error;
  }

  /** The error that the client gets unless a node can still find out the command's outcome. */
  public String error() {
    return error;
  }

  /** The error as a reply, which is the same in RESP2 and RESP3. */
  public byte[] reply() {
    return ("-" + error + "\r\n").getBytes(StandardCharsets.US_ASCII);
  }
}
