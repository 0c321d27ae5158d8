package heartwood.engine.command;

/**
 * The client that sent a command, as SLOWLOG shows it. Any thread may call this, and may get
 * slightly stale values.
 */
public interface Caller {
  /** The client's address, {@code host:port}. */
  String address();

  /** The address without the port. */
  default String host() {
    String address = address();
    return address.substring(0, Math.max(0, address.lastIndexOf(':')));
  }

  /** Whether the client is connected to another node. */
  default boolean isForwarded() {
    return false;
  }

  /** The name from CLIENT SETNAME, or an empty string. */
  String name();

  /** The number of the client's user. It never stands for another user. */
  default int userNumber() {
    return Login.DEFAULT_NUMBER;
  }

  /** The name of the client's user. */
  default String user() {
    return Login.DEFAULT_NAME;
  }
}
