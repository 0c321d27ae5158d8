package heartwood.tools.history;

import heartwood.resp.Reply;
import heartwood.server.keyspace.history.KeyRewinder.Outcome;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.List;
import java.util.Locale;

/**
 * Undoes the changes between two revisions, page by page. Both ends are fixed, so every run finds
 * the same keys, and a page may be sent twice. Immutable.
 *
 * @param isOnlyRewound whether to take only the keys that a REWIND wrote last
 * @param listsMissing whether the cluster can name the keys without history
 */
record Rewind(
    long toRevision,
    long untilRevision,
    List<Integer> databases,
    String pattern,
    boolean isOnlyRewound,
    boolean listsMissing) {
  private static final String FIRST_CURSOR = "0";
  private static final int MAX_ATTEMPTS = 5;

  /** Receives the result of each key. */
  @FunctionalInterface
  interface Listener {
    void onKey(int database, Outcome outcome, byte[] key);
  }

  /** Asks with an empty interval. The option is a syntax error before cluster version 4. */
  static boolean canListMissing(RetryingClient cluster) {
    return !isErr(cluster.call("REWIND", "DB", "TO", "now", "WITHMISSING", "DRYRUN"));
  }

  private static boolean isErr(Reply reply) {
    return String.valueOf(Words.error(reply)).startsWith("ERR ");
  }

  void run(RetryingClient cluster, boolean isDryRun, Listener listener) {
    for (int database : databases) {
      if (!listsMissing
          && isEmpty(cluster, database, toRevision)
          && isEmpty(cluster, database, untilRevision)) {
        continue; // Its pages would read the changes of all other databases.
      }
      String cursor = FIRST_CURSOR;
      do {
        List<Reply> page = page(cluster, database, cursor, isDryRun);
        for (Reply key : Words.list(page.get(3))) {
          List<Reply> result = Words.list(key);
          Outcome outcome = Outcome.valueOf(Words.text(result.get(1)).toUpperCase(Locale.ROOT));
          listener.onKey(database, outcome, Words.bytes(result.get(0)));
        }
        cursor = Words.text(page.get(1));
      } while (!cursor.equals(FIRST_CURSOR));
    }
  }

  static boolean isEmpty(RetryingClient cluster, int database, long revision) {
    return cluster.callIn(database, "AT", "@" + revision, "DBSIZE")
            instanceof Reply.IntegerReply size
        && size.value() == 0;
  }

  private List<Reply> page(RetryingClient cluster, int database, String cursor, boolean isDryRun) {
    List<byte[]> command = Words.of("REWIND", "MATCH", pattern, "TO", "@" + toRevision);
    command.addAll(Words.of("UNTIL", "@" + untilRevision, "CURSOR", cursor));
    command.add(Words.word(listsMissing ? "WITHMISSING" : "WITHKEYS"));
    if (isOnlyRewound) {
      command.add(Words.word("ONLYREWOUND"));
    }
    if (isDryRun) {
      command.add(Words.word("DRYRUN"));
    }
    Reply reply = cluster.callAll(database, List.of(command)).get(0);
    // A new leader interrupts a large REWIND, and that error has only the general code ERR.
    for (int attempt = 1; attempt < MAX_ATTEMPTS && isErr(reply); attempt++) {
      reply = cluster.callAll(database, List.of(command)).get(0);
    }
    String error = Words.error(reply);
    if (isErr(reply)
        && isErr(cluster.call("REWIND", "DB", "TO", "now", "UNTIL", "now", "DRYRUN"))) {
      throw Failure.failed("this needs cluster version 3: finish the upgrade of all nodes first");
    } else if (error != null) {
      throw Failure.failed("REWIND failed in database " + database + ": " + error);
    }
    return Words.list(reply);
  }
}
