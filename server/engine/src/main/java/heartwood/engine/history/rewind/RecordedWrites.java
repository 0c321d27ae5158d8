package heartwood.engine.history.rewind;

import heartwood.engine.history.CommandRecords;
import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.keyspace.Footprints;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.author.AmendingMark;
import heartwood.engine.keyspace.author.CommandRecord;
import heartwood.engine.keyspace.author.PartNames;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.limit.Slice;
import heartwood.storage.Past;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@link WriteMark}s of one key. A write without a mark counts as built on the whole key.
 * Confined to the thread of its keyspace, valid within one command.
 */
final class RecordedWrites implements WriteRules, RevisionWrite.Effects {
  private static final int MAX_KNOWN = 256;

  /** Stand for the operation if the database was flushed or swapped, or the key is not listed. */
  private static final int RESET = -1;

  private static final int NOT_LISTED = 0;

  private final UndoneKey past;
  private final Map<Long, Integer> known = new HashMap<>();
  private long probeCount;

  /** The last record that was read, and its revision. */
  private @Nullable CommandRecord record;

  private long recordRevision = -1;

  RecordedWrites(UndoneKey past) {
    this.past = past;
  }

  /** What a revision did to the key, or to its {@link UndoneKey#part}. */
  WriteMark markOf(long revision) {
    int operation = operationOf(revision);
    WriteMark mark =
        operation == RESET
            ? WriteMark.of(WriteMark.Reach.REPLACES_KEY)
            : markIn(operation, past.operations);
    Part part = past.part;
    CommandRecord commands =
        part == null || mark.replacesUnits() || mark.isIncrement() ? null : recordOf(revision);
    if (part == null || commands == null) {
      return mark;
    } else if (commands.addedParts().contains(part.hash())) {
      return commands.computedParts().contains(part.hash())
          ? mark
          : WriteMark.ofIncrement(mark.setsExpiry());
    }
    return commands.setsOthers() ? WriteMark.of(WriteMark.Reach.SETS_UNITS) : mark;
  }

  /** Whether a revision has only added to a part. */
  boolean isIncrement(long revision, @Nullable Part part) {
    boolean[] isIncrement = {false};
    past.judge(part, () -> isIncrement[0] = markOf(revision).isIncrement());
    return isIncrement[0];
  }

  private @Nullable CommandRecord recordOf(long revision) {
    if (revision != recordRevision && past.rules.readsCommands()) {
      probeCount++;
      record = CommandRecords.find(past.keyspace, revision, rowIn(namespaceAt(revision)));
      recordRevision = revision;
    }
    return record;
  }

  @Override
  public List<Integer> commands(long revision) {
    if (!past.rules.readsCommands()) {
      return List.of(); // Even reading the last one again would change where an old slice ends.
    }
    CommandRecord all = recordOf(revision);
    return all == null ? List.of(command(revision)) : all.commands();
  }

  /** The commands of a revision that may have written the {@link UndoneKey#part}. */
  List<Integer> commandsOnPart(long revision) {
    Part part = past.part;
    CommandRecord all = recordOf(revision);
    if (part == null || all == null) {
      return commands(revision);
    }
    boolean isAdded = all.addedParts().contains(part.hash());
    return all.commands().stream()
        .filter(each -> !past.operations.isOfExpiry(each))
        .filter(each -> past.operations.isIncrement(each) ? isAdded || !all.tellsParts() : !isAdded)
        .toList();
  }

  /**
   * Whether a revision may have both added to the {@link UndoneKey#part}, and written it otherwise.
   */
  boolean mixesCommandsOnPart(long revision) {
    CommandRecord all = recordOf(revision);
    return past.part != null && all != null && !all.tellsParts();
  }

  /** Whether a revision from before cluster version 12 has done more than its last command can. */
  boolean hidesCommands(long revision) {
    if (operationOf(revision) == RESET || recordOf(revision) != null) {
      return false;
    }
    int command = commandOf(revision);
    return !past.operations.mayLeave(command, markOf(revision))
        || (past.operations.isOfExpiry(command) && changesValue(revision));
  }

