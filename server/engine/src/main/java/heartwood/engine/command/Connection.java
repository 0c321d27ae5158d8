package heartwood.engine.command;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection, as commands see it. The transport implements it. Called by the thread
 * that runs the connection's commands. CLIENT LIST and CLIENT KILL of other connections call the
 * methods that say "any thread", and may get slightly stale answers.
 */
public interface Connection extends Caller {
  /**
   * The connection's unique number on this node. Numbers begin at 1, in the order of arrival. Any
   * thread.
   */
  long id();

  @Override
  default String name() {
    return state().name();
  }

  @Override
  default int userNumber() {
    return state().login().number();
  }

  @Override
  default String user() {
    return state().login().name();
  }

  /** This node's address, {@code host:port}. Any thread. */
  String localAddress();

  /** Any thread. */
  PortKind portKind();

  /**
   * Whether the client uses the Unix socket. Both addresses are {@code path:0} then. Any thread.
   */
  default boolean isUnixSocket() {
    return false;
  }

  /** When the connection was opened, on the node's clock. Any thread. */
  long createdMillis();

  /** When the last request arrived, on the node's clock. Any thread. */
  long lastRequestMillis();

  /** The last command; null before the first one. Any thread. */
  @Nullable CommandSpec lastCommand();

  /** Bytes of requests that were received but not executed. Any thread. */
  long queryBytes();

  /** Bytes of replies that wait to be sent. Any thread. */
  long replyBytes();

  /** Whether the client has a subscription. Any thread. */
  default boolean isSubscriber() {
    return state().subscriptions().isAny();
  }

  /** The settings that commands read and change. The same object for the connection's life. */
  ClientState state();

  HeldWork heldWork();

  /** Sends the lines of MONITOR until {@link #leaveModes}. Only a socket can receive them. */
  default void beginMonitoring() {
    throw new CommandException("ERR MONITOR is not available on this connection");
  }

  /**
   * Gives the socket to the caller, who must close it. The command then writes no reply, and no
   * further request is read. The command needs the trait {@code starts_pushes}.
   */
  default RawOutput takeOver() {
    throw new CommandException("ERR this command is not available on this connection");
  }

  /** Ends MULTI, WATCH, subscriptions and similar modes. RESET calls it. */
  void leaveModes();

  /** Whether CLIENT PAUSE holds a command of the connection, here or at the leader. Any thread. */
  default boolean isPaused() {
    return false;
  }

  /** Whether the connection is blocked in a command such as BLPOP. Any thread. */
  default boolean isBlocked() {
    return false;
  }

  /**
   * Ends the wait of a blocking command. Any thread.
   *
   * @return completes when the wait is over; with false if there was none, or it got an element
   */
  CompletableFuture<Boolean> unblock(boolean withError);

  /**
   * Closes the connection for CLIENT KILL. Any thread.
   *
   * @return completes when the connection can take no element, and starts no command
   */
  CompletableFuture<Void> kill();

  /** Closes the connection once all replies, including the current command's, have been sent. */
  void closeAfterReply();

  /** Closes the connection now. Any thread; does not wait. */
  void close();
}
