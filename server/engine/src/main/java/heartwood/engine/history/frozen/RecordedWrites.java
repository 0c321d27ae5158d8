package heartwood.engine.history.frozen;

import heartwood.engine.history.CommandRecords;
import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.history.rewind.Parts;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.history.rewind.RevisionWrite;
import heartwood.engine.keyspace.Footprints;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.author.AmendingMark;
import heartwood.engine.keyspace.author.CommandRecord;
import heartwood.engine.keyspace.author.PartNames;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.limit.Slice;
import heartwood.storage.Row;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says what each revision did to one key, from the {@link WriteMark} that history stores with the
 * write. A write without a mark counts as having read the whole key. A <i>bad</i> write is one that
 * the undo takes back. Confined to the thread of its keyspace, valid within one command.
 */
final class RecordedWrites implements WriteRules, RevisionWrite.Effects {

  private final UndoneKey past;

  private long probeCount;

  /** The last record that was read, and its revision. */
  private @Nullable CommandRecord record;

  private long recordRevision = -1;

  RecordedWrites(UndoneKey past) {
    this.past = past;
  }

  /**
   * What a revision did to the key, or only to the field or path in {@link UndoneKey#part} if that
   * is set.
   */
  WriteMark markOf(long revision) {
    WriteMark mark = past.markOf(revision, past.operations);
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
      record = CommandRecords.find(past.keyspace, revision, past.rowIn(past.namespaceAt(revision)));
      recordRevision = revision;
    }
    return record;
  }

  @Override
  public List<Integer> commands(long revision) {
    if (!past.rules.readsCommands()) {
      // Even a repeated lookup counts against the slice, and would change where a replayed slice
      // ends.
      return List.of();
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
   * Whether a revision may have both incremented the {@link UndoneKey#part} and written it in
   * another way.
   */
  boolean mixesCommandsOnPart(long revision) {
    CommandRecord all = recordOf(revision);
    return past.part != null && all != null && !all.tellsParts();
  }

  /**
   * Whether a revision must have run more commands on the key than history lists. Before cluster
   * version 12, history has only the last one.
   */
  boolean hidesCommands(long revision) {
    if (past.operationOf(revision) == KeyPast.RESET || recordOf(revision) != null) {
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
            ? past.keyspace
                .history()
                .past()
                .at(revision)
                .get(past.rowIn(past.namespaceAt(revision)))
            : null;
    return row != null && !List.of().equals(Footprints.read(past.keyspace, row));
  }

  /** Whether a revision that read the key may have read a selected field or path. */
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

  /** The id of a revision's last command on the key. */
  int commandOf(long revision) {
    return past.commandOf(revision);
  }

  /**
   * Like {@link #commandOf}, but if the revision flushed and then wrote the key, this is the write,
   * as in HISTORY.
   */
  @Override
  public int command(long revision) {
    int written =
        past.operationOf(revision) == KeyPast.RESET
            ? past.search(revision, past.rowIn(past.namespaceAt(revision)))
            : KeyPast.NOT_LISTED;
    return written == KeyPast.NOT_LISTED ? commandOf(revision) : AmendingMark.removeFrom(written);
  }

  /**
   * Whether a revision is a REWIND that wrote only parts of the key, and that this undo does not
   * select. An earlier run of the same undo is an example.
   */
  boolean isLaterMerge(long revision) {
    return past.operations.isRewind(commandOf(revision))
        && !markOf(revision).writesAll()
        && !past.isIn(past.scope, revision);
  }

  /** For a string: whether a revision changed at most its expiry, and not its value. */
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
      // Reading a mark counts against the slice, and would change where a replayed slice ends.
      return false;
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
    if (!mark.readsKey() || WriteMark.in(past.operationOf(revision)) != null) {
      return mark.writesAll();
    }
    // The write has no mark, so guess: a command such as DEL removed the key, or the key got a new
    // object.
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
      // A merge that emptied the key did not choose an expiry, so it resolves no conflict of the
      // expiry.
      return false;
    }
    if (newer.type() == older.type()
        && past.undos.relationOf(newer.revision()) == EarlierUndos.Relation.PARTIAL) {
      // An earlier undo of some bad writes counts as bad, but only for an expiry that it changed.
      return newer.expiry() != older.expiry();
    }
    return newer.expiry() != older.expiry()
        // A bad write that removed the key also removed its expiry. The key comes back with that
        // expiry, and not an older one.
        || (past.rules.checksSequences()
            && newer.type() == null
            && past.isBadWrite(newer.revision()))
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

  /** Counts the history lookups since the last call against a slice. */
  void charge(Slice slice) {
    slice.takeRows(probeCount + past.takeProbeCount(), 0);
    probeCount = 0;
  }
}
