package heartwood.tools.client;

import heartwood.resp.Reply;
import heartwood.server.report.LongScripts;
import java.io.IOException;
import java.io.PrintWriter;

/**
 * Says once that a rewrite of a node's state must wait for a script's trial, whose snapshot keeps
 * the old file open. Confined to one thread.
 */
public final class TrialNotice {
  private final RedisClient node;
  private final PrintWriter out;
  private boolean isDone;

  public TrialNotice(RedisClient node, PrintWriter out) {
    this.node = node;
    this.out = out;
  }

  /** Asks the node. A user without the right to run INFO gets no notice. */
  public void maybePrint() throws IOException {
    if (isDone) {
      return;
    }
    Reply info = node.call("INFO", "server");
    isDone = Words.error(info) != null;
    String warning = isDone ? null : Words.infoFields(info).get("warning_" + LongScripts.WARNING);
    if (warning != null) {
      isDone = true;
      out.println(node.options().address() + ": waiting for a script's trial. " + warning);
      out.flush();
    }
  }
}
