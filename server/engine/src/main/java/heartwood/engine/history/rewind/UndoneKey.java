package heartwood.engine.history.rewind;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.RevisionAuthors;
import heartwood.engine.history.TreeType;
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
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The history of one key, as the undo of an {@link UndoScope} reads it. Confined to the thread of
 * its keyspace, valid within one command.
 */
final class UndoneKey {
  /** Each open moment holds a keyspace. */
  private static final int MAX_OPEN_MOMENTS = 64;

  /** A key at a moment. The entry stays valid after writes. */
  record Version(Keyspace keyspace, KeyEntry entry) {}

  final Keyspace keyspace;
  final UndoScope scope;
  final byte[] key;

  final UndoScope.Operations operations;
  final RecordedWrites recorded = new RecordedWrites(this);
  final EarlierUndos undos = new EarlierUndos(this);
  final WriteRules writes;
  final UndoRules rules;

  /** From {@link UndoRecord#since}. */
  final List<UndoRecord> records;

  // What a complete WholeTrace has found out, for the traces of units.

  /** The revision before the oldest damage that no other writer has replaced. */
  long start;

  /** The last revision that wrote all units, or 0. */
  long lastReplacement;

  /** Earlier such revisions that gave the key an object with rows, which it may have had before. */
  final NavigableSet<Long> earlierReplacements = new TreeSet<>();

  /** Whether what the damage has moved into the key must stay. */
  boolean keepsMoves;

  /**
   * Until this time, only the damage has made the key expire; or 0. A merge reads such a value as
   * if it were still there, and takes its removal as part of the damage.
   */
  long revivedUntilMillis;

  /**
   * See {@link OpenDamage#fallback}. A unit with a conflict still gets its value of that revision,
   * and stays a conflict. It is 0 once a client has written the key again.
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
    this.records = records;
    this.keyspace = keyspace;
    this.scope = scope;
    this.operations = operations;
    this.key = key;
    this.rules = scope.rules();
    this.writes = rules.readsMarks() ? recorded : new LegacyRules(keyspace, operations, key);
    this.start = scope.toRevision();
    this.authors = new RevisionAuthors(keyspace);
  }

  /** The writes up to this revision need not be read. Without an author, values say enough. */
  long floor() {
    return scope.hasAuthor() ? start : scope.untilRevision();
  }

  /** Runs a step that judges the writes of one part. */
  void judge(@Nullable Part one, Runnable step) {
    part = rules.selectsParts() ? one : null;
    try {
      step.run();
    } finally {
      part = null;
    }
  }

  /** The last known replacement up to a revision, or 0. */
  long replacementUpTo(long revision) {
    return lastReplacement <= revision
        ? lastReplacement
        : Objects.requireNonNullElse(earlierReplacements.floor(revision), 0L);
  }

  /** Whether a revision after the {@link #floor} is part of the damage. */
  boolean isByAuthor(long revision) {
    return isIn(scope, revision) || undos.relationOf(revision) == EarlierUndos.Relation.PARTIAL;
  }

  /** Whether a revision after the start of an interval is before its end, and has its author. */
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

  /** Whether COMMAND selects a revision of the damage, but maybe not all that it did to the key. */
  boolean isPartlySelected(long revision) {
    WriteSelector selector = scope.selector();
    if (!rules.readsCommands() || selector.commands().isEmpty() || !isIn(scope, revision)) {
      return false;
    } else if (scope.hasParts()) {
      return recorded.mixesCommandsOnPart(revision)
          && !recorded.commandsOnPart(revision).stream().allMatch(selector::takesCommand);
    }
    return recorded.hidesCommands(revision)
        || !recorded.commands(revision).stream().allMatch(selector::takesCommand);
  }

  /** Whether a value had not expired at a revision. Most values need no search for its time. */
  boolean isThereAt(HistoryEvent value, long revision) {
    return value.isThereAt(keyspace.context().stampMillis())
        || value.isThereAt(keyspace.stampOf(revision));
  }

  /** Whether a revision removed expired keys or fields, which no client has asked for. */
  boolean isSweep(long revision) {
    return KeyHistory.firstOperationOf(keyspace, revision) == ExpirySweep.OPERATION;
  }

  /** Whether a client caused an event, and not an expiry. */
  boolean isWrite(HistoryEvent newer, HistoryEvent older) {
    long written = newer.revision();
    boolean wasThere = older.type() != null && isThereAt(older, written);
    return (newer.type() != null || wasThere)
        && (rules.readsMarks()
            ? recorded.commandOf(written) != ExpirySweep.OPERATION
            : !isSweep(written));
  }

  /** Whether a revision inside a run is part of the damage. */
  boolean isDamage(long revision) {
    return isByAuthor(revision) && !isSweep(revision);
  }

  boolean amendsWrittenUnit(long revision) {
    return writes.amendsUnit(revision, false);
  }

  boolean amendsDeletedUnit(long revision) {
    return writes.amendsUnit(revision, true);
  }

