package heartwood.engine.keyspace.event;

import org.jspecify.annotations.Nullable;

/**
 * Hears of each write at once, even if its revision is later discarded. The leader uses it to wake
 * blocked clients. Called on the keyspace's thread.
 */
public interface WriteListener {
  /** Whether any client waits for a key. */
  boolean isWanted();

  /**
   * A key was written or deleted. The arrays do not change afterwards.
   *
   * @param group the only consumer group whose clients the write can serve; null for all clients
   */
  void onWrite(int database, byte[] key, byte @Nullable [] group);

  /** A database was flushed or swapped. */
  void onReplaced(int database);

  /** The entry with these writes is applied. */
  void onApplied();
}
