package heartwood.engine.history.summary;

import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.history.CommandRecords;
import heartwood.engine.history.RevisionAuthors;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.AmendingMark;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.CommandRecord;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.storage.Past;
import heartwood.storage.Sender;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who wrote a key in a revision, and with which command. A revision of many keys is read
 * once for all of them. Valid within one command.
 */
final class WriteFacts {
  private static final int MAX_CACHED_KEYS = 200_000;
  private static final int MAX_CACHED_SENDERS = 10_000;
  private static final int READ_AHEAD = 128;

  /**
   * The commands of a revision, as operations that include their {@link WriteMark}.
   *
   * @param first that of the first change, which is a flush if the revision has one
   * @param others those that differ from the first, for the keys of the selected database. Hashes
   *     stand for the keys, which may be long
   */
  private record Commands(int first, Map<Long, Integer> others) {}

  private final Keyspace present;
  private final UndoScope.Operations operations;
  private final RevisionAuthors authors;
  private final boolean maySeeAddresses;
  private final Map<Long, Commands> commands = new HashMap<>();
  private long cachedKeyCount;
  private int cachedDatabase;

  /**
   * The senders by revision. Most keys come in the order of their last writes, so later revisions
   * are read ahead.
   */
  private final Map<Long, Sender> senders = new HashMap<>();

  private long lastReadRevision;

  WriteFacts(Keyspace present, UndoScope.Operations operations) {
    this.present = present;
    this.operations = operations;
    authors = new RevisionAuthors(present);
    maySeeAddresses = present.rights().maySeeAddresses();
  }

  /** The address of a revision's client. Null if it is unknown, or the user may not see it. */
  @Nullable String addressOf(long revision) {
    return maySeeAddresses && revision > 0 ? senderOf(revision).address() : null;
  }

  private Sender senderOf(long revision) {
    if (!senders.containsKey(revision)) {
      if (senders.size() > MAX_CACHED_SENDERS) {
        senders.clear();
      }
      boolean isNext = revision > lastReadRevision && revision - lastReadRevision < READ_AHEAD;
      try (Past.Changes changes =
          present
              .history()
              .past()
              .changes(revision - 1, isNext ? present.history().lastRevision() : revision)) {
        for (int left = isNext ? READ_AHEAD : 1; left > 0 && changes.next(); left--) {
          lastReadRevision = changes.revision();
          senders.put(lastReadRevision, changes.sender());
        }
      }
    }
    return senders.getOrDefault(revision, Sender.UNKNOWN);
  }

  int commandOf(long revision, byte[] key) {
    return AmendingMark.removeFrom(markedCommandOf(revision, key));
  }

  /** Whether a write has only added to numbers. */
  boolean isIncrement(long revision, byte[] key) {
    WriteMark mark = WriteMark.in(markedCommandOf(revision, key));
    return mark != null && mark.isIncrement();
  }

  /**
   * Whether a write deleted its key or only emptied it. A flush has no mark, and counts as
   * deleting.
   */
  Removal removalBy(long revision, byte[] key) {
    int command = markedCommandOf(revision, key);
    WriteMark mark = WriteMark.in(command);
    return mark == null && operations.isOfWholeKeys(command) ? Removal.DELETED : Removal.by(mark);
  }

  private int markedCommandOf(long revision, byte[] key) {
    int database = present.databases().selected();
    if (cachedKeyCount > MAX_CACHED_KEYS || database != cachedDatabase) {
      commands.clear();
      cachedKeyCount = 0;
      cachedDatabase = database;
    }
    Commands known = commands.get(revision);
    if (known == null) {
      known = read(revision);
      commands.put(revision, known);
      cachedKeyCount += 1 + Math.min(known.others.size(), MAX_CACHED_KEYS / 2);
    }
    return known.others.isEmpty()
        ? known.first
        : known.others.getOrDefault(hashOf(key), known.first);
  }

  private long hashOf(byte[] key) {
    present.command().onPastName(key.length);
    return present.layout().hash(key);
  }

  private Commands read(long revision) {
    int first;
    try (Past.Changes changes = present.history().past().changes(revision - 1, revision)) {
      first = changes.next() ? changes.operation() : 0;
      if (!changes.next()) {
        return new Commands(first, Map.of());
      }
    }
    Map<Long, Integer> others = new HashMap<>();
    try (ChangeScan scan = new ChangeScan(present, ChangeId.endOf(revision - 1), revision)) {
      while (scan.next()) {
        if (scan.markedOperation() != first
            && !scan.isReset()
            && scan.database() == cachedDatabase) {
          others.put(hashOf(scan.key()), scan.markedOperation());
        }
      }
    }
    return new Commands(first, others);
  }

  /** Whether an undo with this scope would select a revision's write of a key. */
  boolean isSelected(UndoScope scope, long revision, byte[] key, boolean isRemoval) {
    Write write = new Write(revision, key, isRemoval);
    return (!scope.isOnlyRewound() || write.isRewind())
        && scope.selector().matches(write)
        && operations.isCommand(write.command());
  }

  private final class Write implements WriteSelector.Write {
    private final long revision;
    private final byte[] key;
    private final boolean isRemoval;

    Write(long revision, byte[] key, boolean isRemoval) {
      this.revision = revision;
      this.key = key;
      this.isRemoval = isRemoval;
    }

    @Override
    public @Nullable Author author() {
      return authors.of(revision);
    }

    @Override
    public Sender sender() {
      return senderOf(revision);
    }

    @Override
    public int command() {
      return commandOf(revision, key);
    }

    @Override
    public boolean isRewind() {
      return operations.isRewind(command());
    }

    @Override
    public List<Integer> commands() {
      byte[] rawKey = present.at(revision, 0).rowKey(present.databases().selected(), key);
      CommandRecord all = CommandRecords.find(present, revision, rawKey);
      return all == null ? List.of(command()) : all.commands();
    }

    @Override
    public Removal removal() {
      return isRemoval ? removalBy(revision, key) : Removal.NONE;
    }
  }
}
