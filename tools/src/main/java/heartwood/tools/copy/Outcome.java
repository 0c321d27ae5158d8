package heartwood.tools.copy;

import heartwood.tools.console.Plural;
import java.io.PrintWriter;

/** What a run has done with the keys of its plan. Confined to one thread at a time. */
final class Outcome {
  final KeyCount appeared = new KeyCount();
  final KeyCount vanished = new KeyCount();
  final KeyCount failed = new KeyCount();

  /** Streams whose copy lacks something. */
  final KeyCount incomplete = new KeyCount();

  final KeyCount withoutIds = new KeyCount();

  long writtenCount;
  long lastRevision;

  boolean hasFailures() {
    return failed.count() > 0;
  }

  void print(PrintWriter out) {
    out.println("Copied " + Plural.of(writtenCount, "key") + ".");
    appeared.print("left as they are, because clients have created them meanwhile", out);
    vanished.print("deleted or expired in the source meanwhile", out);
    incomplete.print("streams whose deleted entries are no longer pending", out);
    withoutIds.print("streams that have forgotten the ids of XADD IDMP", out);
    failed.print("NOT COPIED", out);
    if (hasFailures()) {
      out.println("The same command tries only those keys again.");
    }
  }
}
