package heartwood.engine.keyspace;

import heartwood.engine.keyspace.Exclusion.Scope;
import heartwood.storage.Cursor;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A database as a flush found it, read from the history. Confined to the thread of its keyspace,
 * valid until the next write.
 *
 * @param revision that of the flush; above the horizon
 */
public record FlushedDatabase(Keyspace present, long revision, int number, int namespace) {
  private static final int SAMPLED_KEYS_PER_END = 16;
  private static final int FLUSHES_PER_DATABASE = 3;
  private static final int MAX_SCANNED_ROWS = 500;
  private static final int MAX_TESTED_KEYS = 4096;

  /** So many routine flushes of a database do not hide an earlier one of the same database. */
  private static final int MAX_ROUTINE_FLUSHES = 10_000;

  /** How many keys {@link #loss} looks at, beyond those that the sweep has seen. */
  private static final int PROBED_KEYS = 64;

  /** What a flush has removed. */
  public enum Loss {
    /** Some of its keys may have a history. */
    RESTORABLE,
    /** Only keys without history. */
    ROUTINE,
    /** The {@link FlushSweep} has not finished, and has met only keys without history. */
    UNDECIDED
  }

  /**
   * The revisions of the last flushes, and of each database's last few flushes or swaps that were
   * not routine. The newest comes first.
   *
   * @param after all revisions are above this one, and above the horizon
   */
  public static List<Long> revisions(Keyspace present, long after, int maxCount) {
    NavigableSet<Long> revisions = new TreeSet<>();
    long from = Math.max(after, present.history().past().horizon());
    // Only a flush takes a new namespace, the prefix of a database's rows.
    try (Past.Versions versions =
        present
            .history()
            .past()
            .versions(
                KeyLayout.metaKey(KeyLayout.META_NEXT_NAMESPACE),
                from,
                present.history().lastRevision())) {
      while (revisions.size() < maxCount && versions.next() && versions.born() > from) {
        revisions.add(versions.born());
      }
    }
    for (int number = 0;
        number < present.command().state().namespaces().databaseCount();
        number++) {
      revisions.addAll(lastOf(present, number, from));
    }
    return List.copyOf(revisions.descendingSet());
  }

  private static List<Long> lastOf(Keyspace present, int number, long from) {
    List<Long> revisions = new ArrayList<>();
    List<Namespaces.Span> spans =
        Namespaces.spans(
            present.history().past(),
            number,
            from,
            present.history().lastRevision(),
            MAX_ROUTINE_FLUSHES);
    for (int i = 1; i < spans.size() && revisions.size() < FLUSHES_PER_DATABASE; i++) {
      long revision = spans.get(i).last() + 1;
      if (new FlushedDatabase(present, revision, number, spans.get(i).namespace()).loss()
          != Loss.ROUTINE) {
        revisions.add(revision);
      }
    }
    return revisions;
  }

  /** The databases that a revision has flushed. */
  public static List<FlushedDatabase> at(Keyspace present, long revision) {
    Namespaces before = present.history().namespacesAt(revision - 1);
    Namespaces after = present.history().namespacesAt(revision);
    List<FlushedDatabase> flushed = new ArrayList<>();
    for (int number = 0; number < before.databaseCount(); number++) {
      if (after.databaseOf(before.namespace(number)) == Namespaces.NO_DATABASE) {
        flushed.add(new FlushedDatabase(present, revision, number, before.namespace(number)));
      }
    }
    return flushed;
  }

  /**
   * It reads a few rows of the present state, which count in no budget. The result is an estimate,
   * so only notices and holds may depend on it.
   */
  public Loss loss() {
    List<Scope> scopes =
        present.history().rules().exclusions().activeAt(revision, number).stream()
            .map(Exclusion::scope)
            .toList();
    if (scopes.stream().anyMatch(each -> each.glob().matchesAllWith(new byte[0]))) {
      return Loss.ROUTINE;
    }
    FreedKeys freed =
        scopes.isEmpty() ? null : FreedKeys.read(present.history().latest(), namespace);
    if (scopes.isEmpty() || (freed != null && freed.hasHistory)) {
      return Loss.RESTORABLE;
    }
    return freed != null && freed.isComplete() ? Loss.ROUTINE : probe(scopes, freed);
  }

