package heartwood.server.command.data.common;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandAction.Write;
import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import heartwood.server.command.spec.CommandFlag;
import heartwood.server.command.spec.CommandTrait;
import heartwood.server.keyspace.HashValue;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.KeyEventFlags;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.NotificationClass;
import java.util.EnumSet;

/** Keyspace notifications that several commands share. */
public final class SharedNotifications {
  private SharedNotifications() {}

  public static void register(CommandTable table) {
    table.internal(
        CommandTable.SET_KEY_EVENTS,
        1,
        "config|set",
        EnumSet.of(CommandFlag.WRITE, CommandFlag.ADMIN),
        EnumSet.of(CommandTrait.TAKES_EFFECT_LOCALLY),
        new Write(SharedNotifications::set));
  }

  /** CONFIG SET notify-keyspace-events letters: applies to all nodes. */
  private static void set(Arguments args, Keyspace keyspace, ReplySink reply) {
    KeyEventFlags flags = KeyEventFlags.parse(args.text(3));
    if (flags == null) {
      throw new CommandException(
          "ERR CONFIG SET failed (possibly related to argument '"
              + args.text(2)
              + "') - "
              + KeyEventFlags.INVALID);
    }
    flags.write(keyspace);
    reply.ok();
  }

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
