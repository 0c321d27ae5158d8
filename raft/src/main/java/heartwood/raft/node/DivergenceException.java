package heartwood.raft.node;

/**
 * This node's state differs from what a majority computed from the same log. It must not be read
 * any more, and must be replaced with a snapshot from another node.
 */
public final class DivergenceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  DivergenceException(String message) {
    super(message);
  }
}
