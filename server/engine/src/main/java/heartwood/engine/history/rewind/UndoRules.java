package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;

/**
 * The behaviour of an undo in each cluster version. An old log entry must write the same bytes when
 * it is replayed, bugs included, and a job keeps the rules with which it began.
 *
 * <p>An undo takes back the <i>bad</i> writes and keeps the <i>good</i> ones. It judges each
 * <i>unit</i> of a key, such as a field, separately.
 */
public enum UndoRules {
  VERSION_4,
  VERSION_5,
  VERSION_6,
  VERSION_7,
  VERSION_9,
  VERSION_10,
  VERSION_11,
  VERSION_12;

  /** The rules of a command that begins now. */
  public static UndoRules of(Keyspace keyspace) {
    if (keyspace.has(Feature.UNDO_PARTS)) {
      return VERSION_12;
    } else if (keyspace.has(Feature.UNDO_SELECTORS)) {
      return VERSION_11;
    } else if (keyspace.has(Feature.FINISHED_UNDOS)) {
      return keyspace.has(Feature.EXPIRED_UNDOS) ? VERSION_10 : VERSION_9;
    } else if (keyspace.has(Feature.RECORDED_UNDOS)) {
      return keyspace.has(Feature.UNDO_SEQUENCES) ? VERSION_7 : VERSION_6;
    }
    return keyspace.has(Feature.WRITE_MARKS) ? VERSION_5 : VERSION_4;
  }

  /** Whether the effect of a write comes from {@code RecordedWrites}, not {@code LegacyRules}. */
  public boolean readsMarks() {
    return this != VERSION_4;
  }

  /**
   * Whether a unit with a good write after a bad one is a conflict even if it has its old value
   * now, unless its history shows that the value is right.
   */
  public boolean needsProof() {
    return this != VERSION_4;
  }

  /** Whether {@code WholeTrace} looks for {@code Doubts}, and for the key's first bad write. */
  public boolean findsDoubts() {
    return this != VERSION_4;
  }

  /** Whether data that a bad write moved stays in its new key if the source cannot be restored. */
  public boolean checksMoves() {
    return this != VERSION_4;
  }

  /** Whether a key is merged although a bad write changed its type or made it expire. */
  public boolean mergesAcrossDamage() {
    return this != VERSION_4;
  }

  /** Whether a unit counts as written if a new layout or JSON root gives it the same value. */
  public boolean seesUnchangedUnits() {
    return this != VERSION_4;
  }

  /** Whether the write of a field counts although the field has expired by now. */
  public boolean seesExpiredUnits() {
    return this != VERSION_4;
  }

  /** Whether a JSON object that a bad write created is a conflict if good members keep it. */
  public boolean namesKeptBranches() {
    return this != VERSION_4;
  }

  /** Whether only a limited number of a busy key's writes after the interval are read. */
  public boolean limitsLaterWrites() {
    return this != VERSION_4;
  }

  /** Whether the stored state of a job includes its patterns, doubts and move checks. */
  public boolean storesFindings() {
    return this != VERSION_4;
  }

  /** Whether undos are recorded, so that a later undo can tell their writes from good ones. */
  public boolean knowsEarlierUndos() {
    return compareTo(VERSION_6) >= 0;
  }

  /** Whether each conflict has a {@link Cause}, and increments can be subtracted. */
  public boolean findsCauses() {
    return compareTo(VERSION_6) >= 0;
  }

  /** Whether a string's value and its expiry are two units. */
  public boolean splitsStrings() {
    return compareTo(VERSION_6) >= 0;
  }

  /**
   * Whether the undo notices each time that a key got an earlier object back, as by RENAME, and not
   * only the last time.
   */
  public boolean seesReturningValues() {
    return compareTo(VERSION_7) >= 0;
  }

  /**
   * Whether the undo also considers earlier undos that did not write the unit, and the expiry that
   * a key lost by becoming empty.
   */
  public boolean checksSequences() {
    return compareTo(VERSION_7) >= 0;
  }

  /** Whether a merged key can be in doubt because its old value has no unexpired elements. */
  public boolean doubtsEmptyValues() {
    return compareTo(VERSION_9) >= 0;
  }

  /**
   * Whether the undo skips the history that earlier undos have repaired (see {@code OpenDamage}),
   * and records the keys that it writes despite a conflict.
   */
  public boolean skipsFinishedUndos() {
    return compareTo(VERSION_9) >= 0;
  }

  /** Whether the undo accepts ONEXPIRED, and reports bad data whose old value has expired. */
  public boolean treatsExpiredValues() {
    return compareTo(VERSION_10) >= 0;
  }

  /** Whether an {@link UndoRecord} says if the undo has repaired all its keys. */
  public boolean recordsCompletion() {
    return compareTo(VERSION_10) >= 0;
  }

  /** Whether it can select writes by address, connection and command. */
  public boolean selectsSenders() {
    return compareTo(VERSION_11) >= 0;
  }

  /** Whether a key is right if a good write made it expire, and its old value has expired too. */
  public boolean acceptsGoodExpiries() {
    return compareTo(VERSION_11) >= 0;
  }

  /**
   * Whether the undo can requeue, and select fields, paths, deletions, connection ranges and listed
   * keys.
   */
  public boolean selectsParts() {
    return compareTo(VERSION_12) >= 0;
  }

  /** Whether the undo reads all commands of a transaction from its {@link CommandRecord}. */
  public boolean readsCommands() {
    return compareTo(VERSION_12) >= 0;
  }

  /** Whether the undo of a field or member ignores writes that another undo has reversed. */
  public boolean skipsUndoneWrites() {
    return compareTo(VERSION_12) >= 0;
  }

  /** Whether a key that is traced again is also compared with its old value from the start. */
  public boolean comparesFromStart() {
    return compareTo(VERSION_12) >= 0;
  }

  /** Whether the undo writes only the members that differ, if these are few. */
  public boolean editsInPlace() {
    return compareTo(VERSION_12) >= 0;
  }
}
