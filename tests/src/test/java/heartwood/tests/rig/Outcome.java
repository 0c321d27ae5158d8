package heartwood.tests.rig;

import heartwood.resp.Reply;
import heartwood.tests.cluster.RawConnection;

/** What a client knows of a write that it sent. */
enum Outcome {
  /** It took effect, for ever. */
  ACKNOWLEDGED,
  /** It did not take effect and never will. */
  NOT_EXECUTED,
  /** It may or may not have taken effect, or may yet. */
  UNKNOWN;

  /** What the first word of an error says; an error that a fault does not explain fails. */
  static Outcome ofReply(Reply reply) {
    String error = RawConnection.errorOf(reply);
    if (error != null && error.startsWith("UNCERTAIN ")) {
      return UNKNOWN;
    }
    return RawConnection.hasSucceeded(reply) ? ACKNOWLEDGED : NOT_EXECUTED;
  }
}
