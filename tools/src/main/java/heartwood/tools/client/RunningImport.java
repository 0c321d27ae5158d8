package heartwood.tools.client;

import heartwood.resp.Reply;
import java.io.IOException;
import java.io.PrintWriter;

/** Tells the user that a copy of a cluster has only a part of an import. Stateless. */
public final class RunningImport {
  private RunningImport() {}

  /** A user who may not send RAFT STATUS gets no warning, and leaves no entry in the ACL log. */
  public static void warn(RedisClient node, PrintWriter err) throws IOException {
    if (!(node.call("ACL", "CHECK", "RAFT", "STATUS") instanceof Reply.SimpleString)) {
      return;
    }
    Reply status = node.call("RAFT", "STATUS");
    if (Words.error(status) == null
        && Words.field(status, "importing").equals(new Reply.IntegerReply(1))) {
      err.println(
          "heartwood: an import into the cluster has not finished, so this copy may have only a"
              + " part of the keys.");
      err.flush();
    }
  }
}
