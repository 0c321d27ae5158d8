package heartwood.engine.history.frozen;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.RevisionAuthors;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.history.rewind.NotMergeableException;
import heartwood.engine.history.rewind.PassedGroups;
import heartwood.engine.history.rewind.RevisionWrite;
import heartwood.engine.history.rewind.UndoRecord;
import heartwood.engine.history.rewind.UndoRules;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.Units;
import heartwood.engine.history.rewind.WriteSelector;
import heartwood.engine.keyspace.ExpirySweep;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.keyspace.limit.Slice;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The history of one key, as an undo reads it, and the findings that the key's traces share. The
 * undo takes back the <i>bad</i> writes and keeps the <i>good</i> ones. A merge judges each
 * <i>unit</i> of the key, such as a field, separately. Confined to the thread of its keyspace,
 * valid within one command.
 */
final class UndoneKey extends KeyPast {
  /** Limits the cache of {@link #unitsAt}, because each entry holds a view of the keyspace. */
  private static final int MAX_OPEN_MOMENTS = 64;

  final UndoScope scope;

  final UndoScope.Operations operations;
  final RecordedWrites recorded = new RecordedWrites(this);
  final EarlierUndos undos = new EarlierUndos(this);
  final WriteRules writes;
  final UndoRules rules;

  /** The recorded undos since the start of the interval, the newest first. */
  final List<UndoRecord> records;

  // WholeTrace sets the following fields, and the traces of single units read them.

  /**
   * No write up to this revision matters. It is the start of the interval at first, and usually
   * ends up just before the oldest bad write that still affects the key.
   */
  long start;

  /** The last revision that wrote all units, as DEL or RENAME does; or 0. */
  long lastReplacement;

  /**
   * Earlier such revisions after which the key had element rows, which may be the same rows as at
   * an earlier time.
   */
  final NavigableSet<Long> earlierReplacements = new TreeSet<>();

  /** Whether data that a bad write moved into the key must stay, because it is the only copy. */
  boolean keepsMoves;

  /**
   * When the key last expired, if only a bad write such as EXPIRE caused that; otherwise 0. A merge
   * reads a value that expired by then as if it were still there, and counts its removal as bad.
   */
  long revivedUntilMillis;

  /**
   * The revision just before the newest bad writes, if an earlier undo left older ones in the key;
   * or 0. A unit with a conflict gets its value of that revision, and is still reported. It becomes
   * 0 when a client writes the key again. See {@link OpenDamage#fallback}.
   */
  long fallback;

  /**
   * The part whose writes are being judged; null for the key as a whole. One revision can add to
   * one part and set another, and an earlier undo may have taken only some parts.
   */
  @Nullable Part part;

  private final RevisionAuthors authors;
  private final Map<Long, Units> open = new HashMap<>();

  UndoneKey(Keyspace keyspace, UndoScope scope, UndoScope.Operations operations, byte[] key) {
    this(keyspace, scope, operations, key, UndoRecord.since(keyspace, scope));
  }

  UndoneKey(
      Keyspace keyspace,
      UndoScope scope,
      UndoScope.Operations operations,
      byte[] key,
      List<UndoRecord> records) {
    super(keyspace, key);
    this.records = records;
    this.scope = scope;
    this.operations = operations;

    this.rules = scope.rules();
    this.writes = rules.readsMarks() ? recorded : new LegacyRules(keyspace, operations, key);
    this.start = scope.toRevision();
    this.authors = new RevisionAuthors(keyspace);
  }

  /**
   * The traces read only the writes after this revision. If all writes of the interval are bad,
   * they skip the interval, because the values at its ends are enough.
   */
  long floor() {
    return scope.isSelective() ? start : scope.untilRevision();
  }

  /** Runs a step with {@link #part} set, so that only the commands and undos of that part count. */
  void judge(@Nullable Part one, Runnable step) {
    part = rules.selectsParts() ? one : null;
    try {
      step.run();
    } finally {
      part = null;
    }
  }

  /** The last known revision that wrote all units, at or before the given one; or 0. */
  long replacementUpTo(long revision) {
    return lastReplacement <= revision
        ? lastReplacement
        : Objects.requireNonNullElse(earlierReplacements.floor(revision), 0L);
  }

