package heartwood.engine.keyspace.event;

import java.util.List;

/** An event that a committed revision emits. The byte arrays must not be changed. */
public sealed interface KeyspaceEvent {
  /**
   * A command did something to a key.
   *
   * @param name Redis' name for what it did, such as {@code set} or {@code expired}
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record OfKey(NotificationClass kind, String name, int database, byte[] key)
      implements KeyspaceEvent {}

  /** A transaction or a script has published a message. */
  @SuppressWarnings("ArrayRecordComponent")
  record Published(boolean isSharded, byte[] channel, byte[] message) implements KeyspaceEvent {}

  /** The revision has emitted more keyspace notifications than this node can hold. */
  record Overflow() implements KeyspaceEvent {}

  /** Gets the events of each revision once it is committed. Called on the keyspace's thread. */
  @FunctionalInterface
  interface Listener {
    /**
     * @param events in the order in which they were emitted; at least one
     */
    void onCommitted(List<KeyspaceEvent> events);
  }
}
