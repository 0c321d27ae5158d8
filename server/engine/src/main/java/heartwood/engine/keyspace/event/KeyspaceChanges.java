package heartwood.engine.keyspace.event;

import heartwood.engine.keyspace.revision.RevisionParticipant;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the keys that a revision changes, for client-side caching. The listener receives them
 * when the revision is committed, and never if it is discarded. Confined to the thread of its
 * keyspace.
 *
 * <p>Unlike {@code KeyspaceEvents}, this class also reports the entries that a node replays at
 * startup. An unnecessary invalidation only costs the client another read.
 */
public final class KeyspaceChanges implements RevisionParticipant {
  /** The author of a change that is not attributed to a client. */
  public static final long NO_AUTHOR = 0;

  /** The memory for the keys of one revision. If more have changed, all keys are invalidated. */
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 32;

  private static final int KEY_BYTES = 128;

  /** Gets the changes of committed revisions. Called on the keyspace's thread. */
  public interface Listener {
    /** Whether any client uses client-side caching. */
    boolean isWanted();

    /**
     * Called when keys have changed, in any database.
     *
     * @param author the client that made the change, or {@code NO_AUTHOR}
     */
    void onChanged(Set<ByteBuffer> keys, long author);

    /**
     * A script is about to read a key for a client that caches its reply.
     *
     * @param isOfSnapshot whether the script reads a snapshot, on another thread. The key may then
     *     have changed already
     */
    void onScriptRead(long author, byte[] key, boolean isOfSnapshot);

    /** All keys may have changed. */
    void onAllChanged();
  }

  private @Nullable Listener listener;
  private final Set<ByteBuffer> keys = new LinkedHashSet<>();
  private @Nullable WriteListener writes;
  private long bytes;
  private boolean areAll;
  private boolean hasLibraryChange;
  private boolean hasFlushAll;
  private boolean hasKeptFlushAll;
  private long author = NO_AUTHOR;
  private long reader = NO_AUTHOR;
  private boolean isOfSnapshot;

  public KeyspaceChanges() {}

  public void listener(@Nullable Listener newListener) {
    listener = newListener;
  }

  public void listenToWrites(@Nullable WriteListener newListener) {
    writes = newListener;
  }

  /** The listener that must hear of each write at once; null while none wants to. */
  public @Nullable WriteListener writeListener() {
    return writes != null && writes.isWanted() ? writes : null;
  }

  /** Attributes the current revision to the given client. */
  public void sign(long newAuthor) {
    author = newAuthor;
  }

  /** Reports the reads of a snapshot to the listener of the keyspace that it was taken from. */
  @Override
  public void onReaderSnapshot(RevisionParticipant ofWriter) {
    KeyspaceChanges source = (KeyspaceChanges) ofWriter;
    listener = source.listener;
    isOfSnapshot = true;
  }

  /** From now on, scripts read for this client; {@code NO_AUTHOR} ends that. */
  public void readFor(long newReader) {
    reader = newReader;
  }

  /** Whether the running script must report the keys that it reads. */
  public boolean wantsScriptReads() {
    Listener present = listener;
    return reader != NO_AUTHOR && present != null && present.isWanted();
  }

  /** Records that the running script reads a key. Its bytes must not change afterwards. */
  public void addScriptRead(byte[] key) {
    Listener present = listener;
    if (present != null) {
      present.onScriptRead(reader, key, isOfSnapshot);
    }
  }

  /** Records that a key was written or deleted. Its bytes must not change afterwards. */
  public void add(byte[] key) {
    Listener present = listener;
    if (present != null && present.isWanted() && !areAll) {
      if (keys.add(ByteBuffer.wrap(key))) {
        bytes += KEY_BYTES + key.length;
      }
      if (bytes > MAX_BYTES) {
        invalidateAll();
      }
    }
  }

  /** Records that a database was flushed or swapped. */
  public void addAll(int database) {
    WriteListener present = writeListener();
    if (present != null) {
      present.onReplaced(database);
    }
    invalidateAll();
  }

  public void onLibraryChange() {
    hasLibraryChange = true;
  }

  /** Whether the function libraries may have changed since the last call. */
  public boolean takeLibraryChange() {
    boolean had = hasLibraryChange;
    hasLibraryChange = false;
    return had;
  }

  public void onFlushAll() {
    hasFlushAll = true;
  }

  /** Whether FLUSHALL has committed since the last call. */
  public boolean takeFlushAll() {
    boolean had = hasKeptFlushAll;
    hasKeptFlushAll = false;
    return had;
  }

  private void invalidateAll() {
    keys.clear();
    areAll = true;
  }

  @Override
  public void afterCommit() {
    Listener present = listener;
    if (present != null && areAll) {
      present.onAllChanged();
    } else if (present != null && !keys.isEmpty()) {
      present.onChanged(keys, author);
    }
    hasKeptFlushAll |= hasFlushAll;
    onDiscard();
  }

  @Override
  public void onDiscard() {
    keys.clear();
    bytes = 0;
    areAll = false;
    hasFlushAll = false;
    author = NO_AUTHOR;
  }
}
