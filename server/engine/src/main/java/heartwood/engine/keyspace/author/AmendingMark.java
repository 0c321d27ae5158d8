package heartwood.engine.keyspace.author;

/**
 * Marks an operation in the list of changes: its revision has built on the value of a field or
 * member. The list names only the last command on a key, so the undo of an author's writes would
 * otherwise miss a HINCRBY that an EXPIRE follows. Only cluster version 4 writes it; later ones
 * write a {@link WriteMark}. Stateless.
 */
public final class AmendingMark {
  /** The number that is added to a command's id to mark it. Every id is smaller. */
  private static final int MARK = 1 << 14;

  private AmendingMark() {}

  public static int addTo(int command) {
    return command + MARK;
  }

  public static boolean isOn(int operation) {
    return operation >= MARK && operation <= MARK + WriteMark.MAX_COMMAND;
  }

  /** The operation without either mark. */
  public static int removeFrom(int operation) {
    return isOn(operation) || WriteMark.isOn(operation)
        ? operation & WriteMark.MAX_COMMAND
        : operation;
  }
}
