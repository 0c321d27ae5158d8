package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;

/**
 * Each decision in which the undos of two cluster versions differ. Old entries must give their old
 * bytes, faults included, and a job keeps the rules with which it began.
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

  /** Whether {@link RecordedWrites} says what a write did, and not {@link LegacyRules}. */
  boolean readsMarks() {
    return this != VERSION_4;
  }

  /** Whether only history settles a conflict. Otherwise equal values do. */
  boolean needsProof() {
    return this != VERSION_4;
  }

  /** Whether a {@link WholeTrace} finds {@link Doubts}, and where the damage starts. */
  boolean findsDoubts() {
    return this != VERSION_4;
  }

  /** Whether the target of a move may have to stay. */
  boolean checksMoves() {
    return this != VERSION_4;
  }

  /** Whether a key is merged although the author changed its type or made it expire. */
  boolean mergesAcrossDamage() {
    return this != VERSION_4;
  }

  /** Whether a unit counts as written if a new layout or root has the same value for it. */
  boolean seesUnchangedUnits() {
    return this != VERSION_4;
  }

  /** Whether the write of a field counts although the field has expired by now. */
  boolean seesExpiredUnits() {
    return this != VERSION_4;
  }

  /** Whether a bad branch that stays for its good members is a conflict. */
  boolean namesKeptBranches() {
    return this != VERSION_4;
  }

  /** Whether a trace leaves out later versions of a hot key. */
  boolean limitsLaterWrites() {
    return this != VERSION_4;
  }

  /** For the codecs: whether a job stores its patterns, doubts and moves. */
  boolean storesFindings() {
    return this != VERSION_4;
  }

  /** Whether undos are recorded, and told from good writes: see {@link EarlierUndos}. */
  boolean knowsEarlierUndos() {
    return compareTo(VERSION_6) >= 0;
  }

  /** Whether each conflict has a {@link Cause}, and increments can be subtracted. */
  public boolean findsCauses() {
    return compareTo(VERSION_6) >= 0;
  }

  /** Whether a string's value and its expiry are two units. */
  boolean splitsStrings() {
    return compareTo(VERSION_6) >= 0;
  }

  /** Whether a trace knows each time that a key got a value back, and not only the last. */
  boolean seesReturningValues() {
    return compareTo(VERSION_7) >= 0;
  }

  /** Whether it considers earlier undos that did not write a unit, and expiries of emptied keys. */
  boolean checksSequences() {
    return compareTo(VERSION_7) >= 0;
  }

  /** Whether an old value without live units can put a merged key in doubt. */
  boolean doubtsEmptyValues() {
    return compareTo(VERSION_9) >= 0;
  }

  /** Whether it reads only the {@link OpenDamage}, and records the keys that it leaves open. */
  boolean skipsFinishedUndos() {
    return compareTo(VERSION_9) >= 0;
  }

  /** Whether it takes {@link OnExpired}, and says which expired values leave a key damaged. */
  public boolean treatsExpiredValues() {
    return compareTo(VERSION_10) >= 0;
  }

  /** Whether its {@link UndoRecord} says if it was complete. */
  boolean recordsCompletion() {
    return compareTo(VERSION_10) >= 0;
  }

  /** Whether it can select writes by address, connection and command. */
  public boolean selectsSenders() {
    return compareTo(VERSION_11) >= 0;
  }

  /** Whether a key is right if a good expiry has removed it, and its old value has expired too. */
  boolean acceptsGoodExpiries() {
    return compareTo(VERSION_11) >= 0;
  }

  /** Whether it takes parts, deletions, ranges of connections and listed keys, and can requeue. */
  public boolean selectsParts() {
    return compareTo(VERSION_12) >= 0;
  }

  /** Whether it reads the {@link CommandRecord} of a revision. */
  boolean readsCommands() {
    return compareTo(VERSION_12) >= 0;
  }

  /** Whether a member's trace passes over the writes that another undo has taken out of it. */
  boolean skipsUndoneWrites() {
    return compareTo(VERSION_12) >= 0;
  }

  /** Whether it writes only the members that differ, if these are few. */
  boolean editsInPlace() {
    return compareTo(VERSION_12) >= 0;
  }
}
