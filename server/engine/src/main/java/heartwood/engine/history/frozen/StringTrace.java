package heartwood.engine.history.frozen;

import heartwood.engine.history.BytesType;
import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.StateWriter;
import heartwood.engine.keyspace.KeyEntry;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the bad writes (those to undo) to a string's value, and ignores the writes that changed
 * only its expiry. A bad SET can then be undone although a good EXPIRE followed.
 *
 * <p>Value and expiry are judged separately only if the key has been a string since the first bad
 * write, and has not expired, either with the bad writes or without them. Otherwise they are
 * <i>tied</i>, and count as one unit. Confined to one thread.
 */
final class StringTrace {
  final WriteRun value;
  private final UndoneKey past;

  /** Whether any event read so far ties the value to the expiry. */
  private boolean hasTie;

  /** Whether they are one unit for good, usually because of a tie since a bad write. */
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

  /** Processes the next older event. */
  void onEvent(HistoryEvent newer, HistoryEvent older) {
    if (isOneUnit) {
      return;
    }
    long written = newer.revision();
    boolean isDamage = past.isBadWrite(written);
    hasTie |= ties(newer, older, isDamage);
    isOneUnit = hasTie && (isDamage || !past.scope.isSelective());
    if (!hasTie && !past.recorded.writesOnlyExpiry(written)) {
      value.onWrite(written, past, past::amendsWrittenUnit, this::numberAt);
    } else if (hasTie && !value.isComplete() && past.undos.haveTaken(written)) {
      value.onDoubt();
    }
  }

  /** Processes an event that has arrived since the trace began. */
  void onLaterEvent(HistoryEvent newer, HistoryEvent older) {
    isOneUnit = isOneUnit || ties(newer, older, false);
    if (!isOneUnit && !past.recorded.writesOnlyExpiry(newer.revision())) {
      value.onLaterWrite(() -> past.recorded.markOf(newer.revision()).isIncrement());
    }
  }

  /** Makes value and expiry one unit, because the caller skips some events. */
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

  /** Whether the value or the expiry needs older events, although the whole key does not. */
  boolean needsOlderEvents(WriteRun expiry) {
    return !hasTie
        && !isOneUnit
        && !past.scope.isSelective()
        && !(value.isComplete() && expiry.isComplete());
  }

  /** Whether the value can still be restored or subtracted from, given the writes read so far. */
  boolean isRepairable() {
    return !hasTie && !isOneUnit && (!value.isWrittenLater() || value.needsOlderWrites(past));
  }

  /** The key's type if its value and its expiry can be judged separately; otherwise null. */
  @Nullable BytesType type(WriteRun key) {
    if (isOneUnit
        || past.keepsMoves
        || !(past.keyspace.find(past.key).type() instanceof BytesType type)) {
      return null;
    }
    KeyEntry before = past.before(key).entry();
    if (!before.exists()) {
      // Without the bad write that created the key, a good EXPIRE may have found no key.
      return hasExpiry && value.isWrittenLater() ? null : type;
    }
    boolean hasOutlived =
        !past.scope.isSelective()
            && outlives(before.expiry(), past.at(past.scope.untilRevision()).entry().expiry());
    return before.type() == type && !hasOutlived ? type : null;
  }

  /** The string as an integer: 0 if the key is absent, and null if it is no integer. */
  @Nullable Long numberAt(long revision) {
    KeyEntry entry = past.at(revision).entry();
    if (!entry.exists()) {
      return 0L;
    }
    byte[] bytes = entry.type() instanceof BytesType type ? type.inlineBytesOf(entry) : null;
    return bytes == null ? null : Increments.parse(bytes);
  }
}
