package heartwood.server.command;

/**
 * The client that sent a command, as SLOWLOG shows it. Any thread may call this, and may get
 * slightly stale values.
 */
public interface Caller {
  /** The client's address, {@code host:port}. */
  String address();

  /** The name from CLIENT SETNAME, or an empty string. */
  String name();
}
