package heartwood.engine.keyspace.limit;

/**
 * A command needs more memory or steps than it may have. All nodes throw it at the same point. The
 * whole revision must be discarded.
 */
public final class LargeChangeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private LargeChangeException(String reply) {
    super(reply, null, false, false);
  }

  /** The fixed limit of cluster versions 1 and 2. */
  public static LargeChangeException overFixedLimit(long maxBytes) {
    return new LargeChangeException(
        "ERR the command would change more than " + (maxBytes >> 20) + " MB at once");
  }

  public static LargeChangeException overBudget(long budgetBytes) {
    return new LargeChangeException(
        "ERR the command needs more than "
            + (budgetBytes >> 20)
            + " MB of memory (command-budget), nothing was written");
  }

  /** The same, with what the client can do instead. */
  public static LargeChangeException overBudget(long budgetBytes, String advice) {
    return new LargeChangeException(overBudget(budgetBytes).reply() + ": " + advice);
  }

  /** For a type whose values must fit into one command. */
  public static LargeChangeException overValueLimit(long maxBytes) {
    return new LargeChangeException(
        "ERR the value would be larger than "
            + (maxBytes >> 20)
            + " MB (a quarter of command-budget), nothing was written");
  }

  /** Only one node runs a read, so its own memory is the limit. */
  public static LargeChangeException overReadLimit() {
    return new LargeChangeException("ERR the reply is too large for this node's memory");
  }

  static LargeChangeException overMatchLimit(long maxSteps) {
    return new LargeChangeException(
        "ERR patterns used up their budget of " + maxSteps + " steps, nothing was written");
  }

  public static LargeChangeException entryIsFull() {
    return new LargeChangeException(
        "OOM too many large writes at the same time, the command was not executed: send it again");
  }

  /** The reply to the client. */
  public String reply() {
    return String.valueOf(getMessage());
  }
}
