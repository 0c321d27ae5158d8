package heartwood.engine.command.data.dump;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.PayloadCheck;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.version.Feature;
import heartwood.rdb.DumpPayload;
import heartwood.rdb.MemoryLimit;
import heartwood.rdb.RdbException;
import heartwood.resp.ReplySink;

/** Commands that move a value between servers. */
public final class DumpCommands {
  private static final String WRONG_FOOTER = "ERR DUMP payload version or checksum are wrong";

  private DumpCommands() {}

  public static void register(CommandTable table) {
    table.read("dump", DumpCommands::dump);
    table.write("restore", DumpCommands::restore);
    table.write("restore-asking", DumpCommands::restore);
  }

  /** DUMP key: replies with the value as a payload, or null. The key's expiry is not part of it. */
  private static void dump(Arguments args, Keyspace keyspace, ReplySink reply) {
    KeyEntry entry = keyspace.find(args.bytes(1));
    if (entry.exists()) {
      reply.bulk(ValueDump.payloadOf(keyspace, entry));
    } else {
      reply.nullBulk();
    }
  }

  /**
   * RESTORE key ttl payload [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ frequency]. It reads the
   * payload twice, so that it writes nothing unless all of it is valid.
   */
  private static void restore(Arguments args, Keyspace keyspace, ReplySink reply) {
    RestoreOptions options = RestoreOptions.parse(args);
    KeyEntry entry = keyspace.find(args.bytes(1));
    KeyType former = entry.type();
    boolean existed = entry.exists();
    if (existed && !options.mayReplace()) {
      throw new CommandException(Errors.BUSY_KEY);
    }
    long expiry = options.expiry(args, keyspace);
    keyspace.budget().onSteps(args.length(3));
    DumpPayload payload = requirePayload(args, 3, keyspace);
    boolean hasLiveElements = PayloadCheck.run(payload, keyspace);

    if (existed) {
      keyspace.writer().remove(entry);
      entry = keyspace.find(args.bytes(1));
    }
    if (hasLiveElements
        && (expiry == KeyEntry.NO_EXPIRY || expiry > keyspace.clock().expiredUntilMillis())) {
      store(payload, keyspace, entry);
      entry.setExpiry(expiry);
      keyspace.writer().save(entry);
      keyspace.events().ofKey(NotificationClass.GENERIC, "restore", entry);
      keyspace.events().ofReplaced(entry, former);
    } else if (existed) {
      keyspace.events().ofKey(NotificationClass.GENERIC, "del", entry);
    }
    reply.ok();
  }

  private static void store(DumpPayload checked, Keyspace keyspace, KeyEntry entry) {
    try {
      checked.readByType(
          MemoryLimit.NONE, type -> DataType.of(keyspace, type).restore(keyspace, entry));
    } catch (RdbException e) {
      throw new IllegalStateException("a checked payload is invalid", e);
    }
  }

  /** The payload in an argument, if its version and its checksum are right. */
  public static DumpPayload requirePayload(Arguments args, int position, Keyspace keyspace) {
    try {
      DumpPayload payload =
          DumpPayload.of(args.array(), args.offset(position), args.length(position));
      if (payload.hasVersion15() && !keyspace.has(Feature.RDB_15)) {
        throw new CommandException(WRONG_FOOTER);
      }
      return keyspace.has(Feature.JSON_PAYLOADS) ? payload : payload.withoutDocuments();
    } catch (RdbException e) {
      throw new CommandException(WRONG_FOOTER);
    }
  }
}
