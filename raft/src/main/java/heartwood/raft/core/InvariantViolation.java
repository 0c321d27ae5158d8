package heartwood.raft.core;

/** The core has found a violated invariant. The node must stop. */
public final class InvariantViolation extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  InvariantViolation(String message) {
    super(message);
  }
}
