package heartwood.engine.command.data.generic;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueOperations;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;

/**
 * OBJECT and MEMORY USAGE: the names and numbers that tools expect from Redis. Values are stored
 * differently here.
 */
public final class ObjectCommands {
  /**
   * The approximate memory that Redis needs for a key, its dictionary entry and its object header.
   */
  private static final long KEY_OVERHEAD_BYTES = 56;

  private static final int DEFAULT_SAMPLES = 5;

  private ObjectCommands() {}

  public static void register(CommandTable table) {
    table.read("object|encoding", ObjectCommands::encoding);
    table.read("object|refcount", (args, keyspace, reply) -> number(args, keyspace, reply, 1));
    table.read("object|idletime", (args, keyspace, reply) -> number(args, keyspace, reply, 0));
    table.read("object|freq", ObjectCommands::freq);
    table.read("memory|usage", ObjectCommands::memoryUsage);
  }

  /** OBJECT ENCODING key: the encoding that Redis would use. */
  private static void encoding(Arguments args, Keyspace keyspace, ReplySink reply) {
    KeyEntry entry = keyspace.peek(args.bytes(2));
    if (entry.exists()) {
      reply.bulk(ValueOperations.of(entry).open(keyspace, entry).encoding());
    } else {
      reply.nullBulk();
    }
  }

  /** OBJECT REFCOUNT and IDLETIME: values are not shared, and no key stores an access time. */
  private static void number(Arguments args, Keyspace keyspace, ReplySink reply, long number) {
    if (keyspace.peek(args.bytes(2)).exists()) {
      reply.integer(number);
    } else {
      reply.nullBulk();
    }
  }

  private static void freq(Arguments args, Keyspace keyspace, ReplySink reply) {
    if (!keyspace.peek(args.bytes(2)).exists()) {
      reply.nullBulk();
      return;
    }
    throw new CommandException(
        "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note"
            + " that when switching between policies at runtime LRU and LFU data will take some"
            + " time to adjust."
            // This is all that redis-cli --hotkeys prints.
            + (keyspace.has(Feature.HOTKEYS_HINT)
                ? " Heartwood has no such policy: use HOTKEYS instead."
                : ""));
  }

  /** MEMORY USAGE key [SAMPLES n]: an estimate in bytes, from the sizes of some fields. */
  private static void memoryUsage(Arguments args, Keyspace keyspace, ReplySink reply) {
    long samples = DEFAULT_SAMPLES;
    for (OptionCursor words = new OptionCursor(args, 3); words.hasNext(); ) {
      Errors.require(words.tryTake("samples", 1), Errors.SYNTAX);
      samples = words.takeLong();
      Errors.require(samples >= 0, Errors.SYNTAX);
    }
    KeyEntry entry = keyspace.peek(args.bytes(2));
    if (!entry.exists()) {
      reply.nullBulk();
      return;
    }
    long valueBytes =
        ValueOperations.of(entry)
            .open(keyspace, entry)
            .estimatedBytes(samples == 0 ? Long.MAX_VALUE : samples);
    reply.integer(KEY_OVERHEAD_BYTES + args.length(2) + valueBytes);
  }
}
