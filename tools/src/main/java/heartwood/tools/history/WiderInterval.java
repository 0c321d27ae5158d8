package heartwood.tools.history;

import heartwood.resp.Reply;
import heartwood.tools.client.Words;

/** Finds the writes of the selected author just outside the interval of a rewind. Stateless. */
final class WiderInterval {
  private static final long STEP_MILLIS = 60_000;
  private static final int MAX_STEPS = 60;

  /** A search reads the changes once for each database, so a step is shorter in a busy cluster. */
  private static final long STEP_REVISIONS = 50_000;

  private WiderInterval() {}

  /** The same rewind, from the author's last silent minute on and up to its last write. */
  static Rewind of(Rewind rewind, Writers writers) {
    // A command alone is no writer: outside the interval, its writes are most likely good.
    // The same holds for a writer's field: it is the application, which sets that field all the
    // time.
    Selection selection = rewind.selection();
    if (!selection.hasWriter() || selection.looksIntoWrites() || selection.blockedIn != null) {
      return rewind;
    }
    long now = rewind.lastRevision();
    long next = Math.min(now, rewind.untilRevision() + STEP_REVISIONS);
    boolean wroteLater =
        writers.hasAuthorIn(rewind.between(rewind.untilRevision(), next))
            || (next < now
                && writers.hasAuthorIn(rewind.between(Math.max(next, now - STEP_REVISIONS), now)));
    return rewind.between(start(rewind, writers), wroteLater ? now : rewind.untilRevision());
  }

  private static long start(Rewind rewind, Writers writers) {
    long start = rewind.toRevision();
    long millis =
        Words.number(
            Words.list(RewindCommand.require(resolve(rewind, "@" + start), "--to")).get(1));
    for (int step = 1; step <= MAX_STEPS && start > 0; step++) {
      if (!(resolve(rewind, Long.toString(millis - step * STEP_MILLIS))
          instanceof Reply.Array found)) {
        break; // The history ends here.
      }
      long earlier = Math.max(start - STEP_REVISIONS, Words.number(found.elements().get(0)));
      if (!writers.hasAuthorIn(rewind.between(earlier, start))) {
        break;
      }
      start = earlier;
    }
    return start;
  }

  private static Reply resolve(Rewind rewind, String moment) {
    return rewind.cluster().call("TIMELINE", "RESOLVE", moment);
  }
}
