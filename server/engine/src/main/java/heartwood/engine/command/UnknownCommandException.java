package heartwood.engine.command;

/**
 * An entry has a command that this program does not know. The node must stop: if it continued
 * without the command, its state would differ from that of the other nodes.
 */
public final class UnknownCommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnknownCommandException(int id) {
    super("command id " + id + " is unknown to this version");
  }
}
