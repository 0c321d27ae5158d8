package heartwood.engine.keyspace;

import heartwood.engine.keyspace.revision.RevisionParticipant;
import org.jspecify.annotations.Nullable;

/**
 * Reports the lookups and writes of cache keys to a {@link CacheListener}, and counts the lookups
 * of a command. Without a listener it does nothing, as in trials, exports and views of the past.
 * Confined to the thread of its keyspace.
 */
public final class CacheAccess implements RevisionParticipant {
  /** What the lookup of a cache key counts as. */
  public enum Lookup {
    /** A hit or a miss, and a use of the key. */
    USE,
    /** A hit or a miss only, as after CLIENT NO-TOUCH. */
    COUNTED,
    IGNORED
  }

  private final RunningCommand command;
  private @Nullable CacheListener listener;
  private Lookup lookups = Lookup.USE;
  private int foundCount;
  private int missedCount;

  CacheAccess(RunningCommand command) {
    this.command = command;
  }

  /** Sets or removes the listener, between two revisions. */
  public void listener(@Nullable CacheListener newListener) {
    listener = newListener;
  }

  @Override
  public void onReaderSnapshot(RevisionParticipant ofWriter) {
    CacheAccess other = (CacheAccess) ofWriter;
    listener = other.listener;
  }

  void begin() {
    foundCount = 0;
    missedCount = 0;
  }

  /** Says what the lookups that follow count as. Returns the earlier choice. */
  public Lookup lookups(Lookup next) {
    Lookup before = lookups;
    lookups = next;
    return before;
  }

  /** How many lookups of the present command found a cache key. */
  public int foundCount() {
    return foundCount;
  }

  /** How many lookups of the present command missed a cache key. */
  public int missedCount() {
    return missedCount;
  }

  void onLookup(KeyEntry entry) {
    CacheListener cache = lookups == Lookup.IGNORED ? null : listenerOf(entry);
    if (cache == null) {
      return;
    }
    if (entry.exists()) {
      foundCount++;
      if (lookups == Lookup.USE) {
        cache.onUse(entry.rawKey);
      }
    } else {
      missedCount++;
    }
  }

  void onSave(KeyEntry entry, byte @Nullable [] row) {
    CacheListener cache = listenerOf(entry);
    if (cache != null) {
      cache.onSave(entry.rawKey, entry.isStored, row, command.writes());
    }
  }

  void onElement(KeyEntry entry, byte[] elementKey, byte @Nullable [] value) {
    CacheListener cache = listenerOf(entry);
    if (cache != null && isInStoredObject(entry, elementKey)) {
      cache.onElement(entry.rawKey, elementKey, value, command.writes());
    }
  }

  void onUnlink(KeyEntry entry, byte[] from, byte[] to) {
    CacheListener cache = listenerOf(entry);
    if (cache != null && isInStoredObject(entry, from)) {
      cache.onUnlink(entry.rawKey, from, to, command.writes());
    }
  }

  /** The rows of a new object are measured when a key is saved with it. */
  private static boolean isInStoredObject(KeyEntry entry, byte[] elementKey) {
    return !entry.isDraft && KeyLayout.objectIdOf(elementKey) == entry.storedObjectId;
  }

  /** A command pops from a list, or would if the list existed. */
  public void onPop(KeyEntry list) {
    CacheListener cache = listenerOf(list);
    if (cache != null) {
      cache.hazards().onPop(list, command);
    }
  }

  /** A key that exists is about to be evicted. */
  public void onEvict(KeyEntry entry) {
    if (listener != null) {
      listener.hazards().onEvict(entry, command);
    }
  }

  @Override
  public void afterCommit() {
    if (listener != null) {
      listener.keep();
    }
  }

  @Override
  public void onDiscard() {
    if (listener != null) {
      listener.discard();
    }
  }

  private @Nullable CacheListener listenerOf(KeyEntry entry) {
    return listener != null
            && command.rules().cache().covers(command.databaseOf(entry.counts), entry.key)
        ? listener
        : null;
  }
}
