package heartwood.engine.keyspace.limit;

/** A command has looked up a key outside its user's patterns. Its revision is discarded. */
public final class ForbiddenKeyException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String reply;

  public ForbiddenKeyException(String reply) {
    super(reply, null, false, false);
    this.reply = reply;
  }

  /** The error for the client. */
  public String reply() {
    return reply;
  }
}
