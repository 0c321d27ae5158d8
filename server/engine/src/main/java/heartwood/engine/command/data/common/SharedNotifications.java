package heartwood.engine.command.data.common;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;

/** Keyspace notifications that several commands share. */
public final class SharedNotifications {
  private SharedNotifications() {}

  /**
   * Reports that parts of a value were removed. Also reports the key's deletion if nothing is left.
   */
  public static void removedParts(
      Keyspace keyspace, NotificationClass kind, String name, KeyEntry entry) {
    keyspace.events().ofKey(kind, name, entry);
    if (!entry.exists()) {
      keyspace.events().ofKey(NotificationClass.GENERIC, "del", entry);
    }
  }
}
