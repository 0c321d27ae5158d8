package heartwood.engine.history;

import heartwood.engine.keyspace.Floor;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.MomentGuard;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.ShortKeys;
import heartwood.engine.keyspace.author.AmendingMark;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.CommandRecord;
import heartwood.storage.Past;
import heartwood.storage.Row;
import heartwood.storage.Sender;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the changes of all databases, oldest first. Within a revision, the flushes and
 * swaps come first, then the keys. Confined to the thread of its keyspace; close it before the next
 * write.
 *
 * <p>Moving and reading a key's name use only the list of changes. Rows are looked up for {@link
 * #state}, and for names that the list holds in truncated form.
 */
public final class ChangeScan implements AutoCloseable {
  /**
   * A truncated name has at least this many bytes. It is half of what is stored, because a zero
   * byte is stored as two.
   */
  public static final int MIN_TRUNCATED_BYTES = KeyLayout.MAX_WHOLE_BYTES / 2;

  /**
   * {@link #isKeyAccepted} appends this many zero bytes in place of a truncated name's unknown
   * rest.
   */
  private static final int UNKNOWN_REST_BYTES = 64;

  private final Keyspace present;
  private final Past past;
  private final ChangeId after;
  private final Past.Changes changes;
  private final RevisionAuthors authors;

  /** The key prefix of each database at the end of the current revision. */
  private Namespaces namespaces;

  private long revision;
  private long number;
  private boolean isReset;
  private int database;

  /** The current key's name; null until it is needed. */
  private byte @Nullable [] key;

  private boolean isTruncated;

  /** The last timestamp that was looked up. It applies up to {@link #stampedRevision}. */
  private long stampMillis = -1;

  private long stampedRevision = -1;

  /** Whether the current key was purged after this change; null until it is needed. */
  private @Nullable Boolean isPurged;

  /** The current key's row after the change. Valid only if {@link #hasReadRow}. */
  private @Nullable Row rowAfter;

  private boolean hasReadRow;

  /**
   * Scans the changes after a position, up to the end of {@code toRevision}.
   *
   * @param after must still be in the history, and not later than {@code toRevision}
   */
  public ChangeScan(Keyspace present, ChangeId after, long toRevision) {
    this.present = present;
    this.past = present.history().past();
    this.after = after;
    authors = new RevisionAuthors(present);
    revision = after.revision();
    namespaces = present.history().namespacesAt(revision);
    changes = past.changes(revision - 1, toRevision);
    number = changes.skip(after.number());
  }

  public boolean next() {
    do {
      if (!changes.next()) {
        return false;
      }
      number = changes.revision() == revision ? number + 1 : 1;
      revision = changes.revision();
    } while (revision == after.revision() && number <= after.number());
    key = null;
    isTruncated = false;
    isPurged = null;
    hasReadRow = false;
    // The list may hold a shortened form of the key, which has its namespace (the prefix of a
    // database's rows) in the same place.
    ByteBuffer rawKey = changes.listedKey();
    isReset = rawKey.get(rawKey.position()) == KeyLayout.META;
    if (isReset) {
      database = rawKey.getInt(rawKey.position() + 2);
      namespaces = number == 1 ? present.history().namespacesAt(revision) : namespaces;
    } else {
      database = namespaces.databaseOf(rawKey.getInt(rawKey.position() + 1));
    }
    return true;
  }

  public ChangeId id() {
    return new ChangeId(revision, number);
  }

  /** The time of the change. A busy node gives many revisions the same one. */
  public long stampMillis() {
    if (revision > stampedRevision) {
      long found = present.history().stampOf(revision);
      // Search for the last revision with this time only once the time has repeated.
      stampedRevision =
          found == stampMillis ? Math.max(revision, past.revisionAt(found)) : revision;
      stampMillis = found;
    }
    return stampMillis;
  }

  /** The command that made the change: see {@link Past.Changes#operation}. */
  public int operation() {
    return AmendingMark.removeFrom(changes.operation());
  }

  /** Like {@link #operation}, but with the mark that tells an undo how the command used the key. */
  public int markedOperation() {
    return changes.operation();
  }

  /** Who made the change; null if it has no author, or if the key was purged since. */
  public @Nullable Author author() {
    return isPurged() ? null : authors.of(changes);
  }

  /** The connection that made the change. It is unknown if the key was purged since. */
  public Sender sender() {
    return isPurged() ? Sender.UNKNOWN : changes.sender();
  }