  /**
   * Whether this undo selects a revision after the {@link #floor}. An earlier undo that took back
   * only some of the bad writes counts as bad too.
   */
  boolean isBadWrite(long revision) {
    return isIn(scope, revision) || undos.relationOf(revision) == EarlierUndos.Relation.PARTIAL;
  }

  /**
   * Whether an undo, this one or another, selects what a revision did to the key. Before cluster
   * version 7, the caller must check that the revision is after the start of that undo's interval.
   */
  boolean isIn(UndoScope undone, long revision) {
    if (revision > undone.untilRevision()
        || (rules.checksSequences() && revision <= undone.toRevision())
        || (undone.isOnlyRewound()
            && !operations.isRewind(KeyHistory.firstOperationOf(keyspace, revision)))) {
      return false;
    }
    return undone
            .selector()
            .matches(new RevisionWrite(authors, revision, recorded, operations::isRewind))
        && (!undone.hasParts()
            || recorded.commandsOnPart(revision).stream()
                .anyMatch(undone.selector()::takesCommand));
  }

  /** Whether COMMAND selects a transaction or script, but maybe not all its commands on the key. */
  boolean isPartlySelected(long revision) {
    WriteSelector selector = scope.selector();
    if (!rules.readsCommands() || selector.commands().isEmpty() || !isIn(scope, revision)) {
      return false;
    } else if (scope.hasParts()) {
      // History from before cluster version 12 does not say which command wrote a part.
      return recorded.hidesCommands(revision)
          || (recorded.mixesCommandsOnPart(revision)
              && !recorded.commandsOnPart(revision).stream().allMatch(selector::takesCommand));
    }
    return recorded.hidesCommands(revision)
        || !recorded.commands(revision).stream().allMatch(selector::takesCommand);
  }

  /** Whether a value had not expired at a revision. The first test usually saves a lookup. */
  boolean isThereAt(HistoryEvent value, long revision) {
    return value.isThereAt(keyspace.context().stampMillis())
        || value.isThereAt(keyspace.history().stampOf(revision));
  }

  /** Whether a revision removed expired keys or fields, which no client has asked for. */
  boolean isSweep(long revision) {
    return KeyHistory.firstOperationOf(keyspace, revision) == ExpirySweep.OPERATION;
  }

  /** Whether an event is a client's write, and not the removal of something that had expired. */
  boolean isWrite(HistoryEvent newer, HistoryEvent older) {
    long written = newer.revision();
    boolean wasThere = older.type() != null && isThereAt(older, written);
    return (newer.type() != null || wasThere)
        && (rules.readsMarks()
            ? recorded.commandOf(written) != ExpirySweep.OPERATION
            : !isSweep(written));
  }

  /** Like {@link #isBadWrite}, but false for the removal of expired keys or fields. */
  boolean isDamage(long revision) {
    return isBadWrite(revision) && !isSweep(revision);
  }

  boolean amendsWrittenUnit(long revision) {
    return writes.amendsUnit(revision, false);
  }

  boolean amendsDeletedUnit(long revision) {
    return writes.amendsUnit(revision, true);
  }

  /** The key just before the first bad write of a run. */
  Version before(WriteRun run) {
    return at(run.before(), damageMillis(run));
  }

  /** The time of a run's first bad write; that of TO if all writes of the interval are bad. */
  long damageMillis(WriteRun run) {
    return scope.isSelective()
        ? keyspace.history().stampOf(run.before() + 1)
        : scope.toStampMillis();
  }

  /**
   * Returns an expiry unchanged if it is in the future. Otherwise returns the present time plus the
   * TTL that was left at {@code stampMillis}.
   */
  long renewed(long expiry, long stampMillis) {
    return keyspace.clock().isDue(expiry)
        ? keyspace.context().stampMillis() + Math.max(1, expiry - stampMillis)
        : expiry;
  }

  /** An expiry as a time that can be compared: no expiry is the latest one. */
  static long endOf(long expiry) {
    return expiry == KeyEntry.NO_EXPIRY ? Long.MAX_VALUE : expiry;
  }

