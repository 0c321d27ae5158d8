package heartwood.engine.types.string;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.Numbers;
import heartwood.engine.command.ReplyParts;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import org.jspecify.annotations.Nullable;

/** Commands that get and set whole strings. */
final class StringCommands {
  private static final String INVALID_KEY_COUNT = "ERR invalid numkeys value";

  private StringCommands() {}

  public static void register(CommandTable table) {
    table.read("get", StringCommands::get);
    table.write("set", StringCommands::set);
    table.write("setnx", StringCommands::setnx);
    table.write("setex", (args, keyspace, reply) -> setex(args, keyspace, reply, "setex", true));
    table.write("psetex", (args, keyspace, reply) -> setex(args, keyspace, reply, "psetex", false));
    table.write("getset", StringCommands::getset);
    table.write("getdel", StringCommands::getdel);
    table.write("getex", StringCommands::getex);
    table.read("mget", StringCommands::mget);
    table.write("mset", StringCommands::mset);
    table.write("msetnx", StringCommands::msetnx);
    table.write("msetex", StringCommands::msetex);
    table.write("delex", StringCommands::delex);
    table.write("delifeq", StringCommands::delifeq);
    table.read("digest", StringCommands::digest);
  }

  /** GET key: replies with the string, or null. */
  private static void get(Arguments args, Keyspace keyspace, ReplySink reply) {
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    if (string.exists()) {
      string.reply(reply);
    } else {
      reply.nullBulk();
    }
  }

  /**
   * SET key value [NX | XX | condition operand] [GET] [EX s | PX ms | EXAT s | PXAT ms | KEEPTTL]:
   * replies OK, or null if the condition is not met. With GET, it always replies with the previous
   * string or null.
   */
  private static void set(Arguments args, Keyspace keyspace, ReplySink reply) {
    KeyEntry entry;
    if (args.count() == 3) { // by far the most frequent form
      entry = keyspace.find(args.bytes(1));
      entry.setExpiry(KeyEntry.NO_EXPIRY);
      write(keyspace, entry, args, 2);
      reply.ok();
      return;
    }
    StringOptions options = StringOptions.ofSet(args, keyspace.has(Feature.REDIS_8_OPTIONS));
    long expiry = options.expiry(keyspace);
    entry = keyspace.find(args.bytes(1));
    byte[] former = options.get() ? copyOrNull(StringValue.open(keyspace, entry)) : null;
    boolean mayWrite = options.allows(entry, keyspace);
    if (mayWrite) {
      write(keyspace, entry, args, 2, options, expiry);
    }
    if (options.get()) {
      ReplyParts.bulkOrNull(reply, former);
    } else if (mayWrite) {
      reply.ok();
    } else {
      reply.nullBulk();
    }
  }

  /** SETNX key value: replies 1 if the key was set, or 0 if it already existed. */
  private static void setnx(Arguments args, Keyspace keyspace, ReplySink reply) {
    KeyEntry entry = keyspace.find(args.bytes(1));
    boolean isNew = !entry.exists();
    if (isNew) {
      write(keyspace, entry, args, 2);
    }
    reply.integer(isNew ? 1 : 0);
  }

  /** SETEX key seconds value, PSETEX key milliseconds value. */
  private static void setex(
      Arguments args, Keyspace keyspace, ReplySink reply, String command, boolean inSeconds) {
    long expiry = StringOptions.expiry(args, 2, inSeconds, false, keyspace, command);
    KeyEntry entry = keyspace.find(args.bytes(1));
    entry.setExpiry(expiry);
    write(keyspace, entry, args, 3);
    keyspace.events().ofKey(NotificationClass.GENERIC, "expire", entry);
    reply.ok();
  }

  /** GETSET key value: sets the string, and replies with the previous one or null. */
  private static void getset(Arguments args, Keyspace keyspace, ReplySink reply) {
    KeyEntry entry = keyspace.find(args.bytes(1));
    byte[] former = copyOrNull(StringValue.open(keyspace, entry));
    entry.setExpiry(KeyEntry.NO_EXPIRY);
    write(keyspace, entry, args, 2);
    ReplyParts.bulkOrNull(reply, former);
  }

  /** GETDEL key: deletes the key, and replies with its string or null. */
  private static void getdel(Arguments args, Keyspace keyspace, ReplySink reply) {
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    byte[] former = copyOrNull(string);
    if (former != null) {
      delete(keyspace, string.entry());
    }
    ReplyParts.bulkOrNull(reply, former);
  }

  /** DELEX key [condition operand]: replies 1 if it has deleted the key, otherwise 0. */
  private static void delex(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (args.count() != 2 && args.count() != 4) {
      throw Errors.wrongArgumentCount("delex");
    }
    KeyEntry entry = keyspace.find(args.bytes(1));
    boolean isDeleted = entry.exists() && (args.count() == 2 || isMet(args, entry, keyspace));
    if (isDeleted) {
      delete(keyspace, entry);
    }
    reply.integer(isDeleted ? 1 : 0);
  }

