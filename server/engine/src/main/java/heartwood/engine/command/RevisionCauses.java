package heartwood.engine.command;

import heartwood.engine.keyspace.ExpirySweep;

/**
 * Says what created a revision. The store keeps this number for HISTORY: the command's id, or one
 * of the numbers below if it was not a command. Command ids are below {@link #FIRST_RESERVED}.
 * Stateless.
 */
public final class RevisionCauses {
  static final int FIRST_RESERVED = 65_000;

  /** Expired keys and fields were removed. */
  public static final int EXPIRED = ExpirySweep.OPERATION;

  /** Cache keys were evicted. */
  public static final int EVICTED = EXPIRED + 1;

  private static final int UNKNOWN = 0;

  private RevisionCauses() {}

  /** The name of a command or of another operation. */
  public static String name(int operation, CommandTable table) {
    if (operation == EXPIRED) {
      return "expired";
    }
    if (operation == EVICTED) {
      return "evicted";
    }
    CommandSpec command = operation == UNKNOWN ? null : table.byId(operation);
    return command == null ? "unknown" : command.name();
  }
}
