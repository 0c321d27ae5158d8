package heartwood.server.command.data.common;

import heartwood.server.keyspace.HashValue;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.NotificationClass;

/** Keyspace notifications that several commands share. */
public final class SharedNotifications {
  private SharedNotifications() {}

  /** Reports that hash fields were deleted. Also reports the key's deletion if no field is left. */
  public static void deletedFields(Keyspace keyspace, HashValue hash) {
    removedParts(keyspace, NotificationClass.HASH, "hdel", hash.entry());
  }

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
