package heartwood.engine.command.data.importing;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.ReplyParts;
import heartwood.engine.command.data.dump.ValueDump;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueOperations;
import heartwood.resp.ReplySink;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** IMPORT READ, with which the importer compares many keys in one command. Stateless. */
final class ImportRead {
  private static final long MAX_VALUE_BYTES = 256 << 10;
  private static final long MAX_REPLY_BYTES = 2 << 20;
  private static final int SAMPLES = 16;
  private static final long ABSENT = -2;

  private record Found(long expiry, byte @Nullable [] payload) {}

  private ImportRead() {}

  /**
   * IMPORT READ key [key ...]: replies for each key with its expiry, 0 if it has none or -2 if it
   * is absent, and with its DUMP, or null if the caller must read it in pages. The reply may end
   * early, but has at least one key.
   */
  static void run(Arguments args, Keyspace keyspace, ReplySink reply) {
    List<Found> found = new ArrayList<>();
    long bytes = 0;
    for (int i = 2; i < args.count() && bytes < MAX_REPLY_BYTES; i++) {
      keyspace.budget().willVisit(1);
      KeyEntry entry = keyspace.find(args.bytes(i));
      long expiry =
          entry.exists() ? keyspace.clock().offset().toClockMillis(entry.expiry()) : ABSENT;
      byte[] payload = entry.exists() ? payloadIfSmall(keyspace, entry) : null;
      found.add(new Found(expiry, payload));
      bytes += 2L * Long.BYTES + (payload == null ? 0 : payload.length);
    }
    reply.array(2 * found.size());
    for (Found each : found) {
      reply.integer(each.expiry());
      ReplyParts.bulkOrNull(reply, each.payload());
    }
  }

  private static byte @Nullable [] payloadIfSmall(Keyspace keyspace, KeyEntry entry) {
    if (ValueOperations.of(entry).open(keyspace, entry).estimatedBytes(SAMPLES) > MAX_VALUE_BYTES) {
      return null;
    }
    try {
      return ValueDump.payloadOf(keyspace, entry);
    } catch (CommandException e) {
      return null; // DUMP cannot express this value.
    }
  }
}