  private boolean changesValue(long revision) {
    probeCount += 2;
    KeyEntry was = past.at(revision - 1, 0).entry();
    KeyEntry is = past.at(revision, 0).entry();
    if (!is.exists()) {
      return false;
    } else if (!was.exists()
        || was.objectId() != is.objectId()
        || was.size() != is.size()
        || !was.payload().equals(is.payload())) {
      return true;
    }
    Row row =
        is.hasElementRows()
            ? past.keyspace.past().at(revision).get(rowIn(namespaceAt(revision)))
            : null;
    return row != null && !List.of().equals(Footprints.read(past.keyspace, row));
  }

  /** Whether a revision that used the key may have seen one of the selected parts. */
  boolean maySeeParts(long revision) {
    CommandRecord all = recordOf(revision);
    Parts parts = past.scope.parts();
    List<byte[]> fields = parts.fieldNames();
    if (all == null || !all.setsOthers() || fields == null) {
      return true;
    }
    return fields.stream().map(PartNames::hashOfField).anyMatch(all.addedParts()::contains)
        || parts.paths().stream()
            .map(path -> path.get(path.size() - 1).onlyText())
            .anyMatch(
                name -> name == null || all.addedParts().contains(PartNames.hashOfPathTo(name)));
  }

  @Override
  public Removal removal(long revision) {
    probeCount++;
    return past.at(revision, 0).entry().exists() ? Removal.NONE : Removal.by(markOf(revision));
  }

  static WriteMark markIn(int operation, UndoScope.Operations operations) {
    WriteMark mark = WriteMark.in(operation);
    if (mark != null) {
      return mark;
    }
    if (operations.isRewind(operation)) {
      return WriteMark.of(WriteMark.Reach.SETS_UNITS); // It is never part of a transaction.
    }
    boolean isMove = operations.isMove(AmendingMark.removeFrom(operation));
    return new WriteMark(WriteMark.Reach.READS_KEY, false, isMove, isMove);
  }

  /** The id of a revision's last command on the key. */
  int commandOf(long revision) {
    int operation = operationOf(revision);
    return operation == RESET
        ? KeyHistory.firstOperationOf(past.keyspace, revision)
        : AmendingMark.removeFrom(operation);
  }

  /** The same as HISTORY shows it: a write that follows a flush in its revision hides the flush. */
  @Override
  public int command(long revision) {
    int written =
        operationOf(revision) == RESET
            ? search(revision, rowIn(namespaceAt(revision)))
            : NOT_LISTED;
    return written == NOT_LISTED ? commandOf(revision) : AmendingMark.removeFrom(written);
  }

  /**
   * Whether a revision is a merge, such as an earlier run of this undo, and is not itself undone.
   */
  boolean isLaterMerge(long revision) {
    return past.operations.isRewind(commandOf(revision))
        && !markOf(revision).writesAll()
        && !past.isIn(past.scope, revision);
  }

  /** For a key without units, such as a string: whether a revision has left its value alone. */
  boolean writesOnlyExpiry(long revision) {
    WriteMark mark = markOf(revision);
    return (past.rules.splitsStrings() && past.operations.isRewind(commandOf(revision)))
        ? mark.setsExpiry() && (!mark.writesAll() || past.undos.scopeOf(revision) != null)
        : !(mark.readsKey()
            || mark.writesAll()
            || mark.isSource()
            || mark.isTarget()
            || mark.isIncrement());
  }

  /** Whether a client has sent the key's whole value, as with SET KEEPTTL. */
  boolean setsValue(long revision) {
    if (!past.rules.findsCauses()) {
      return false; // Even reading a mark would change where an old slice ends.
    }
    WriteMark mark = markOf(revision);
    return mark.writesAll()
        && !mark.isSource()
        && past.operations.isSet(commandOf(revision))
        && (mark.replacesKey() || past.at(revision - 1).entry().exists());
  }