  /** Saves a lookup, for a caller that knows that the current key was not purged. */
  public void skipPurgeCheck() {
    isPurged = false;
  }

  private boolean isPurged() {
    if (isPurged == null) {
      Floor floor =
          present.history().rules().hasFloors()
              ? present.history().floor(KeyLayout.bytes(changes.key()))
              : null;
      isPurged = floor != null && floor.purgedRevision() > revision;
    }
    return isPurged;
  }

  /** Whether the change is a flush or a swap of its database. Such a change has no key. */
  public boolean isReset() {
    return isReset;
  }

  /** Whether the change removed its key. It costs a lookup. */
  public boolean isRemoval() {
    return !isReset && row() == null;
  }

  /**
   * The key's row as its revision left it, or null. The first call costs a lookup. The caller must
   * check that history may show it.
   */
  public @Nullable Row row() {
    if (!hasReadRow) {
      rowAfter = past.at(revision).get(rawKey());
      hasReadRow = true;
    }
    return rowAfter;
  }

  /** The ids of all commands that the revision ran on the key. It costs a lookup. */
  public List<Integer> commands() {
    CommandRecord recorded = isReset ? null : CommandRecords.find(present, revision, rawKey());
    return recorded == null ? List.of(operation()) : recorded.commands();
  }

  /** The database of the change at the end of its revision, or {@link Namespaces#NO_DATABASE}. */
  public int database() {
    return database;
  }

  /** The name of the key, or its beginning if it {@link #isTruncated}. */
  public byte[] key() {
    if (key == null) {
      key = ShortKeys.nameIn(changes.listedKey());
    }
    if (key == null) {
      ByteBuffer rawKey = changes.key();
      boolean isHashed = KeyLayout.isHashed(rawKey.remaining(), KeyLayout.DIRECTORY_HEAD);
      key = isHashed ? longKey() : KeyLayout.tail(rawKey, KeyLayout.DIRECTORY_HEAD);
      isTruncated = key == null;
      if (key == null) {
        key = KeyLayout.hashedTailStart(rawKey, KeyLayout.DIRECTORY_HEAD);
      }
    }
    return key;
  }

  /**
   * Whether {@link #key} is only the beginning of the name. A long name is stored whole only in the
   * key's row, and history may have to hide that row.
   */
  public boolean isTruncated() {
    key();
    return isTruncated;
  }

  /**
   * Tests the key's name. A truncated name must pass both as it is and with bytes appended, because
   * its real end is unknown.
   */
  public boolean isKeyAccepted(Predicate<byte[]> test) {
    return test.test(key())
        && (!isTruncated || test.test(Arrays.copyOf(key(), key().length + UNKNOWN_REST_BYTES)));
  }

  public byte[] rawKey() {
    return KeyLayout.bytes(changes.key());
  }

  /**
   * Reads a long name from the key's row; null if that is hidden. After a deletion, it reads the
   * row of the revision before.
   */
  private byte @Nullable [] longKey() {
    byte[] rawKey = KeyLayout.bytes(changes.key());
    for (long at = revision; at >= revision - 1; at--) {
      Row row = past.at(at).get(rawKey);
      if (row != null) {
        byte[] name = MetadataRow.keyOf(ByteBuffer.wrap(rawKey), row.value());
        return isHidden(at, rawKey, name) ? null : name;
      }
    }
    return null;
  }

  private boolean isHidden(long at, byte[] rawKey, byte[] name) {
    return !MomentGuard.isOpen(present.history())
        && new MomentGuard(present.history(), at).hides(past.at(at), rawKey, name);
  }

  /**
   * The key as its revision left it. Null if history must not show that, because the key was
   * excluded, trimmed or purged.
   *
   * @param maxValueBytes a longer string is returned without its value
   */
  public @Nullable HistoryEvent state(int maxValueBytes) {
    byte[] rawKey = KeyLayout.bytes(changes.key());
    if (isTruncated() || isHidden(revision, rawKey, key())) {
      return null;
    }
    Row row = row();
    if (row == null) {
      return HistoryEvent.absence(revision);
    }
    HistoryEvent event = HistoryEvent.ofRow(present, revision, key(), rawKey, row.value());
    if (!(event.type() instanceof ScalarType scalar)
        || event.value() != null
        || event.size() > maxValueBytes) {
      return event;
    }
    Keyspace then = present.at(revision, 0);
    byte[] value = scalar.bytesOf(then, then.find(database, key()));
    return value.length > maxValueBytes ? event : event.withValue(value);
  }

  @Override
  public void close() {
    changes.close();
  }
}
