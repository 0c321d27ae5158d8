package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.history.MissingKeys;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.Obstacle;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.Problem;
import heartwood.engine.history.rewind.ValueRestorer.Outcome;
import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests that undo the changes between two revisions, page by page. Both ends are fixed, so
 * every run finds the same keys, and a page may be sent twice. Confined to its client's thread.
 *
 * @param totals null if the cluster does not plan its undos, as before version 13
 */
record Rewind(
    RetryingClient cluster,
    long toRevision,
    long untilRevision,
    Selection selection,
    OnConflict onConflict,
    OnExpired onExpired,
    boolean requeues,
    UndoSpace space,
    @Nullable NetTotals totals) {
  /** The keys or conflicts that one read asks for. */
  static final int PAGE_SIZE = 1000;

  private static final String FIRST_CURSOR = "0";
  private static final int MAX_ATTEMPTS = 5;

  /** A page that ends halfway changes nothing. Its errors have only the general code ERR. */
  private static final List<String> PASSING_ERRORS =
      List.of("ERR REWIND was interrupted", "ERR REWIND was abandoned");

  private static final Set<Outcome> MISSING =
      Set.of(Outcome.TRIMMED, Outcome.PURGED, Outcome.EXCLUDED, Outcome.FORMER_CACHE);

  private static final List<String> HISTORY_ERRORS =
      List.of("PURGED", "COMPACTED", "ERR the read took longer");

  /**
   * The result of one key.
   *
   * @param loss how many of its elements still hold data from the writes to undo
   * @param isRecreated whether those writes deleted the key, and it was created again with
   *     conflicts
   * @param isPlanned whether the result has the verdict of the server's plan
   * @param reason why the plan names the key; null if it is right, and without a plan
   */
  record Key(
      int database,
      byte[] name,
      Outcome outcome,
      String type,
      long conflictCount,
      long loss,
      boolean isRecreated,
      Cause cause,
      boolean isRevived,
      boolean isPlanned,
      @Nullable Problem reason) {
    boolean hasConflicts() {
      return conflictCount > 0 || outcome == Outcome.SKIPPED;
    }

    /** Whether the server could say more about its conflicts: what stays wrong, and what helps. */
    boolean needsExplanation() {
      return hasConflicts() && (!isPlanned || reason != null);
    }

    boolean lacksHistory() {
      return MISSING.contains(outcome);
    }

    /** Whether the name is a pattern for flushed keys whose own names are gone. */
    boolean standsForMore() {
      return lacksHistory() && new String(name, ISO_8859_1).endsWith(MissingKeys.Key.REST_SUFFIX);
    }
  }

  static boolean isEmpty(RetryingClient cluster, int database, long revision) {
    return cluster.callIn(database, "AT", "@" + revision, "DBSIZE")
            instanceof Reply.IntegerReply size
        && size.value() == 0;
  }

  Rewind with(OnConflict other) {
    return new Rewind(
        cluster, toRevision, untilRevision, selection, other, onExpired, requeues, space, totals);
  }

  Rewind with(OnExpired other) {
    return new Rewind(
        cluster, toRevision, untilRevision, selection, onConflict, other, requeues, space, totals);
  }

  Rewind withRequeue() {
    return new Rewind(
        cluster, toRevision, untilRevision, selection, onConflict, onExpired, true, space, totals);
  }

  Rewind between(long to, long until) {
    return new Rewind(
        cluster, to, until, selection, onConflict, onExpired, requeues, space, totals);
  }

  long lastRevision() {
    return Words.number(
        Words.list(RewindCommand.require(cluster.call("TIMELINE", "NOW"), "TIMELINE")).get(0));
  }

  /** Rewinds the keys of a database while the caller iterates over their results. */
  Iterable<Key> keys(int database, boolean isDryRun) {
    String blockedIn = selection.blockedIn;
    return blockedIn == null
        ? matchingKeys(database, selection.pattern(), isDryRun)
        : BlockedKeys.rewind(this, blockedIn, database, isDryRun);
  }

  Iterable<Key> matchingKeys(int database, byte[] pattern, boolean isDryRun) {
    return () ->
        new Iterator<>() {
          private final Iterator<List<byte[]>> batches = selection.batches().iterator();
          private Iterator<Key> keys = Collections.emptyIterator();

          @Override
          public boolean hasNext() {
            while (!keys.hasNext() && batches.hasNext()) {
              keys = pagesOf(database, pattern, batches.next(), isDryRun);
            }
            return keys.hasNext();
          }

          @Override
          public Key next() {
            if (!hasNext()) {
              throw new NoSuchElementException();
            }
            return keys.next();
          }
        };
  }

  private Iterator<Key> pagesOf(
      int database, byte[] pattern, List<byte[]> batch, boolean isDryRun) {
    List<byte[]> command = Words.of("REWIND", "MATCH", pattern);
    command.addAll(Words.of("TO", "@" + toRevision, "UNTIL", "@" + untilRevision));
    command.addAll(Words.of("WITHMISSING", "WITHCAUSES", "ONCONFLICT", onConflict));
    selection.addKeys(command, batch);
    addScope(command);
    if (totals != null) {
      command.add(Words.word("WITHPLAN"));
    }
    if (isDryRun) {
      command.add(Words.word("DRYRUN"));
    }
    // With --blocked-in, these pages only search for the keys to undo.
    boolean measures = isDryRun && selection.blockedIn == null;
    return new Pages<>(database, command, 1, result -> key(database, Words.list(result)), null)
        .ofKeys(measures);
  }

  /** Rewinds keys with one command. No name may be a keyword of REWIND. */
  List<Key> namedKeys(int database, List<byte[]> names, boolean isDryRun) {
    List<byte[]> command = Words.of("REWIND");
    command.addAll(names);
    command.addAll(Words.of("TO", "@" + toRevision, "UNTIL", "@" + untilRevision));
    command.addAll(Words.of("ONCONFLICT", onConflict));
    addScope(command);
    if (isDryRun) {
      command.add(Words.word("DRYRUN"));
    }
    Reply reply =
        RewindCommand.require(call(database, command), "REWIND failed in database " + database);
    return Words.list(reply).stream().map(result -> key(database, Words.list(result))).toList();
  }

  private Key key(int database, List<Reply> result) {
    byte[] name = Words.bytes(result.get(0));
    Outcome outcome = Outcome.valueOf(Words.text(result.get(1)).toUpperCase(Locale.ROOT));
    // The reply for named keys has no causes, so their conflicts may be doubts.
    boolean hasCause = result.size() > 7;
    boolean isPlanned = result.size() > 9;
    Cause unknown = Words.number(result.get(4)) > 0 ? Cause.DOUBT : Cause.NONE;
    return new Key(
        database,
        name,
        outcome,
        Words.text(result.get(3)),
        Words.number(result.get(4)),
        Words.number(result.get(5)),
        Words.number(result.get(6)) == 1,
        hasCause ? Conflict.causeOf(result.get(7)) : unknown,
        hasCause && Words.number(result.get(8)) == 1,
        isPlanned,
        isPlanned ? Diagnosis.problemIn(result.get(9)) : null);
  }

  /** The conflicts that a page has reported for a key: at least one. */
  Iterable<Conflict> conflicts(Key key, int pageSize) {
    List<byte[]> command = conflictsOf(key, pageSize);
    command.addAll(Words.of("WITHCAUSES", "MATCH", selection.pattern()));
    selection.addKeys(command, selection.batchOf(key.name()));
    return () -> {
      Iterator<Conflict> all =
          new Pages<>(key.database(), command, 0, Conflict::of, List.of(Conflict.UNKNOWN));
      return all.hasNext() ? all : List.of(Conflict.UNKNOWN).iterator();
    };
  }

  /** The server's verdict on each key of one database, or an error. It takes one round trip. */
  List<Reply> verdicts(List<Key> keys) {
    List<List<byte[]>> commands = new ArrayList<>();
    for (Key key : keys) {
      List<byte[]> command = conflictsOf(key, 1);
      command.addAll(
          Words.of(
              "VERDICT",
              key.outcome().name(),
              key.type(),
              key.conflictCount(),
              key.loss(),
              key.cause().word()));
      command.addAll(Words.of("MATCH", selection.pattern()));
      selection.addKeys(command, selection.batchOf(key.name()));
      commands.add(command);
    }
    return keys.isEmpty() ? List.of() : cluster.callAll(keys.get(0).database(), commands);
  }

  /**
   * The writes to a key with conflicts that the undo selects, the newest first. Empty under
   * ONCONFLICT RESTORE.
   */
  Iterator<BadWrite> writes(Key key, int pageSize) {
    List<byte[]> command = conflictsOf(key, pageSize);
    command.add(Words.word("WRITES"));
    return onConflict != OnConflict.RESTORE
        ? new Pages<>(key.database(), command, 0, BadWrite::of, List.of())
        : Collections.emptyIterator();
  }

  /** The earlier undo that keeps a key in doubt; null if there is none. */
  @Nullable Obstacle obstacle(Key key) {
    if (key.cause() != Cause.DOUBT || onConflict == OnConflict.RESTORE) {
      return null;
    }
    List<byte[]> command = conflictsOf(key, 1);
    command.add(Words.word("OBSTACLE"));
    return call(key.database(), command) instanceof Reply.Array page
        ? obstacleIn(page.elements().get(1))
        : null;
  }

  static @Nullable Obstacle obstacleIn(Reply list) {
    List<Reply> rows = Words.list(list);
    if (rows.isEmpty()) {
      return null;
    }
    List<Reply> row = Words.list(rows.get(0));
    return new Obstacle(
        Words.number(row.get(0)),
        Words.number(row.get(1)),
        Words.number(row.get(2)),
        Words.text(row.get(3)).equals("restore"));
  }

  private List<byte[]> conflictsOf(Key key, int pageSize) {
    List<byte[]> command = Words.of("TIMELINE", "CONFLICTS", key.name());
    command.addAll(Words.of("@" + toRevision, "@" + untilRevision, "ONCONFLICT", onConflict));
    command.addAll(Words.of("COUNT", pageSize));
    addScope(command);
    return command;
  }

  /** Adds all that describes the undo, except its keys, its interval and its policy. */
  void addScope(List<byte[]> command) {
    selection.addAuthor(command);
    selection.addParts(command);
    selection.addCorrection(command);
    if (requeues) {
      command.add(Words.word("REQUEUE"));
    }
    if (onExpired != OnExpired.KEEP) {
      command.addAll(Words.of("ONEXPIRED", onExpired));
    }
  }

  /** Rows of a user, a client name and a number of keys. An author may have several rows. */
  Iterable<List<Reply>> authors(int database) {
    return authors(database, null);
  }

  /** The same for an interval that is not pinned, and may leave the history meanwhile. */
  Iterable<List<Reply>> knownAuthors(int database) {
    return authors(database, List.of());
  }

  private Iterable<List<Reply>> authors(int database, @Nullable List<List<Reply>> ifGone) {
    List<byte[]> command = Words.of("TIMELINE", "AUTHORS", "@" + toRevision, "@" + untilRevision);
    command.addAll(Words.of("MATCH", selection.pattern(), "COUNT", PAGE_SIZE));
    selection.addExcluded(command);
    return () -> new Pages<>(database, command, 0, Words::list, ifGone);
  }

  private Reply call(int database, List<byte[]> command) {
    Supplier<Reply> request = () -> cluster.callAll(database, List.of(command)).get(0);
    Reply reply = space.call(request);
    for (int attempt = 1; attempt < MAX_ATTEMPTS && isError(reply, PASSING_ERRORS); attempt++) {
      reply = space.call(request);
    }
    return reply;
  }

  private static boolean isError(Reply reply, List<String> beginnings) {
    return beginnings.stream().anyMatch(String.valueOf(Words.error(reply))::startsWith);
  }

  /** The rows of a command with a cursor. They are the last element of each reply. */
  private final class Pages<T> implements Iterator<T> {
    private final int database;
    private final List<byte[]> command;
    private final int cursorPosition;
    private final Function<Reply, T> parser;

    /** The last rows if the history is gone or too long. Without them, that is a failure. */
    private final @Nullable List<T> ifGone;

    private Iterator<T> rows = Collections.emptyIterator();
    private byte[] cursor = Words.word(FIRST_CURSOR);
    private boolean isLastPage;
    private boolean hasKeys;
    private boolean measures;

    Pages(
        int database,
        List<byte[]> command,
        int cursorPosition,
        Function<Reply, T> parser,
        @Nullable List<T> ifGone) {
      this.database = database;
      this.command = command;
      this.cursorPosition = cursorPosition;
      this.parser = parser;
      this.ifGone = ifGone;
    }

    /**
     * Marks the pages as those of REWIND.
     *
     * @param isMeasuring whether each adds to the {@link UndoSpace} and the {@link NetTotals}
     */
    Pages<T> ofKeys(boolean isMeasuring) {
      hasKeys = true;
      measures = isMeasuring;
      return this;
    }

    @Override
    public boolean hasNext() {
      while (!rows.hasNext() && !isLastPage) {
        rows = nextPage().iterator();
      }
      return rows.hasNext();
    }

    @Override
    public T next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return rows.next();
    }

    private List<T> nextPage() {
      List<byte[]> request = new ArrayList<>(command);
      request.addAll(Words.of("CURSOR", cursor));
      request.addAll(measures ? space.option() : List.of());
      Reply reply = call(database, request);
      if (ifGone != null && isError(reply, HISTORY_ERRORS)) {
        isLastPage = true;
        return ifGone;
      }
      List<Reply> page = new ArrayList<>(requirePage(reply));
      if (measures) {
        space.onPage(page.remove(page.size() - 1));
      }
      if (hasKeys && totals != null) {
        Reply ofPage = page.remove(page.size() - 1);
        if (measures) {
          totals.onPage(ofPage);
        }
      }
      cursor = Words.bytes(page.get(cursorPosition));
      isLastPage = Words.text(page.get(cursorPosition)).equals(FIRST_CURSOR);
      return Words.list(page.get(page.size() - 1)).stream().map(parser).toList();
    }

    private List<Reply> requirePage(Reply reply) {
      String name = Words.name(command).toUpperCase(Locale.ROOT);
      return Words.list(RewindCommand.require(reply, name + " failed in database " + database));
    }
  }
}
