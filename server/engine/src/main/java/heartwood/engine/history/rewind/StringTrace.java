package heartwood.engine.history.rewind;

import heartwood.engine.history.BytesType;
import heartwood.engine.history.HistoryEvent;
import heartwood.engine.keyspace.KeyEntry;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link WriteRun} of a string's value, without the writes that only changed its expiry.
 * The two are separate units only if the key was a string since the damage began, and has not
 * expired, either with the damage or without it. Confined to one thread.
 */
final class StringTrace {
  final WriteRun value;
  private final UndoneKey past;

  /**
   * Whether an event so far ties the value to the expiry, and whether one since the damage does.
   */
  private boolean hasTie;

  private boolean isOneUnit;
  private boolean hasExpiry;

  StringTrace(UndoneKey past) {
    this.past = past;
    value = WriteRun.of(past.scope);
  }

  StringTrace(UndoneKey past, ByteBuffer in) {
    this.past = past;
    value = WriteRun.decode(in);
    hasTie = StateWriter.flagIn(in);
    isOneUnit = StateWriter.flagIn(in);
    hasExpiry = StateWriter.flagIn(in);
  }

  void encode(StateWriter out) {
    value.encode(out);
    out.flag(hasTie).flag(isOneUnit).flag(hasExpiry);
  }

  /** Takes the next older event. */
  void onEvent(HistoryEvent newer, HistoryEvent older) {
    if (isOneUnit) {
      return;
    }
    long written = newer.revision();
    boolean isDamage = past.isByAuthor(written);
    hasTie |= ties(newer, older, isDamage);
    isOneUnit = hasTie && (isDamage || !past.scope.hasAuthor());
    if (!hasTie && !past.recorded.writesOnlyExpiry(written)) {
      value.onWrite(written, past, past::amendsWrittenUnit, this::numberAt);
    } else if (hasTie && !value.isComplete() && past.undos.haveTaken(written)) {
      value.onDoubt();
    }
  }

  /** Takes an event that is newer than all that it has seen. */
  void onLaterEvent(HistoryEvent newer, HistoryEvent older) {
    isOneUnit = isOneUnit || ties(newer, older, false);
    if (!isOneUnit && !past.recorded.writesOnlyExpiry(newer.revision())) {
      value.onLaterWrite(() -> past.recorded.markOf(newer.revision()).isIncrement());
    }
  }

  /** The walk leaves out some events. */
  void giveUp() {
    isOneUnit = true;
  }

  private boolean ties(HistoryEvent newer, HistoryEvent older, boolean isDamage) {
    hasExpiry |= newer.expiry() != KeyEntry.NO_EXPIRY;
    return !(newer.type() == null ? isDamage : newer.type() instanceof BytesType)
        || !(older.type() == null || older.type() instanceof BytesType)
        || !past.isThereAt(older, newer.revision())
        || (isDamage && outlives(older.expiry(), newer.expiry()));
  }

  private boolean outlives(long oldExpiry, long badExpiry) {
    return oldExpiry != badExpiry && past.keyspace.clock().isDue(oldExpiry);
  }

  /** Whether the walk must go on although the run of the whole key is complete. */
  boolean needsOlderEvents(WriteRun expiry) {
    return !hasTie
        && !isOneUnit
        && !past.scope.hasAuthor()
        && !(value.isComplete() && expiry.isComplete());
  }

  /** Whether the value may yet be repaired, however often the key was written. */
  boolean isRepairable() {
    return !hasTie && !isOneUnit && (!value.isWrittenLater() || value.needsOlderWrites(past));
  }

  /** The type of the key if its value and its expiry are separate units; otherwise null. */
  @Nullable BytesType type(WriteRun key) {
    if (isOneUnit
        || past.keepsMoves
        || !(past.keyspace.find(past.key).type() instanceof BytesType type)) {
      return null;
    }
    KeyEntry before = past.before(key).entry();
    if (!before.exists()) {
      // Without the damage, a good EXPIRE may have found no key.
      return hasExpiry && value.isWrittenLater() ? null : type;
    }
    boolean hasOutlived =
        !past.scope.hasAuthor()
            && outlives(before.expiry(), past.at(past.scope.untilRevision()).entry().expiry());
    return before.type() == type && !hasOutlived ? type : null;
  }

  /** An absent key counts as 0. */
  @Nullable Long numberAt(long revision) {
    KeyEntry entry = past.at(revision).entry();
    if (!entry.exists()) {
      return 0L;
    }
    byte[] bytes = entry.type() instanceof BytesType type ? type.inlineBytesOf(entry) : null;
    return bytes == null ? null : Increments.parse(bytes);
  }
}