  /**
   * Whether a good write has shortened the TTL, and the shorter TTL has run out. The application
   * has then ended the value on purpose, so it must not be renewed.
   *
   * @param latestEnd the latest {@link #endOf expiry} of the old value and the good writes
   * @param newest the expiry that the newest good write has set
   */
  boolean hasEndedEarly(long latestEnd, long newest) {
    return keyspace.clock().isDue(newest) && newest < latestEnd;
  }

  /** The type with this code, if this undo handles its values unit by unit; otherwise null. */
  @Nullable KeyType mergedType(long code) {
    KeyType type = typeOf(code);
    return (type instanceof UnitType || type instanceof TreeType)
            && (scope.policy().merges() || scope.renews())
        ? type
        : null;
  }

  @Nullable KeyType typeOf(long code) {
    for (KeyType each : keyspace.types().all()) {
      if (each.code() == code) {
        return each;
      }
    }
    return null;
  }

  List<PassedGroups.Group> passedGroups() {
    return new PassedGroups(this, scope, operations, revision -> isIn(scope, revision)).find();
  }

  boolean subtracts() {
    return scope.policy() == UndoScope.Policy.SUBTRACT;
  }

  /** Whether a value that expired at this time comes back, because a bad write made it expire. */
  boolean revives(long goneAt) {
    return goneAt != KeyEntry.NO_EXPIRY && goneAt <= revivedUntilMillis;
  }

  /** Whether the key is merged even if a bad write changed its type or made it expire. */
  boolean mergesAcrossDamage() {
    return scope.isSelective() && rules.mergesAcrossDamage();
  }

  /**
   * Checks that a merge can read two successive values of the key.
   *
   * @param last the last revision at which the key has the newer value
   * @throws NotMergeableException if one of them has another type or has expired, unless a bad
   *     write caused that
   */
  void requireMergeable(KeyType type, HistoryEvent newer, HistoryEvent older, long last) {
    if (!isMergeable(type, newer, last) || !isMergeable(type, older, newer.revision())) {
      throw new NotMergeableException();
    }
  }

  private boolean isMergeable(KeyType type, HistoryEvent event, long last) {
    return (event.type() == null
            || event.type() == type
            || isTemporary(event.type(), event.revision()))
        && (isThereAt(event, last) || revives(event.goneAt()));
  }

  /**
   * Whether a merge may ignore a value of another type, such as a string that a bad SET put in
   * place of a hash. That holds only if the key no longer has that value.
   */
  private boolean isTemporary(KeyType type, long written) {
    if (!mergesAcrossDamage() || written <= start || written == keyspace.find(key).version()) {
      return false;
    }
    return (recorded.writesOnlyExpiry(written) && mergedType(type.code()) == null)
        || isBadWrite(written);
  }

  /**
   * The key at a revision, as a merge reads it. A value that a bad write made expire is present,
   * and a {@linkplain #isTemporary temporary} value of another type is absent.
   */
  Version mergedAt(long revision, KeyType type) {
    Version stored = revivedUntilMillis == 0 ? null : at(revision, 0);
    Version version = stored != null && revives(stored.entry().goneAt()) ? stored : at(revision);
    KeyEntry entry = version.entry();
    if (entry.exists()
        && entry.type() != type
        && isTemporary(entry.requireType(), entry.version())) {
      entry.setAbsent();
    }
    return version;
  }

  /**
   * The key's stored value, if a bad write made it expire and no sweep has removed it yet;
   * otherwise null.
   */
  @Nullable KeyEntry revived(KeyType type) {
    KeyEntry entry =
        revivedUntilMillis == 0 ? null : mergedAt(keyspace.history().lastRevision(), type).entry();
    return entry != null && revives(entry.goneAt()) ? entry : null;
  }

  /**
   * The key's units at a revision.
   *
   * @throws NotMergeableException if the key had another type
   */
  Units unitsAt(long revision, UnitType type) {
    if (open.size() == MAX_OPEN_MOMENTS) {
      open.clear();
    }
    return open.computeIfAbsent(revision, each -> new Units(keyspace, mergedAt(each, type), type));
  }

  Increments.Numbers numbersOf(UnitType type, byte[] id, Slice slice) {
    return revision -> Increments.integerIn(type, unitsAt(revision, type).get(id, 0, slice));
  }
}