  /**
   * Visits the key's events in {@code floor < r <= top}, newest first, each with the state before
   * it. Returns whether it has visited all. Otherwise the visitor returned false, or there are too
   * many for one walk.
   */
  boolean walk(long floor, long top, BiPredicate<HistoryEvent, HistoryEvent> visitor) {
    KeyHistory history = new KeyHistory(keyspace, key);
    history.requireAskable(floor);
    @Nullable HistoryEvent[] newer = {null};
    boolean[] goesOn = {true};
    boolean isWhole =
        history.walk(
            floor + 1,
            top,
            older -> {
              goesOn[0] = newer[0] == null || visitor.test(newer[0], older);
              newer[0] = older;
              return goesOn[0];
            });
    HistoryEvent base = history.base();
    if (base == null || !base.isThereAt(keyspace.stampOf(floor))) {
      base = HistoryEvent.absence(floor);
    }
    return isWhole && goesOn[0] && (newer[0] == null || visitor.test(newer[0], base));
  }

  /** The key at a revision, unless it had expired by a stamp. */
  Version at(long revision, long stampMillis) {
    Keyspace then = keyspace.at(revision, stampMillis);
    KeyEntry entry = then.find(key);
    entry.detach();
    return new Version(then, entry);
  }

  Version at(long revision) {
    return at(revision, keyspace.stampOf(revision));
  }

  /** The key just before a run. */
  Version before(WriteRun run) {
    return at(run.before(), damageMillis(run));
  }

  /** The time at which a run began. */
  long damageMillis(WriteRun run) {
    return scope.hasAuthor() ? keyspace.stampOf(run.before() + 1) : scope.toStampMillis();
  }

  /** An expiry, or if that has passed, one with the TTL that it had left at a time. */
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
   * Whether the newest good expiry has cut a session short, and has passed.
   *
   * @param latestEnd the latest {@link #endOf end} that the old value or a good write had
   */
  boolean hasEndedEarly(long latestEnd, long newest) {
    return keyspace.clock().isDue(newest) && newest < latestEnd;
  }

  /** The type that has a code, if its values are merged, or renewed, unit by unit. */
  @Nullable KeyType mergedType(long code) {
    KeyType type = typeOf(code);
    return (type instanceof UnitType || type instanceof TreeType)
            && (scope.policy().merges() || scope.renews())
        ? type
        : null;
  }

  @Nullable KeyType typeOf(long code) {
    for (KeyType each : keyspace.types()) {
      if (each.code() == code) {
        return each;
      }
    }
    return null;
  }

  boolean subtracts() {
    return scope.policy() == UndoScope.Policy.SUBTRACT;
  }

  /** Whether a merge undoes an expiry of the key at this time. */
  boolean revives(long goneAt) {
    return goneAt != KeyEntry.NO_EXPIRY && goneAt <= revivedUntilMillis;
  }

  /** Whether a merge can see through what the author did to the whole key. */
  boolean mergesAcrossDamage() {
    return scope.hasAuthor() && rules.mergesAcrossDamage();
  }

  /**
   * @param last the last revision at which the key has its newer value
   * @throws NotMergeableException if one of two successive values has another type or has expired,
   *     unless the damage has caused that
   */
  void requireMergeable(KeyType type, HistoryEvent newer, HistoryEvent older, long last) {
    if (!isMergeable(type, newer, last) || !isMergeable(type, older, newer.revision())) {
      throw new NotMergeableException();
    }
  }

  private boolean isMergeable(KeyType type, HistoryEvent event, long last) {
    return (event.type() == null
            || event.type() == type
            || isPassing(event.type(), event.revision()))
        && (isThereAt(event, last) || revives(event.goneAt()));
  }

  /** Whether the damage has written a value that the key no longer has. */
  private boolean isPassing(KeyType type, long written) {
    if (!mergesAcrossDamage() || written <= start || written == keyspace.find(key).version()) {
      return false;
    }
    return (recorded.writesOnlyExpiry(written) && mergedType(type.code()) == null)
        || isByAuthor(written);
  }

  /** The key at a revision, as a merge reads it. A passing value of another type is absent. */
  Version mergedAt(long revision, KeyType type) {
    Version stored = revivedUntilMillis == 0 ? null : at(revision, 0);
    Version version = stored != null && revives(stored.entry().goneAt()) ? stored : at(revision);
    KeyEntry entry = version.entry();
    if (entry.exists() && entry.type() != type && isPassing(entry.requireType(), entry.version())) {
      entry.setAbsent();
    }
    return version;
  }

  /**
   * The present value if it has expired, is not swept yet, and comes back with a merge. Otherwise
   * null.
   */
  @Nullable KeyEntry revived(KeyType type) {
    KeyEntry entry =
        revivedUntilMillis == 0 ? null : mergedAt(keyspace.lastRevision(), type).entry();
    return entry != null && revives(entry.goneAt()) ? entry : null;
  }

  /**
   * @throws NotMergeableException if the key had another type
   */
  Units unitsAt(long revision, UnitType type) {
    if (open.size() == MAX_OPEN_MOMENTS) {
      open.clear();
    }
    return open.computeIfAbsent(revision, each -> new Units(keyspace, mergedAt(each, type), type));
  }

  Increments.Numbers numbersOf(UnitType type, byte[] id, Slice slice) {
    return revision -> Units.integerIn(type, unitsAt(revision, type).get(id, 0, slice));
  }
}
