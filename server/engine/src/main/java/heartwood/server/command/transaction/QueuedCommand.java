package heartwood.server.command.transaction;

import heartwood.resp.Request;
import heartwood.server.command.Arguments;
import heartwood.server.command.CommandAction;
import heartwood.server.command.CommandSpec;
import org.jspecify.annotations.Nullable;

/**
 * A command between MULTI and EXEC. A command about the connection runs on the client's node when
 * EXEC arrives, and its reply is stored here. Confined to the client's event loop.
 */
public final class QueuedCommand {
  private final CommandSpec spec;
  private final Arguments arguments;
  private final int bytes;
  private int database;
  private byte @Nullable [] reply;

  public QueuedCommand(CommandSpec spec, Request request) {
    this.spec = spec;
    this.arguments = Arguments.copyOf(request);
    this.bytes = arguments.array().length;
  }

  public CommandSpec spec() {
    return spec;
  }

  public Arguments arguments() {
    return arguments;
  }

  /** The size of its arguments in a transaction. */
  int bytes() {
    return bytes;
  }

  /** Whether it belongs to the keyspace, and not to the connection. */
  public boolean isOnKeyspace() {
    return spec.action() instanceof CommandAction.OnKeyspace;
  }

  /** Whether it goes to the keyspace, because the client's node has not refused it. */
  public boolean isSent() {
    return isOnKeyspace() && reply == null;
  }

  int database() {
    return database;
  }

  /** Sets the database in which it will run. */
  public void database(int selected) {
    database = selected;
  }

  /** The reply that the client's node has made; null if there is none yet. */
  public byte @Nullable [] reply() {
    return reply;
  }

  public void reply(byte[] made) {
    reply = made;
  }
}
