package heartwood.engine.command.data.generic;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.EarlyRefusal;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueOperations;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.resp.ReplySink;
import java.util.function.Function;

/** Commands on keys of any type. */
public final class KeyCommands {
  private KeyCommands() {}

  public static void register(CommandTable table) {
    table.write("del", KeyCommands::del);
    table.write("unlink", KeyCommands::del);
    table.read("exists", (args, keyspace, reply) -> exists(args, keyspace::peek, reply));
    table.read("touch", (args, keyspace, reply) -> exists(args, keyspace::touch, reply));
    table.read("type", KeyCommands::type);
    table.write("rename", KeyCommands::rename);
    table.write("renamenx", KeyCommands::renamenx);
    table.write("copy", KeyCommands::copy);
    table.write("move", KeyCommands::move);
  }

  /** DEL key [key ...]: replies with the number of keys that existed. O(1) each, like UNLINK. */
  private static void del(Arguments args, Keyspace keyspace, ReplySink reply) {
    long deleted = 0;
    for (int i = 1; i < args.count(); i++) {
      KeyEntry entry = keyspace.find(args.bytes(i));
      if (entry.exists()) {
        keyspace.writer().remove(entry);
        keyspace.events().ofKey(NotificationClass.GENERIC, "del", entry);
        deleted++;
      }
    }
    reply.integer(deleted);
  }

  /**
   * EXISTS key [key ...]: replies with the number of existing keys. A key that is named twice
   * counts twice.
   */
  private static void exists(Arguments args, Function<byte[], KeyEntry> lookup, ReplySink reply) {
    long existing = 0;
    for (int i = 1; i < args.count(); i++) {
      if (lookup.apply(args.bytes(i)).exists()) {
        existing++;
      }
    }
    reply.integer(existing);
  }

  /** TYPE key: replies with the type's name, or none. */
  private static void type(Arguments args, Keyspace keyspace, ReplySink reply) {
    KeyType type = keyspace.peek(args.bytes(1)).type();
    reply.simpleString(type == null ? "none" : type.redisName());
  }

  /** RENAME key newkey: moves value and expiry, and replaces newkey. */
  private static void rename(Arguments args, Keyspace keyspace, ReplySink reply) {
    KeyEntry from = requireKey(keyspace, args.bytes(1));
    if (!isSameKey(args)) {
      move(keyspace, from, keyspace.find(args.bytes(2)), "rename");
    }
    reply.ok();
  }

  /** RENAMENX key newkey: replies 1, or 0 and does nothing if newkey exists. */
  private static void renamenx(Arguments args, Keyspace keyspace, ReplySink reply) {
    KeyEntry from = requireKey(keyspace, args.bytes(1));
    KeyEntry to = keyspace.find(args.bytes(2));
    boolean mayRename = !to.exists();
    if (mayRename) {
      move(keyspace, from, to, "rename");
    }
    reply.integer(mayRename ? 1 : 0);
  }

  /**
   * @param event the name of the keyspace event, without the suffix {@code _from} or {@code _to}
   */
  private static void move(Keyspace keyspace, KeyEntry from, KeyEntry to, String event) {
    KeyType former = to.type();
    keyspace.writer().rename(from, to);
    keyspace.events().ofKey(NotificationClass.GENERIC, event + "_from", from);
    keyspace.events().ofKey(NotificationClass.GENERIC, event + "_to", to);
    keyspace.events().ofReplaced(to, former);
  }

  private static KeyEntry requireKey(Keyspace keyspace, byte[] key) {
    KeyEntry entry = keyspace.find(key);
    if (!entry.exists()) {
      throw new CommandException(Errors.NO_SUCH_KEY);
    }
    return entry;
  }

  private static boolean isSameKey(Arguments args) {
    return args.slice(1).equals(args.slice(2));
  }

  /** COPY source destination [DB n] [REPLACE]: replies 1 if it copied. */
  private static void copy(Arguments args, Keyspace keyspace, ReplySink reply) {
    int database = keyspace.databases().selected();
    boolean mayReplace = false;
    for (OptionCursor words = new OptionCursor(args, 3); words.hasNext(); ) {
      if (words.tryTake("replace")) {
        mayReplace = true;
      } else if (words.tryTake("db", 1)) {
        database = requireDatabase(keyspace, Numbers.requireInt(args, words.take()));
      } else {
        throw Errors.syntax();
      }
    }
    if (database == keyspace.databases().selected() && isSameKey(args)) {
      throw new CommandException(Errors.SAME_OBJECT);
    }
    KeyEntry from = keyspace.find(args.bytes(1));
    KeyEntry to = keyspace.find(database, args.bytes(2));
    boolean mayCopy = from.exists() && (mayReplace || !to.exists());
    if (mayCopy) {
      EarlyRefusal.requireRoom(
          keyspace,
          () -> ValueOperations.of(from).leastCopyBytes(keyspace, from),
          "copy the elements in parts, or raise command-budget");
      KeyType former = to.type();
      keyspace.writer().copy(from, to);
      keyspace.events().ofKey(NotificationClass.GENERIC, "copy_to", to);
      keyspace.events().ofReplaced(to, former);
    }
    reply.integer(mayCopy ? 1 : 0);
  }

  /**
   * MOVE key db: replies 1 if the key was moved, or 0 if the other database already had a key of
   * this name.
   */
  private static void move(Arguments args, Keyspace keyspace, ReplySink reply) {
    int database = requireDatabase(keyspace, Numbers.requireInt(args, 2));
    if (database == keyspace.databases().selected()) {
      throw new CommandException(Errors.SAME_OBJECT);
    }
    KeyEntry from = keyspace.find(args.bytes(1));
    KeyEntry to = keyspace.find(database, args.bytes(1));
    boolean mayMove = from.exists() && !to.exists();
    if (mayMove) {
      move(keyspace, from, to, "move");
    }
    reply.integer(mayMove ? 1 : 0);
  }

  static int requireDatabase(Keyspace keyspace, int database) {
    if (database < 0 || database >= keyspace.databases().count()) {
      throw new CommandException(Errors.DB_OUT_OF_RANGE);
    }
    return database;
  }
}
