package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.FloorReason;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.engine.keyspace.event.NotificationClass;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Restores keys of the selected database to their values at a moment. It writes the old values
 * again as a new revision, so the history stays and a rewind can be undone. {@link RewindJob} does
 * the same in slices. Confined to the thread of its keyspace, valid within one command.
 */
public final class ValueRestorer {
  /** The result for one key. */
  public enum Outcome {
    /** The key has its old type, value and expiry again. */
    RESTORED,
    /** The key did not exist at the moment, and was deleted. */
    DELETED,
    /** The key already had its old value. */
    UNCHANGED,
    /** The old value has expired since, so nothing was changed. */
    EXPIRED,
    /** The key was written after the interval to undo, so it keeps its value. */
    SKIPPED,
    /** The old value is unknown: see {@link FloorReason#TRIMMED}. Nothing was changed. */
    TRIMMED,
    /** Like {@link #TRIMMED}, but because of {@link FloorReason#PURGED}. */
    PURGED,
    /** Like {@link #TRIMMED}, but because of {@link FloorReason#EXCLUDED}. */
    EXCLUDED,
    /**
     * Like {@link #TRIMMED}, but because of {@link FloorReason#CACHE}. A page lists only one such
     * key.
     */
    CACHE,
    /** Like {@link #TRIMMED}, but because of {@link FloorReason#FORMER_CACHE}. */
    FORMER_CACHE,
    /** Some parts of the key have their old values again, and the others are unchanged. */
    MERGED,
    /** Not a key: a search index was dropped in the interval, and does not come back. */
    DROPPED,
    /** Such an index comes back, and is built again. */
    REINDEXED;

    /** Whether the key was changed. */
    public boolean isWrite() {
      return this == RESTORED || this == DELETED || this == MERGED;
    }
  }

  /**
   * The result for one key. A plain restore sets only the outcome and the origin.
   *
   * @param origin the revision that had written the old value; 0 if there was none
   * @param type of the old value, or else of the present one
   * @param conflicts how many parts of the key could not be repaired, usually because of a later
   *     write
   * @param loss how many elements still hold bad data
   * @param isRecreated whether it has conflicts, and clients created it after the undone writes
   *     removed it
   * @param isRevived whether it gets back a value that the undone writes had deleted or made expire
   */
  public record Result(
      Outcome outcome,
      long origin,
      @Nullable KeyType type,
      long conflicts,
      long loss,
      boolean isRecreated,
      Cause cause,
      boolean isRevived) {
    public Result(Outcome outcome, long origin) {
      this(outcome, origin, null, 0, 0, false, Cause.NONE, false);
    }
  }

  /**
   * The most that a rewind writes for a key in addition to its name and payload: its metadata row,
   * two rows in each expiry index, and rows in the dead queue and the job.
   */
  private static final int KEY_BYTES = 1280;

  /** The number of rows that may hold a key's name. */
  private static final int NAME_ROWS = 6;

  private final Keyspace keyspace;
  private final boolean isDryRun;

  /** The moment that {@link #hasExpired} was last asked about. */
  private @Nullable Keyspace lastThen;

  /** A view of {@link #lastThen} without the keys and fields that have expired since. */
  private Keyspace lastThenByNow;

  /**
   * @param isDryRun whether to return the results without changing anything
   */
  public ValueRestorer(Keyspace keyspace, boolean isDryRun) {
    this.keyspace = keyspace;
    this.isDryRun = isDryRun;
    this.lastThenByNow = keyspace;
  }

  /**
   * Rewinds one key.
   *
   * @param then the moment, from {@link Keyspace#at}
   */
  public Result rewind(byte[] key, Keyspace then) {
    return rewind(key, then, null, false);
  }

  /**
   * Rewinds one key by copying its old value.
   *
   * @param substitute changes the old value first. If it is null, an expired old value leaves the
   *     key alone
   * @param isKept whether the key must keep its present value
   */
  Result rewind(byte[] key, Keyspace then, @Nullable Substitute substitute, boolean isKept) {
    return rewind(
        key,
        then,
        substitute,
        isKept,
        (is, was) -> ValueComparison.isSame(keyspace, is, then, was),
        (is, was) -> keyspace.writer().copy(was, then.reads(), is));
  }

  /**
   * Rewinds one key. Both functions get its current entry and its old one.
   *
   * @param restore writes the old value
   */
  Result rewind(
      byte[] key,
      Keyspace then,
      @Nullable Substitute substitute,
      boolean isKept,
      BiPredicate<KeyEntry, KeyEntry> isSame,
      BiConsumer<KeyEntry, KeyEntry> restore) {
    KeyEntry is = keyspace.find(key);
    KeyEntry was = oldValue(key, then, substitute);
    if (!was.exists()) {
      if (!is.exists()) {
        return new Result(Outcome.UNCHANGED, 0);
      }
      if (isKept) {
        return new Result(Outcome.SKIPPED, 0);
      }
      if (!isDryRun) {
        keyspace.writer().remove(is);
        keyspace.events().ofKey(NotificationClass.GENERIC, "del", is);
        countChange();
      }
      return new Result(Outcome.DELETED, 0);
    }
    long origin = was.version();
    if (substitute == null && hasExpired(key, then)) {
      return new Result(Outcome.EXPIRED, origin);
    }
    if (isSame.test(is, was)) {
      return new Result(Outcome.UNCHANGED, origin);
    }
    if (isKept) {
      return new Result(Outcome.SKIPPED, origin);
    }
    if (!isDryRun) {
      restore.accept(is, was);
      keyspace.events().ofKey(NotificationClass.GENERIC, "restore", is);
      countChange();
    }
    return new Result(Outcome.RESTORED, origin);
  }

  /**
   * For REWIND AS: gives an absent key the old value of another key. That destroys nothing, so it
   * is not counted as a destructive write.
   */
  Result copy(RewindTarget target, Keyspace then, @Nullable Substitute substitute) {
    KeyEntry was = oldValue(target.oldKey(), then, substitute);
    if (substitute == null ? hasExpired(was.key, then) : keyspace.clock().isDue(was.goneAt())) {
      return new Result(Outcome.EXPIRED, was.version());
    }
    if (!isDryRun) {
      KeyEntry is = keyspace.find(target.key);
      if (was.hasElementRows()) {
        target.installCopy(keyspace, is, was);
      } else {
        keyspace.writer().copy(was, then.reads(), is);
      }
      keyspace.events().ofKey(NotificationClass.GENERIC, "restore", is);
    }
    return new Result(Outcome.RESTORED, was.version());
  }

  static KeyEntry oldValue(byte[] key, Keyspace then, @Nullable Substitute substitute) {
    KeyEntry was = then.find(key);
    if (substitute != null) {
      substitute.applyTo(was);
    }
    return was;
  }

  private void countChange() {
    int database = keyspace.databases().selected();
    keyspace.participants().destructiveWrites().add(DestructiveWrites.Kind.REWIND, database, 1);
  }

  /** About the most bytes that rewinding a key writes, not counting its elements. */
  public static long keyBytes(KeyEntry was) {
    return keyBytes(was.key) + was.payloadLength();
  }

  /** The same, without a value. */
  public static long keyBytes(byte[] key) {
    return KEY_BYTES + (long) NAME_ROWS * key.length;
  }

  /** Whether the old value has expired since. */
  boolean hasExpired(byte[] key, Keyspace then) {
    if (lastThen != then) {
      long revision = then.context().revision();
      lastThenByNow = keyspace.at(revision, keyspace.context().stampMillis());
      lastThen = then;
    }
    return !lastThenByNow.find(key).exists();
  }
}
