package heartwood.engine.history.writers;

import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.history.diff.Change;
import heartwood.engine.history.diff.DiffPage;
import heartwood.engine.history.diff.KeyChange;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.keyspace.FlushedDatabase;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.MetadataRow;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.storage.Cursor;
import heartwood.storage.Row;
import heartwood.storage.Sender;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The clients' writes in the list of changes, as far as one user may see them. Confined to the
 * thread of its keyspace, valid within one command.
 */
public final class WriteLog {
  private static final byte[] NO_KEY = {};
  private static final long CHANGES_PER_STEP = 64;
  private static final int REWOUND_BITS = 1 << 22;
  private static final int MAX_FIELDS = 32;
  private static final int MAX_FIELD_BYTES = 256;

  /** Classifies the commands in the history by their ids. */
  public interface Operations {
    /** Whether the server ran it by itself, as with expiry. */
    boolean isHousekeeping(int operation);

    boolean isRewind(int operation);

    /** Whether an undo can select writes by this command. */
    boolean isSelectable(int operation);

    /** Whether it acts on keys as a whole, as DEL does and LPOP does not. */
    boolean isOfWholeKeys(int operation);

    /** Whether each of its changes removes a key, as with DEL. */
    boolean alwaysRemoves(int operation);

    /** Whether it commonly removes keys, as LPOP and EXPIRE can. RENAME does not count. */
    boolean mayRemove(int operation);

    /** Whether it adds to a number, so that an undo can subtract it. */
    boolean isIncrement(int operation);
  }

  /** What the user may see. */
  public record Access(Predicate<byte[]> mayRead, boolean seesAddresses, boolean seesKeyCounts) {}

  final Operations operations;

  /** The request's MATCH pattern. */
  final GlobPattern match;

  /**
   * Whether the client understands all options of an undo, such as fields and ranges of
   * connections. It says so by WITHOPTIONS or DELETIONS.
   */
  final boolean hasNewOptions;

  private final Keyspace present;
  private final Access access;
  private final PurgedNames purged;
  private final boolean excludesKeys;

  /** A Bloom filter of the keys that undos have written. It saves lookups. */
  private final BitSet rewound = new BitSet();

  public WriteLog(
      Keyspace present,
      Operations operations,
      Access access,
      GlobPattern match,
      boolean hasNewOptions) {
    this.hasNewOptions = hasNewOptions;
    this.present = present;
    this.operations = operations;
    this.access = access;
    this.match = match;
    purged = new PurgedNames(present);
    excludesKeys = !present.history().rules().exclusions().isEmpty();
  }

  long horizon() {
    return present.history().past().horizon();
  }

  long lastRevision() {
    return present.history().lastRevision();
  }

  long keyCountAt(long revision, int database) {
    return before(revision + 1, database).keyCount();
  }

