package heartwood.engine.types.string.hyperloglog;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.types.string.StringValue;
import heartwood.resp.ReplySink;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Commands that estimate the number of distinct elements. */
public final class HyperLogLogCommands {
  /** Reading all registers of a HyperLogLog costs as much as visiting this many rows. */
  private static final int ROWS_OF_REGISTERS = 50;

  /** The search for the last changed byte first skips equal blocks of this size. */
  private static final int COMPARED_BYTES = 128;

  private static final RecentEstimates ESTIMATES = new RecentEstimates();

  private HyperLogLogCommands() {}

  public static void register(CommandTable table) {
    table.write("pfadd", HyperLogLogCommands::pfadd);
    table.read("pfcount", HyperLogLogCommands::pfcount);
    table.write("pfmerge", HyperLogLogCommands::pfmerge);
  }

  /** PFADD key [element ...]: replies 1 if the key is new or the estimate may change, else 0. */
  private static void pfadd(Arguments args, Keyspace keyspace, ReplySink reply) {
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    int known = countKnown(args, string);
    if (known > 0 && 2 + known == args.count()) {
      string.chargeCopy(); // Releases copy the string, and charges must not change.
      reply.integer(0);
      return;
    }
    HyperLogLog log = open(string);
    byte[] stored = log.isDense() ? log.bytes().clone() : log.bytes(); // Runs are copied on write.

    boolean isChanged = !string.exists();
    for (int i = 2 + known; i < args.count(); i++) {
      isChanged |= log.add(ElementHash.of(args, i));
    }
    if (isChanged) {
      if (string.exists()) {
        string.chargeCopy();
      }
      save(log, string.exists() ? stored : new byte[0], string, keyspace);
    }
    reply.integer(isChanged ? 1 : 0);
  }

  /** How many of the first elements change nothing in a dense HyperLogLog; 0 for other strings. */
  private static int countKnown(Arguments args, StringValue string) {
    if (!string.exists() || string.length() != HyperLogLog.DENSE_BYTES) {
      return 0;
    }
    IntUnaryOperator stored = string.lazyBytes();
    int next = 2;
    if (HyperLogLog.hasDenseHeader(stored)) {
      while (next < args.count() && !HyperLogLog.isChangedBy(ElementHash.of(args, next), stored)) {
        next++;
      }
    }
    return next - 2;
  }

  /**
   * PFCOUNT key [key ...]: replies with the estimate for all keys together. It is not stored in the
   * value, because this is a read.
   */
  private static void pfcount(Arguments args, Keyspace keyspace, ReplySink reply) {
    keyspace.budget().willVisit((long) ROWS_OF_REGISTERS * (args.count() - 1));
    if (args.count() == 2) {
      StringValue string = StringValue.open(keyspace, args.bytes(1));
      reply.integer(string.exists() ? ESTIMATES.of(args.bytes(1), open(string)) : 0);
      return;
    }
    byte[] registers = new byte[HyperLogLog.REGISTERS];
    byte[] scratch = new byte[HyperLogLog.DENSE_BYTES];
    for (int i = 1; i < args.count(); i++) {
      open(StringValue.open(keyspace, args.bytes(i)), scratch).addTo(registers);
    }
    reply.integer(CardinalityEstimate.of(registers));
  }

  /** PFMERGE destination [source ...]: adds the elements of the sources to the destination. */
  private static void pfmerge(Arguments args, Keyspace keyspace, ReplySink reply) {
    keyspace.budget().willVisit((long) ROWS_OF_REGISTERS * args.count());
    HyperLogLog merged = open(StringValue.open(keyspace, args.bytes(1)));
    byte[] stored = merged.bytes().clone();
    // A sparse result gets its registers at the end, in order, because that decides its runs.
    byte[] registers = merged.isDense() ? new byte[0] : merged.registers();
    byte[] scratch = new byte[HyperLogLog.DENSE_BYTES];
    for (int i = 2; i < args.count(); i++) {
      HyperLogLog source = open(StringValue.open(keyspace, args.bytes(i)), scratch);
      if (source.isDense() && !merged.isDense()) {
        merged.makeDense(registers);
      }
      if (merged.isDense()) {
        merged.addAll(source);
      } else {
        source.addTo(registers);
      }
    }
    StringValue string = StringValue.open(keyspace, args.bytes(1));
    if (string.exists()) {
      // Releases read the destination twice more, and charges must not change.
      string.chargeCopy();
      string.chargeCopy();
    }
    if (!merged.isDense()) {
      byte[] own = merged.registers();
      for (int i = 0; i < registers.length; i++) {
        if (registers[i] > own[i]) {
          merged.raise(i, registers[i]);
        }
      }
    }
    save(merged, string.exists() ? stored : new byte[0], string, keyspace);
    reply.ok();
  }

  /** The registers of a string in either encoding, or null if it is no HyperLogLog. */
  public static byte @Nullable [] registersOf(byte[] string) {
    if (string.length > HyperLogLog.MAX_BYTES || !HyperLogLog.hasValidHeader(string)) {
      return null;
    }
    try {
      return HyperLogLog.of(string).registers();
    } catch (CommandException e) {
      return null;
    }
  }

  /** The HyperLogLog in a string, or an empty one if there is no string. */
  private static HyperLogLog open(StringValue string) {
    if (!string.exists()) {
      return HyperLogLog.empty();
    }
    if (string.length() <= HyperLogLog.MAX_BYTES) {
      return HyperLogLog.of(string.copy());
    }
    HyperLogLog.of(string.range(0, HyperLogLog.HEADER_BYTES)); // Throws if it is something else.
    throw HyperLogLog.corrupted();
  }

  /** The same, in a reused array if the string has its length. */
  private static HyperLogLog open(StringValue string, byte[] scratch) {
    if (!string.exists() || string.length() != scratch.length) {
      return open(string);
    }
    string.copyInto(scratch, 0);
    return HyperLogLog.of(scratch);
  }

  /** Writes only what has changed, because each changed row is also kept for the past. */
  private static void save(HyperLogLog log, byte[] former, StringValue string, Keyspace keyspace) {
    log.expireEstimate();
    byte[] bytes = log.bytes();

    int from = Arrays.mismatch(former, bytes);
    if (bytes.length < former.length) {
      string.set(bytes, 0, bytes.length - 1);
      string.append(bytes, bytes.length - 1, 1); // The encoding stays "raw", as in Redis.
    } else if (from >= 0) {
      int to = bytes.length;
      while (bytes.length == former.length
          && to - from > COMPARED_BYTES
          && Arrays.equals(bytes, to - COMPARED_BYTES, to, former, to - COMPARED_BYTES, to)) {
        to -= COMPARED_BYTES;
      }
      while (bytes.length == former.length && bytes[to - 1] == former[to - 1]) {
        to--;
      }
      string.overwrite(from, bytes, from, to - from);
    }
    keyspace.events().ofKey(NotificationClass.STRING, "pfadd", string.entry());
  }
}