  private static boolean isMet(Arguments args, KeyEntry entry, Keyspace keyspace) {
    if (entry.type() != StringType.STRING) {
      throw new CommandException("ERR Key should be of string type if conditions are specified");
    }
    StringCondition condition = args.constant(2, StringCondition.values());
    if (condition == null) {
      throw new CommandException("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
    }
    return condition.isMet(StringValue.open(keyspace, entry), args, 3);
  }

  /** DELIFEQ key value: replies 1 if it has deleted the key, otherwise 0. */
  private static void delifeq(Arguments args, Keyspace keyspace, ReplySink reply) {
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    boolean isEqual = StringCondition.IFEQ.isMet(string, args, 2);
    if (isEqual) {
      delete(keyspace, string.entry());
    }
    reply.integer(isEqual ? 1 : 0);
  }

  private static void delete(Keyspace keyspace, KeyEntry entry) {
    keyspace.writer().remove(entry);
    keyspace.events().ofKey(NotificationClass.GENERIC, "del", entry);
  }

  /** DIGEST key: replies with the string's digest, or null. */
  private static void digest(Arguments args, Keyspace keyspace, ReplySink reply) {
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    if (string.exists()) {
      if (keyspace.has(Feature.CHARGED_COMPUTING)) {
        keyspace.budget().onComputing(string.length() / 4);
      }
      reply.bulk(StringDigest.of(string));
    } else {
      reply.nullBulk();
    }
  }

  /** GETEX key [EX s | PX ms | EXAT s | PXAT ms | PERSIST]: GET that sets or clears the expiry. */
  private static void getex(Arguments args, Keyspace keyspace, ReplySink reply) {
    StringOptions options = StringOptions.ofGetex(args);
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    if (!string.exists()) {
      reply.nullBulk();
      return;
    }
    long expiry = options.expiry(keyspace);
    byte[] value = string.copy();
    if (options.hasExpiration() || options.persist()) {
      KeyEntry entry = string.entry();
      if (options.hasExpiration() || entry.expiry() != KeyEntry.NO_EXPIRY) {
        entry.setExpiry(expiry);
        keyspace.writer().save(entry);
        String event = !entry.exists() ? "del" : options.persist() ? "persist" : "expire";
        keyspace.events().ofKey(NotificationClass.GENERIC, event, entry);
      }
    }
    reply.bulk(value);
  }

  /** MGET key [key ...]: replies with the string of each key, or null if there is none. */
  private static void mget(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.array(args.count() - 1);
    for (int i = 1; i < args.count(); i++) {
      KeyEntry entry = keyspace.find(args.bytes(i));
      if (entry.type() == StringType.STRING) {
        StringValue.open(keyspace, entry).reply(reply);
      } else {
        reply.nullBulk();
      }
    }
  }

  /** MSET key value [key value ...]: sets them all. */
  private static void mset(Arguments args, Keyspace keyspace, ReplySink reply) {
    requirePairs(args, "mset");
    setAll(args, keyspace);
    reply.ok();
  }

  /** MSETNX key value [key value ...]: sets them all and replies 1, or 0 if any key exists. */
  private static void msetnx(Arguments args, Keyspace keyspace, ReplySink reply) {
    requirePairs(args, "msetnx");
    for (int i = 1; i < args.count(); i += 2) {
      if (keyspace.find(args.bytes(i)).exists()) {
        reply.integer(0);
        return;
      }
    }
    setAll(args, keyspace);
    reply.integer(1);
  }

  /**
   * MSETEX numkeys key value [key value ...] [NX | XX] [EX s | PX ms | EXAT s | PXAT ms | KEEPTTL]:
   * sets them all and replies 1, or 0 if any key fails the condition.
   */
  private static void msetex(Arguments args, Keyspace keyspace, ReplySink reply) {
    long keyCount = Numbers.requireBetween(args, 1, 1, Integer.MAX_VALUE, INVALID_KEY_COUNT);
    Errors.require(2 + 2 * keyCount <= args.count(), "ERR wrong number of key-value pairs");
    int end = 2 + 2 * (int) keyCount;
    StringOptions options = StringOptions.ofMsetex(args, end);
    long expiry = options.expiry(keyspace);
    for (int i = 2; i < end; i += 2) {
      if (!options.allows(keyspace.find(args.bytes(i)), keyspace)) {
        reply.integer(0);
        return;
      }
    }
    for (int i = 2; i < end; i += 2) {
      write(keyspace, keyspace.find(args.bytes(i)), args, i + 1, options, expiry);
    }
    reply.integer(1);
  }

  private static void requirePairs(Arguments args, String command) {
    if (args.count() % 2 == 0) {
      throw Errors.wrongArgumentCount(command);
    }
  }

  private static void setAll(Arguments args, Keyspace keyspace) {
    for (int i = 1; i < args.count(); i += 2) {
      KeyEntry entry = keyspace.find(args.bytes(i));
      entry.setExpiry(KeyEntry.NO_EXPIRY);
      write(keyspace, entry, args, i + 1);
    }
  }

  private static void write(
      Keyspace keyspace,
      KeyEntry entry,
      Arguments args,
      int value,
      StringOptions options,
      long expiry) {
    if (!options.keepTtl()) {
      entry.setExpiry(expiry);
    }
    write(keyspace, entry, args, value);
    if (options.hasExpiration()) {
      keyspace.events().ofKey(NotificationClass.GENERIC, "expire", entry);
    }
  }

  /** Stores a string, replacing a value of any type. */
  private static void write(Keyspace keyspace, KeyEntry entry, Arguments args, int value) {
    KeyType former = entry.type();
    StringValue.over(keyspace, entry).set(args.array(), args.offset(value), args.length(value));
    keyspace.events().ofReplaced(entry, former);
    keyspace.events().ofKey(NotificationClass.STRING, "set", entry);
  }

  private static byte @Nullable [] copyOrNull(StringValue string) {
    return string.exists() ? string.copy() : null;
  }
}
