package heartwood.engine.history.rewind;

import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.RevisionAuthors;
import heartwood.engine.keyspace.FlushedDatabase;
import heartwood.engine.keyspace.FlushedDatabase.Loss;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.event.DestructiveWrites.Kind;
import heartwood.engine.keyspace.event.DestructiveWrites.Total;
import heartwood.storage.Past;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Finds the flushes in the history, for a node that has not seen them because it has restarted or
 * got a snapshot, or that has waited for a sweep to show whether a flush was routine. Confined to
 * the thread of its keyspace, valid until the next write.
 *
 * <p>An {@link UndoRecord} says whether its undo was complete, but only from cluster version 10 on,
 * and a plain REWIND leaves no record. For those, a sample of the flushed keys decides. The sample
 * has the keys that an undo would restore last. The cost does not depend on the size of the
 * database.
 */
public final class PastFlushes {
  private static final int MAX_FLUSHES = 20;

  /**
   * Limits the writes that are read of each sampled key, and the {@linkplain Namespaces namespaces}
   * that are searched.
   */
  private static final int MAX_WRITES = 64;

  /** The name of the importer's connections. */
  private static final String IMPORTER = "heartwood-import";

  /**
   * A flush. Immutable.
   *
   * @param emptied its databases that were not rewound since
   */
  public record Flush(
      Total total, String user, long revision, long stampMillis, Set<Integer> emptied) {}

  private final Keyspace present;
  private final Past past;
  private final IntPredicate isRewind;
  private final RevisionAuthors authors;
  private long decidedRevision = Long.MAX_VALUE;

  /**
   * @param isRewind tests the id of a command
   */
  public PastFlushes(Keyspace present, IntPredicate isRewind) {
    this.present = present;
    this.isRewind = isRewind;
    past = present.history().past();
    authors = new RevisionAuthors(present);
  }

  /** The last flushes that have removed keys with a history, the oldest first. */
  public List<Flush> find(long afterRevision) {
    List<Long> revisions = FlushedDatabase.revisions(present, afterRevision, MAX_FLUSHES);
    if (revisions.isEmpty()) {
      return List.of();
    }
    List<UndoRecord> undos = UndoRecord.after(present, revisions.get(revisions.size() - 1));
    List<Flush> flushes = new ArrayList<>();
    for (long revision : revisions) {
      Author author = authors.of(revision);
      // An import repeats the flushes in Redis' append-only file. They are no mistakes made here.
      if (author == null || !IMPORTER.equals(author.client())) {
        flushes.add(0, read(revision, author == null ? "unknown" : author.user(), undos));
      }
    }
    flushes.removeIf(flush -> flush.total().keyCount() == 0);
    return flushes;
  }

  /**
   * The revision after which {@link #find} has left out flushes that may yet turn out to be
   * routine; Long.MAX_VALUE if it left out none.
   */
  public long decidedRevision() {
    return decidedRevision;
  }

  private Flush read(long revision, String user, List<UndoRecord> undos) {
    Total total = new Total(Kind.FLUSH, List.of(), 0);
    Set<Integer> emptied = new HashSet<>();
    for (FlushedDatabase database : databasesToReport(revision)) {
      long keyCount = database.keyCount();
      if (keyCount > 0) {
        total = total.plus(new Total(Kind.FLUSH, List.of(database.number()), keyCount));
        if (!isUndone(database, undos)) {
          emptied.add(database.number());
        }
      }
    }
    total = total.besideWrites(hasWrittenKeys(revision));
    return new Flush(total, user, revision, past.stampOf(revision), Set.copyOf(emptied));
  }

  private List<FlushedDatabase> databasesToReport(long revision) {
    List<FlushedDatabase> databases =
        FlushedDatabase.at(present, revision).stream()
            .filter(each -> each.loss() != Loss.ROUTINE)
            .toList();
    if (!databases.isEmpty()
        && databases.stream().allMatch(each -> each.loss() == Loss.UNDECIDED)) {
      decidedRevision = Math.min(decidedRevision, revision - 1);
      return List.of();
    }
    return databases;
  }

  /** Whether the flush's transaction or script also wrote keys. A flush writes no key's row. */
  private boolean hasWrittenKeys(long revision) {
    try (Past.Changes changes = past.changes(revision - 1, revision)) {
      while (changes.next()) {
        if (changes.key().get(changes.key().position()) == KeyLayout.DIRECTORY) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isUndone(FlushedDatabase database, List<UndoRecord> undos) {
    List<UndoRecord> taking = undos.stream().filter(each -> takes(each, database)).toList();
    if (taking.stream().anyMatch(each -> each.progress() != null && each.progress().isComplete())) {
      return true;
    }
    UndoRecord undo =
        taking.stream().filter(each -> each.progress() == null).findFirst().orElse(null);
    // An undo that begins earlier does not restore the keys that its interval has created.
    long start =
        undo == null
            ? database.revision() - 1
            : Math.max(past.horizon(), undo.scope().toRevision());
    List<Namespaces.Span> spans =
        Namespaces.spans(
            past, database.number(), database.revision(), present.history().lastRevision());
    boolean isRewound = undo != null;
    for (byte[] rawKey : database.sample()) {
      List<Long> writes = writesOf(rawKey, spans);
      if (writes.isEmpty() && past.at(start).get(rawKey) != null) {
        return false;
      }
      isRewound = isRewound || writes.stream().anyMatch(this::isPlainRewind);
    }
    return isRewound;
  }

  /** Whether an undo takes the flush back for all keys of the database. */
  private boolean takes(UndoRecord undo, FlushedDatabase database) {
    UndoScope scope = undo.scope();
    return undo.database() == database.number()
        && scope.toRevision() < database.revision()
        && database.revision() <= scope.untilRevision()
        && !scope.isOnlyRewound()
        && scope.patterns().size() == 1
        && Arrays.equals(scope.patterns().get(0).bytes(), new byte[] {'*'})
        && scope.takesReset(present, authors, database.revision());
  }

  /** Some revisions that have written a key since the flush. */
  private List<Long> writesOf(byte[] rawKey, List<Namespaces.Span> spans) {
    List<Long> writes = new ArrayList<>();
    for (int i = spans.size() - 1; i >= Math.max(0, spans.size() - MAX_WRITES); i--) {
      Namespaces.Span span = spans.get(i);
      byte[] row = KeyLayout.metadataKeyIn(span.namespace(), rawKey);
      try (Past.Versions versions = past.versions(row, span.first(), span.last())) {
        while (writes.size() < MAX_WRITES && versions.next()) {
          writes.add(Math.max(span.first(), versions.born()));
        }
      }
    }
    return writes;
  }

  /** Whether a revision is a REWIND whose record, if any, does not say which keys it chose. */
  private boolean isPlainRewind(long revision) {
    if (!isRewind.test(KeyHistory.firstOperationOf(present, revision))) {
      return false;
    }
    UndoRecord undo = UndoRecord.lastAt(present, revision);
    return undo == null || undo.revision() != revision || undo.database() < 0;
  }
}
