package heartwood.engine.keyspace;

import heartwood.engine.keyspace.limit.LargeChangeException;
import heartwood.engine.version.Feature;
import heartwood.storage.WriteTxn;
import java.util.function.LongSupplier;

/**
 * Refuses a write before its work, if the {@link RevisionMeter} would surely end it later. Callers
 * give lower bounds, so that no command is refused that would fit. Stateless.
 */
public final class EarlyRefusal {
  /** The least memory for a row of a field or member. It has a terminated name and a format. */
  public static final long MEMBER_ROW_BYTES = rowBytes(KeyLayout.MEMBER_HEAD + 2) + 1;

  private static final int MANY_MEMBERS = 1000;

  private EarlyRefusal() {}

  /** The memory that a written or deleted row takes, without its value. */
  public static long rowBytes(long keyBytes) {
    return WriteTxn.ROW_BYTES + keyBytes;
  }

  /**
   * @param leastBytes what the command will hold at once, besides what it has collected so far
   * @param advice tells the client what to do instead
   */
  public static void requireRoom(Keyspace keyspace, LongSupplier leastBytes, String advice) {
    RevisionMeter meter = keyspace.meter();
    if (!keyspace.has(Feature.EARLY_REFUSALS) || !meter.isOn()) {
      return;
    }
    // Deleting a row that this revision has created frees its memory.
    long freedBytes = keyspace.command().writes().bytes();
    if (leastBytes.getAsLong() + meter.collectedBytes() - freedBytes > meter.budgetBytes()) {
      throw LargeChangeException.overBudget(meter.budgetBytes(), advice);
    }
  }

  /** For a command that stores at least this many members. A few may be packed, without rows. */
  public static void requireRoomToStore(Keyspace keyspace, long members, long leastBytes) {
    if (members > MANY_MEMBERS) {
      requireRoom(keyspace, () -> leastBytes, "store the result in parts, or raise command-budget");
    }
  }
}