  private Loss probe(List<Scope> scopes, @Nullable FreedKeys freed) {
    byte[] start = KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace);
    try (Cursor rows =
        present
            .history()
            .latest()
            .scan(freed == null ? start : freed.next, KeyLayout.after(start))) {
      for (int i = 0; rows.next(); i++) {
        // A long name could take long to match.
        if (i == PROBED_KEYS
            || KeyLayout.isHashed(rows.key().remaining(), KeyLayout.DIRECTORY_HEAD)) {
          return freed == null ? Loss.RESTORABLE : Loss.UNDECIDED;
        }
        byte[] name = KeyLayout.tail(rows.key(), KeyLayout.DIRECTORY_HEAD);
        if (scopes.stream().noneMatch(each -> each.mayInclude(number, name))) {
          return Loss.RESTORABLE;
        }
      }
    }
    return Loss.ROUTINE;
  }

  public long keyCount() {
    Keyspace then = present.at(revision - 1, 0);
    then.budget().limitRows(Long.MAX_VALUE); // It reads the changes of about one entry.
    NamespaceCounts counts = then.command().state().namespaces().counted(number, then.reads());
    return counts.keys() + KeyCountDelta.keys(present.history().past(), counts, then.command());
  }

  /** A number of keys. Immutable. */
  public record Count(long keys, boolean isEstimate) {}

  /**
   * How many of its keys have a name that passes a test. In a large database, that is estimated
   * from the first keys in the order of hashes, and is never 0.
   *
   * @param test gets only the beginning of a long name
   */
  public Count count(Predicate<byte[]> test) {
    byte[] from = KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace);
    long passed = 0;
    try (Cursor rows =
        present.history().past().at(revision - 1).scan(from, KeyLayout.after(from))) {
      for (int i = 0; rows.next(); i++) {
        if (i == MAX_TESTED_KEYS) {
          return new Count(Math.max(1, keyCount() * passed / i), passed < i);
        }
        ByteBuffer rawKey = rows.key();
        byte[] name =
            KeyLayout.isHashed(rawKey.remaining(), KeyLayout.DIRECTORY_HEAD)
                ? KeyLayout.hashedTailStart(rawKey, KeyLayout.DIRECTORY_HEAD)
                : KeyLayout.tail(rawKey, KeyLayout.DIRECTORY_HEAD);
        passed += test.test(name) ? 1 : 0;
      }
    }
    return new Count(passed, false);
  }

  /**
   * The raw keys of the first and the last few keys that an undo could restore now. Their order is
   * that of hashes, so the sample does not depend on prefixes. After a restart, this sample shows
   * whether a plain REWIND has undone the flush.
   */
  public List<byte[]> sample() {
    ReadTxn then = present.history().past().at(revision - 1);
    byte[] from = KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace);
    List<byte[]> sample = take(then.scan(from, KeyLayout.after(from)));
    sample.addAll(take(then.scanReverse(from, KeyLayout.after(from))));
    return sample;
  }

  private List<byte[]> take(Cursor rows) {
    List<byte[]> keys = new ArrayList<>();
    try (rows) {
      MomentGuard guard = new MomentGuard(present.history(), revision - 1);
      for (int i = 0;
          i < MAX_SCANNED_ROWS && keys.size() < SAMPLED_KEYS_PER_END && rows.next();
          i++) {
        if (!isExpired(rows.value()) && !guard.hides(rows.key(), rows.value())) {
          keys.add(KeyLayout.bytes(rows.key()));
        }
      }
    }
    return keys;
  }

  private boolean isExpired(ByteBuffer row) {
    long goneAt = MetadataRow.goneAtOf(row);
    return goneAt != KeyEntry.NO_EXPIRY && goneAt <= present.context().stampMillis();
  }
}
