package heartwood.tools.history;

import heartwood.resp.Reply;
import heartwood.server.keyspace.history.KeyRewinder.Outcome;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.function.Function;

/**
 * The requests that undo the changes between two revisions, page by page. Both ends are fixed, so
 * every run finds the same keys, and a page may be sent twice. Confined to its client's thread.
 *
 * @param isVersion4 whether the cluster can merge, and name authors, conflicts and missing keys
 */
record Rewind(
    RetryingClient cluster,
    long toRevision,
    long untilRevision,
    Selection selection,
    OnConflict onConflict,
    boolean isVersion4) {
  /** The keys or conflicts that one read asks for. */
  static final int PAGE_SIZE = 1000;

  private static final String FIRST_CURSOR = "0";
  private static final int MAX_ATTEMPTS = 5;

  /** A page that ends halfway changes nothing. Its errors have only the general code ERR. */
  private static final List<String> PASSING_ERRORS =
      List.of("ERR REWIND was interrupted", "ERR REWIND was abandoned");

  /**
   * The result of one key.
   *
   * @param type empty before cluster version 4
   * @param loss a measure of what stays damaged
   * @param isRecreated whether the damage deleted the key, and it was created again with conflicts
   */
  record Key(
      int database,
      byte[] name,
      Outcome outcome,
      String type,
      long conflictCount,
      long loss,
      boolean isRecreated) {}

  /** Asks with an empty interval. The option is a syntax error before cluster version 4. */
  static boolean hasVersion4(RetryingClient cluster) {
    return !isErr(cluster.call("REWIND", "DB", "TO", "now", "WITHMISSING", "DRYRUN"));
  }

  private static boolean isErr(Reply reply) {
    return String.valueOf(Words.error(reply)).startsWith("ERR ");
  }

  static boolean isEmpty(RetryingClient cluster, int database, long revision) {
    return cluster.callIn(database, "AT", "@" + revision, "DBSIZE")
            instanceof Reply.IntegerReply size
        && size.value() == 0;
  }

  Rewind with(OnConflict other) {
    return new Rewind(cluster, toRevision, untilRevision, selection, other, isVersion4);
  }

  /** Rewinds the keys of a database while the caller iterates over their results. */
  Iterable<Key> keys(int database, boolean isDryRun) {
    if (!isVersion4
        && isEmpty(cluster, database, toRevision)
        && isEmpty(cluster, database, untilRevision)) {
      return List.of(); // Its pages would read the changes of all other databases.
    }
    List<byte[]> command = Words.of("REWIND", "MATCH", selection.pattern());
    command.addAll(Words.of("TO", "@" + toRevision, "UNTIL", "@" + untilRevision));
    command.addAll(
        isVersion4 ? Words.of("WITHMISSING", "ONCONFLICT", onConflict) : Words.of("WITHKEYS"));
    selection.addExcluded(command);
    selection.addAuthor(command);
    if (isDryRun) {
      command.add(Words.word("DRYRUN"));
    }
    return () -> new Pages<>(database, command, 1, result -> key(database, Words.list(result)));
  }

  private Key key(int database, List<Reply> result) {
    byte[] name = Words.bytes(result.get(0));
    Outcome outcome = Outcome.valueOf(Words.text(result.get(1)).toUpperCase(Locale.ROOT));
    if (!isVersion4) {
      return new Key(database, name, outcome, "", outcome == Outcome.SKIPPED ? 1 : 0, 0, false);
    }
    return new Key(
        database,
        name,
        outcome,
        Words.text(result.get(3)),
        Words.number(result.get(4)),
        Words.number(result.get(5)),
        Words.number(result.get(6)) == 1);
  }

  /** The conflicts of a key. A key that {@link OnConflict#RESTORE} has overwritten has none. */
  Iterable<Conflict> conflicts(Key key, int pageSize) {
    if (!isVersion4) {
      return List.of();
    }
    List<byte[]> command = Words.of("TIMELINE", "CONFLICTS", key.name());
    command.addAll(Words.of("@" + toRevision, "@" + untilRevision, "ONCONFLICT", onConflict));
    command.addAll(Words.of("COUNT", pageSize));
    selection.addAuthor(command);
    return () -> new Pages<>(key.database(), command, 0, Conflict::of);
  }

  /** Rows of a user, a client name and a number of keys. An author may have several rows. */
  Iterable<List<Reply>> authors(int database) {
    List<byte[]> command = Words.of("TIMELINE", "AUTHORS", "@" + toRevision, "@" + untilRevision);
    command.addAll(Words.of("MATCH", selection.pattern(), "COUNT", PAGE_SIZE));
    selection.addExcluded(command);
    return () -> new Pages<>(database, command, 0, Words::list);
  }

  private List<Reply> call(int database, List<byte[]> command) {
    Reply reply = cluster.callAll(database, List.of(command)).get(0);
    for (int attempt = 1; attempt < MAX_ATTEMPTS && isPassing(reply); attempt++) {
      reply = cluster.callAll(database, List.of(command)).get(0);
    }
    String error = Words.error(reply);
    if (!isVersion4
        && isErr(reply)
        && isErr(cluster.call("REWIND", "DB", "TO", "now", "UNTIL", "now", "DRYRUN"))) {
      throw Failure.failed("this needs cluster version 3: finish the upgrade of all nodes first");
    } else if (error != null) {
      String name = Words.name(command).toUpperCase(Locale.ROOT);
      throw Failure.failed(name + " failed in database " + database + ": " + error);
    }
    return Words.list(reply);
  }

  private static boolean isPassing(Reply reply) {
    return PASSING_ERRORS.stream().anyMatch(String.valueOf(Words.error(reply))::startsWith);
  }

  /** The rows of a command with a cursor. They are the last element of each reply. */
  private final class Pages<T> implements Iterator<T> {
    private final int database;
    private final List<byte[]> command;
    private final int cursorPosition;
    private final Function<Reply, T> parser;
    private Iterator<Reply> rows = Collections.emptyIterator();
    private byte[] cursor = Words.word(FIRST_CURSOR);
    private boolean isLastPage;

    Pages(int database, List<byte[]> command, int cursorPosition, Function<Reply, T> parser) {
      this.database = database;
      this.command = command;
      this.cursorPosition = cursorPosition;
      this.parser = parser;
    }

    @Override
    public boolean hasNext() {
      while (!rows.hasNext() && !isLastPage) {
        List<byte[]> request = new ArrayList<>(command);
        request.addAll(Words.of("CURSOR", cursor));
        List<Reply> page = call(database, request);
        cursor = Words.bytes(page.get(cursorPosition));
        isLastPage = Words.text(page.get(cursorPosition)).equals(FIRST_CURSOR);
        rows = Words.list(page.get(page.size() - 1)).iterator();
      }
      return rows.hasNext();
    }

    @Override
    public T next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return parser.apply(rows.next());
    }
  }
}
