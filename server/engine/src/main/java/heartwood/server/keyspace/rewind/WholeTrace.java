package heartwood.server.keyspace.rewind;

import heartwood.server.keyspace.KeyType;
import heartwood.server.keyspace.ValueComparison;
import heartwood.server.keyspace.history.HistoryEvent;
import heartwood.server.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link WriteRun}s of a key as a whole and of its expiry, in slices. Confined to one
 * thread.
 */
final class WholeTrace {
  private static final int NO_TYPE = 0;

  /** {@link #followExpiry} reads the events of this many revisions at a time. */
  private static final int FOLLOWED_REVISIONS = 1024;

  /** The last revision that it reads. */
  final long top;

  final WriteRun key;
  final WriteRun expiry;

  /** The events after this revision are done. */
  private long revision;

  /** The run of the expiry knows the writes up to this revision. */
  private long expiryTop;

  /** The code of the last type that the key had. */
  private long typeCode = NO_TYPE;

  /** Whether the author also wrote the key before its run. */
  private boolean hasEarlierRun;

  WholeTrace(Damage damage, long top) {
    this.top = top;
    this.revision = top;
    this.expiryTop = top;
    this.key = WriteRun.of(damage);
    this.expiry = WriteRun.of(damage);
  }

  WholeTrace(ByteBuffer in) {
    top = in.getLong();
    revision = in.getLong();
    expiryTop = in.getLong();
    typeCode = in.getLong();
    hasEarlierRun = StateWriter.flagIn(in);
    key = WriteRun.decode(in);
    expiry = WriteRun.decode(in);
  }

  void encode(StateWriter out) {
    out.number(top).number(revision).number(expiryTop).number(typeCode).flag(hasEarlierRun);
    key.encode(out);
    expiry.encode(out);
  }

  /** Returns false if the slice is used up before the trace is complete. */
  boolean advance(DamagedKey past, Slice slice) {
    while (revision > past.floor()) {
      boolean isWhole =
          past.walk(
              past.floor(),
              revision,
              (newer, older) -> slice.tryTakeRow(0) && take(past, newer, older));
      if (isWhole) {
        revision = past.floor();
      } else if (slice.isUsedUp()) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether older events matter. */
  private boolean take(DamagedKey past, HistoryEvent newer, HistoryEvent older) {
    long written = newer.revision();
    revision = written - 1;
    KeyType type = newer.type() != null ? newer.type() : older.type();
    typeCode = typeCode == NO_TYPE && type != null ? type.code() : typeCode;
    if (isWrite(past, newer, older)) {
      hasEarlierRun = hasEarlierRun || (key.isComplete() && past.isByAuthor(written));
      key.onWrite(written, past, each -> newer.type() != null && past.amendsKey(each));
      if (writesExpiry(past, newer, older)) {
        expiry.onWrite(written, past);
      }
    }
    boolean hasAllRuns = expiry.isComplete() && (hasEarlierRun || !past.damage.hasAuthor());
    if (key.isComplete() && (hasAllRuns || past.mergedType(typeCode) == null)) {
      revision = past.floor();
    }
    return revision > past.floor();
  }

  /**
   * Looks for writes of the expiry since the top, so that a merge does not undo them. Returns false
   * if the slice is used up first.
   */
  boolean followExpiry(DamagedKey past, Slice slice) {
    long last = past.keyspace.lastRevision();
    do {
      long floor = expiryTop;
      expiryTop = Math.min(last, floor + FOLLOWED_REVISIONS);
      past.walk(
          floor,
          expiryTop,
          (newer, older) -> {
            slice.takeRows(1, 0);
            if (writesExpiry(past, newer, older) && isWrite(past, newer, older)) {
              expiry.onLaterWrite();
            }
            return true;
          });
    } while (expiryTop < last && slice.tryTakeRow(0));
    return expiryTop == last;
  }

  /** Whether a client caused an event, and not an expiry. */
  private static boolean isWrite(DamagedKey past, HistoryEvent newer, HistoryEvent older) {
    long written = newer.revision();
    boolean wasThere = older.type() != null && older.isThereAt(past.keyspace.stampOf(written));
    return (newer.type() != null || wasThere) && !past.isSweep(written);
  }

  private static boolean writesExpiry(DamagedKey past, HistoryEvent newer, HistoryEvent older) {
    return newer.expiry() != older.expiry() || past.isRemoval(newer);
  }

  /**
   * The type by whose units the key is merged. Null if the key is one unit, or if restoring it as a
   * whole has the same result.
   */
  @Nullable KeyType mergedType(DamagedKey past) {
    if (!key.exists() || !(key.isWrittenLater() || hasEarlierRun)) {
      return null;
    }
    boolean isOver =
        past.keyspace.clock().isDue(past.before(key).entry().goneAt())
            && !past.at(key.after()).entry().exists();
    return isOver ? null : past.mergedType(typeCode);
  }

  /** Compares the key before and after its run, from a position on. */
  ValueComparison damage(DamagedKey past, byte[] from, Slice slice) {
    DamagedKey.Version before = past.before(key);
    DamagedKey.Version after = past.at(key.after());
    return new ValueComparison(
        after.keyspace(), after.entry(), before.keyspace(), before.entry(), from, slice);
  }
}
