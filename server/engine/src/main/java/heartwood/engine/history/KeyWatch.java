package heartwood.engine.history;

import heartwood.engine.keyspace.FieldExpiries;
import heartwood.engine.keyspace.Floor;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.RecentCreations;
import heartwood.engine.version.Feature;
import heartwood.storage.Hash64;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.util.List;

/**
 * Decides whether a key has changed, for WATCH and other conditional writes. Confined to the thread
 * of its keyspace, valid within one command.
 *
 * <p>WATCH takes a <i>mark</i> of the key. EXEC carries it into the log, where every node checks
 * it.
 *
 * <pre>
 *   r           the key has the revision r, and no expired field
 *   2^62 + h    it has expired fields: h is a hash of its revision and the next expiry of a field
 *   -2 - r      it is absent, and has been since the revision r
 *   0           it is absent; taken before cluster version 5
 * </pre>
 */
public final class KeyWatch {
  /** The mark of a key that has changed already. {@link #holds} is always false for it. */
  public static final long CHANGED = -1;

  private static final long ABSENT = -2;
  private static final long EXPIRED_FIELDS = 1L << 62;

  /**
   * What a look at a key's history costs the budget, in rows, for each flush or swap in between.
   */
  private static final int ROWS_PER_NAMESPACE = 5;

  private final Keyspace keyspace;
  private final int database;
  private final KeyEntry entry;

  /** For a key of the selected database. */
  public KeyWatch(Keyspace keyspace, byte[] key) {
    this(keyspace, keyspace.databases().selected(), key);
  }

  public KeyWatch(Keyspace keyspace, int database, byte[] key) {
    this.keyspace = keyspace;
    this.database = database;
    this.entry = keyspace.find(database, key);
  }

  /**
   * Combines the marks of a key that was watched twice. It is {@link #CHANGED} if the key has
   * changed in between.
   */
  public static long combine(long earlier, long later) {
    return earlier == later || (earlier <= ABSENT && later <= ABSENT) ? earlier : CHANGED;
  }

  /**
   * The revision of the key's last change, or 0 if it is absent. If a field has expired but is
   * still stored, that change has no revision yet, so this returns the current one.
   */
  public long revision() {
    long state = state();
    return state < EXPIRED_FIELDS ? state : keyspace.context().revision();
  }

  /** Like {@link #mark}, but 0 for every absent key. */
  public long state() {
    if (!entry.exists() || !keyspace.has(Feature.COMPLETE_WATCH)) {
      return entry.version();
    }
    // SWAPDB changes all keys, but writes only the database's row.
    Row mapping = keyspace.reads().get(KeyLayout.metaKey(KeyLayout.META_DATABASE, database));
    long revision = Math.max(entry.version(), mapping == null ? 0 : mapping.born());
    long nextExpiry = new FieldExpiries(keyspace, entry).next();
    return nextExpiry == entry.firstElementExpiry()
        ? revision
        : EXPIRED_FIELDS + (Hash64.mix(revision, nextExpiry) >>> 2);
  }

  public long mark() {
    return entry.exists() || !keyspace.has(Feature.COMPLETE_WATCH)
        ? state()
        : ABSENT - keyspace.history().lastRevision();
  }

  /** Whether the key is known to be unchanged since a mark was taken. */
  public boolean holds(long mark) {
    if (mark > ABSENT || entry.exists()) {
      return state() == mark;
    }
    long since = ABSENT - mark;
    return new RecentCreations(keyspace.command()).rulesOutSince(database, entry, since)
        || isUnwrittenSince(since);
  }

  /** Whether history shows that no write or swap after a revision has given the key a value. */
  public boolean isUnwrittenSince(long revision) {
    long last = keyspace.history().lastRevision();
    if (revision >= last) {
      return true;
    }
    if (new RecentCreations(keyspace.command()).hasSince(database, entry, revision)
        || keyspace.history().past().horizon() > revision
        || keyspace.history().floorOfExclusion(revision, database, entry.key) != null) {
      return false;
    }
    List<Namespaces.Span> spans =
        Namespaces.spans(keyspace.history().past(), database, revision, last);
    keyspace.budget().willVisit((long) ROWS_PER_NAMESPACE * spans.size());
    byte[] anyRawKey = keyspace.layout().metadataKey(0, entry.key); // Hashes a long name only once.
    return spans.stream().allMatch(span -> isUnwrittenIn(span, anyRawKey, revision));
  }

  private boolean isUnwrittenIn(Namespaces.Span span, byte[] anyRawKey, long since) {
    byte[] rawKey = KeyLayout.metadataKeyIn(span.namespace(), anyRawKey);
    Floor floor = keyspace.history().floor(rawKey);
    if (floor != null && floor.revision() > since) {
      return false;
    }
    // The revision of a flush or swap may have written the key before it flushed.
    long to = Math.min(span.last() + 1, keyspace.history().lastRevision());
    long firstMillis = keyspace.history().stampOf(span.first());
    try (Past.Versions newest = keyspace.history().past().versions(rawKey, span.first(), to)) {
      if (!newest.next()) {
        return true;
      }
      Row row = new Row(newest.born(), newest.value());
      boolean isSwappedIn =
          span.first() > since
              && keyspace.types().decode(entry.key, rawKey, row, firstMillis).exists();
      return newest.born() <= span.first() && !isSwappedIn;
    }
  }
}