  @Override
  public boolean writesAll(HistoryEvent newer, HistoryEvent older) {
    long revision = newer.revision();
    WriteMark mark = markOf(revision);
    if (!mark.readsKey() || WriteMark.in(operationOf(revision)) != null) {
      return mark.writesAll();
    }
    // Without a mark, any new object may be a replacement.
    return newer.type() == null
        ? past.operations.isOfWholeKeys(commandOf(revision))
        : older.type() != null && newer.objectId() != older.objectId();
  }

  @Override
  public boolean amendsKey(long revision, boolean isDeletion) {
    return !markOf(revision).replacesKey();
  }

  @Override
  public boolean amendsUnit(long revision, boolean isDeletion) {
    return !markOf(revision).replacesUnits();
  }

  @Override
  public boolean writesExpiry(HistoryEvent newer, HistoryEvent older) {
    if (newer.type() == null && isLaterMerge(newer.revision())) {
      return false; // Removing the last unit must not settle a conflict of the expiry.
    }
    if (newer.type() == older.type()
        && past.undos.relationOf(newer.revision()) == EarlierUndos.Relation.PARTIAL) {
      return newer.expiry() != older.expiry(); // Restoring a whole key does not damage its expiry.
    }
    return newer.expiry() != older.expiry()
        // A key that comes back gets the expiry that it had last, and not an older one.
        || (past.rules.checksSequences()
            && newer.type() == null
            && past.isByAuthor(newer.revision()))
        || markOf(newer.revision()).setsExpiry()
        || writesAll(newer, older);
  }

  @Override
  public boolean amendsExpiry(long revision) {
    WriteMark mark = markOf(revision);
    return !(mark.replacesKey()
        || (mark.setsExpiry() && !mark.readsKey())
        || isLaterMerge(revision));
  }

  /** Makes a slice pay for the searches in the list of changes since the last call. */
  void charge(Slice slice) {
    slice.takeRows(probeCount, 0);
    probeCount = 0;
  }

  private int operationOf(long revision) {
    if (known.size() == MAX_KNOWN) {
      known.clear();
    }
    return known.computeIfAbsent(revision, this::read);
  }

  private int read(long revision) {
    probeCount++;
    boolean hasReset;
    try (Past.Changes changes = past.keyspace.past().changes(revision - 1, revision)) {
      if (!changes.next()) {
        return NOT_LISTED;
      }
      int operation = changes.operation();
      ByteBuffer first = changes.key();
      hasReset = first.get(first.position()) == KeyLayout.META;
      if (!hasReset && !changes.next()) {
        return operation;
      }
    }
    int namespace = namespaceAt(revision);
    return hasReset && namespace != namespaceAt(revision - 1)
        ? RESET
        : search(revision, rowIn(namespace));
  }

  private byte[] rowIn(int namespace) {
    return past.keyspace.layout().metadataKey(namespace, past.key);
  }

  private int namespaceAt(long revision) {
    return past.keyspace.at(revision, 0).databases().counts().namespace;
  }

  /** An exponential search: the changes of a revision are sorted, but their number is unknown. */
  private int search(long revision, byte[] rawKey) {
    long low = 0;
    long end = Long.MAX_VALUE;
    while (low < end) {
      long number = Math.min(2 * low, low + (end - low) / 2);
      probeCount++;
      try (Past.Changes changes = past.keyspace.past().changes(revision - 1, revision)) {
        int order =
            moveTo(changes, number)
                ? Arrays.compareUnsigned(KeyLayout.bytes(changes.key()), rawKey)
                : 1;
        if (order == 0) {
          return changes.operation();
        } else if (order < 0) {
          low = number + 1;
        } else {
          end = number;
        }
      }
    }
    return NOT_LISTED;
  }

  private static boolean moveTo(Past.Changes changes, long number) {
    for (long passed = changes.skip(number); passed <= number; passed++) {
      if (!changes.next()) {
        return false;
      }
    }
    return true;
  }
}
