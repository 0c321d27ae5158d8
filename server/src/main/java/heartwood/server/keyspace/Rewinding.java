package heartwood.server.keyspace;

import heartwood.storage.Cursor;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Restores keys of the selected database to their values at a moment. It writes the old values
 * again as a new revision, so the history stays and a rewind can be undone. Confined to the thread
 * of its keyspace, valid within one command.
 */
public final class Rewinding {
  /** The result for one key. */
  public enum Outcome {
    /** The key has its old type, value and expiry again. */
    RESTORED,
    /** The key did not exist at the moment, and was deleted. */
    DELETED,
    /** The key already had its old value. */
    UNCHANGED,
    /** The old value has expired since, so nothing was changed. */
    EXPIRED
  }

  /**
   * @param origin the revision that had written the old value; 0 if there was none
   */
  public record Result(Outcome outcome, long origin) {}

  private final Keyspace keyspace;
  private final boolean isDryRun;

  /** The moment of the last call. */
  private @Nullable Keyspace lastThen;

  /** A view of {@link #lastThen} without the keys and fields that have expired since. */
  private Keyspace lastThenByNow;

  /**
   * @param isDryRun whether to return the results without changing anything
   */
  public Rewinding(Keyspace keyspace, boolean isDryRun) {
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
    KeyEntry is = keyspace.find(key);
    KeyEntry was = then.find(key);
    if (!was.exists()) {
      if (!is.exists()) {
        return new Result(Outcome.UNCHANGED, 0);
      }
      if (!isDryRun) {
        keyspace.writer().remove(is);
        keyspace.events().ofKey(KeyEventClass.GENERIC, "del", is);
      }
      return new Result(Outcome.DELETED, 0);
    }
    long origin = was.version();
    if (isOver(key, then)) {
      return new Result(Outcome.EXPIRED, origin);
    }
    if (isSame(is, was, then)) {
      return new Result(Outcome.UNCHANGED, origin);
    }
    if (!isDryRun) {
      keyspace.writer().copy(was, then.reads(), is);
      keyspace.events().ofKey(KeyEventClass.GENERIC, "restore", is);
    }
    return new Result(Outcome.RESTORED, origin);
  }

  /** Whether the old value has expired since. */
  private boolean isOver(byte[] key, Keyspace then) {
    if (lastThen != then) {
      long revision = then.context().revision();
      lastThenByNow = keyspace.at(revision, keyspace.context().stampMillis());
      lastThen = then;
    }
    return !lastThenByNow.find(key).exists();
  }

  private boolean isSame(KeyEntry is, KeyEntry was, Keyspace then) {
    if (is.type() != was.type()
        || is.expiry() != was.expiry()
        || is.hasObject() != was.hasObject()) {
      return false;
    }
    if (!is.hasObject()) {
      return is.payload().equals(was.payload());
    }
    if (is.objectId() == was.objectId() && is.version() == was.version()) {
      return true; // The key was not written since, so it can only lack expired fields.
    }
    if (is.type() == KeyType.LIST) { // The same elements may be in other rows.
      return keyspace.list(is).hasSameElements(then.list(was));
    }
    if (is.type() == KeyType.STREAM && !is.payload().equals(was.payload())) {
      return false; // It has other ids, even if it has the same entries.
    }
    boolean mayElementsBeDue = is.mayElementsExpire() || was.mayElementsExpire();
    return (mayElementsBeDue || is.size() == was.size()) && haveSameElements(is, was, then);
  }

  private boolean haveSameElements(KeyEntry is, KeyEntry was, Keyspace then) {
    try (Cursor left = elements(keyspace, is);
        Cursor right = elements(then, was)) {
      while (nextLasting(left)) {
        if (!nextLasting(right)
            || !tail(left.key()).equals(tail(right.key()))
            || !left.value().equals(right.value())) {
          return false;
        }
      }
      return !nextLasting(right);
    }
  }

  /** Moves to the next element that has not expired since. */
  private boolean nextLasting(Cursor elements) {
    long stampMillis = keyspace.context().stampMillis();
    while (elements.next()) {
      if (!FieldExpiries.isDue(elements.key(), elements.value(), stampMillis)) {
        return true;
      }
    }
    return false;
  }

  /**
   * The rows that make up a value. A sorted set's tree rows are left out, because they are derived
   * from its member rows.
   */
  private static Cursor elements(Keyspace keyspace, KeyEntry entry) {
    byte[] from =
        entry.type() == KeyType.SORTED_SET
            ? KeyLayout.elementPosition(entry.objectId(), KeyLayout.SORTED_SET_MEMBER)
            : KeyLayout.objectPosition(entry.objectId());
    return keyspace.reads().scan(from, KeyLayout.after(from));
  }

  /** The part of a raw key after the object id. */
  private static ByteBuffer tail(ByteBuffer rawKey) {
    int from = rawKey.position() + 9;
    return rawKey.slice(from, rawKey.limit() - from);
  }
}