  /**
   * Whether a database had a list just before a revision. Also true if it has too many keys to
   * check.
   */
  boolean hadListBefore(long revision, int database) {
    byte[] from =
        KeyLayout.namespacePosition(KeyLayout.DIRECTORY, before(revision, database).namespace());
    try (Cursor rows =
        present.history().past().at(revision - 1).scan(from, KeyLayout.after(from))) {
      for (int i = 0; rows.next(); i++) {
        if (i == WriterRow.MAX_LOOKUPS || isList(KeyLayout.bytes(rows.key()), rows.value())) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isList(byte[] rawKey, ByteBuffer row) {
    present.budget().onSteps(ReadBudget.STEPS_A_ROW);
    byte[] name = MetadataRow.keyOf(ByteBuffer.wrap(rawKey), row);
    return present
        .types()
        .decode(name, rawKey, new Row(0, row), 0)
        .requireType()
        .redisName()
        .equals("list");
  }

  long stampOf(long revision) {
    return present.history().stampOf(revision);
  }

  long revisionAt(long millis) {
    return present.history().past().revisionAt(millis);
  }

  /** Whether a database had no key just before a revision. False if the user may not know that. */
  boolean wasEmptyBefore(long revision, int database) {
    return access.seesKeyCounts && before(revision, database).keyCount() == 0;
  }

  /**
   * Counts the keys that a flush or a swap has removed, as far as they have history, match the
   * request's pattern, and may be read by the user.
   */
  FlushedDatabase.Count removedKeys(long revision, int database) {
    FlushedDatabase flushed = before(revision, database);
    return flushed.loss() == FlushedDatabase.Loss.ROUTINE
        ? new FlushedDatabase.Count(0, false)
        : flushed.count(
            key ->
                match.matches(key, present.budget())
                    && access.mayRead.test(key)
                    && hasHistory(revision, database, key));
  }

  private boolean hasHistory(long revision, int database, byte[] key) {
    return !excludesKeys || present.history().floorOfExclusion(revision - 1, database, key) == null;
  }

  private FlushedDatabase before(long revision, int database) {
    Namespaces.Span span =
        Namespaces.spans(present.history().past(), database, revision - 1, revision - 1).get(0);
    return new FlushedDatabase(present, revision, database, span.namespace());
  }

  /**
   * Remembers which keys the undos of the revisions {@code after < r <= until} have written, for
   * {@link Scan#isUndoneRemoval}.
   */
  void readRewinds(long after, long until) {
    try (Scan write = scan(after, until)) {
      while (write.next()) {
        if (write.isRewind()) {
          rewound.set((int) write.keyHash() & (REWOUND_BITS - 1));
        }
      }
    }
  }

  /** The writes of the revisions {@code after < r <= until}, oldest first. */
  Scan scan(long after, long until) {
    return new Scan(after, until);
  }

  /**
   * A cursor over the writes. It starts before the first one, and its methods describe the current.
   */
  final class Scan implements WriteSelector.Write, AutoCloseable {
    private final ChangeScan changes;
    private long changeCount;
    private long revision;
    private int database;
    private int command;
    private boolean isFlush;
    private byte[] key = NO_KEY;

    private Scan(long after, long until) {
      changes = new ChangeScan(present, ChangeId.endOf(after), until);
    }

    boolean next() {
      return next(0);
    }

    /** Skips the given number of changes without decoding them, and moves to the next write. */
    boolean next(int skippedCount) {
      for (int passed = 0; changes.next(); passed++) {
        if (++changeCount % CHANGES_PER_STEP == 0) {
          present.budget().onSteps(CHANGES_PER_STEP * ReadBudget.STEPS_A_ROW);
        }
        if (passed >= skippedCount && tryTake()) {
          return true;
        }
      }
      return false;
    }

    private boolean tryTake() {
      command = changes.operation();
      isFlush = changes.isReset();
      database = changes.database();
      if (database == Namespaces.NO_DATABASE || operations.isHousekeeping(command)) {
        return false;
      }
      revision = changes.id().revision();
      key = isFlush ? NO_KEY : changes.key();
      if (!purged.mayContain(key)) {
        changes.skipPurgeCheck();
      }
      return isFlush || changes.isKeyAccepted(access.mayRead);
    }

    @Override
    public List<Integer> commands() {
      return changes.commands();
    }

    @Override
    public Removal removal() {
      return operations.alwaysRemoves(command) ? Removal.DELETED : Removal.in(changes);
    }

    /** Whether it has removed its key. False for a flush. */
    boolean isRemoval() {
      return !isFlush && removal() != Removal.NONE;
    }

    /** Whether it has removed a list with all its elements. */
    boolean isDeletionOfList() {
      if (isFlush) {
        return hadListBefore(revision, database);
      }
      Row old =
          isRemoval() ? present.history().past().at(revision - 1).get(changes.rawKey()) : null;
      return old != null && isList(changes.rawKey(), old.value());
    }

    /**
     * Whether it has removed a key that an undo has restored since. It needs {@link #readRewinds}.
     */
    boolean isUndoneRemoval() {
      return !rewound.isEmpty()
          && operations.mayRemove(command)
          && rewound.get((int) keyHash() & (REWOUND_BITS - 1))
          && isRemoval()
          && outcome() == MissingKeyCheck.Outcome.REWOUND;
    }

    /** What has become of the key that it has removed. */
    MissingKeyCheck.Outcome outcome() {
      return MissingKeyCheck.outcomeOf(changes, present, operations::isRewind);
    }

    /**
     * The fields that it has changed in a hash, sorted. Empty if it has changed anything else, or
     * if the fields are too many or too long.
     */
    List<String> changedFields() {
      DiffPage page = new DiffPage(MAX_FIELDS, MAX_FIELD_BYTES);
      boolean isWhole =
          !isFlush && new KeyChange(present, revision, key, changes.rawKey()).diff(page);
      List<String> names = new ArrayList<>();
      for (Change each : page.take()) {
        byte[] name = each.name();
        if (!isWhole
            || !each.kind().equals("field")
            || name == null
            || name.length >= MAX_FIELD_BYTES) {
          return List.of();
        }
        names.add(new String(name, StandardCharsets.ISO_8859_1));
      }
      names.sort(null);
      return names;
    }

    /** The number of changes that the scan has passed, including those that it did not return. */
    long changeCount() {
      return changeCount;
    }

    long revision() {
      return revision;
    }

    int database() {
      return database;
    }

    @Override
    public int command() {
      return command;
    }

    @Override
    public boolean isRewind() {
      return operations.isRewind(command);
    }

    /** Whether it is a flush or a swap of its database. Its key is then empty. */
    boolean isFlush() {
      return isFlush;
    }

    byte[] key() {
      return key;
    }

    long keyHash() {
      return KeyCounter.hash(key);
    }

    /** Whether its key matches the request's MATCH pattern. */
    boolean matchesRequest() {
      return matches(match);
    }

    /** A flush matches every pattern. */
    boolean matches(GlobPattern pattern) {
      return isFlush() || pattern.matches(key, present.budget());
    }

    /** Whether it is a flush, or a write to a key with history. False for the writes of an undo. */
    boolean isUndoable() {
      return !isRewind() && (isFlush() || hasHistory(revision, database(), key));
    }

    @Override
    public @Nullable Author author() {
      return changes.author();
    }

    @Override
    public Sender sender() {
      Sender sender = changes.sender();
      return access.seesAddresses ? sender : sender.withoutAddress();
    }

    @Override
    public void close() {
      changes.close();
    }
  }
}
