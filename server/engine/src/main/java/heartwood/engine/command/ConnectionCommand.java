package heartwood.engine.command;

import heartwood.resp.ReplySink;

/**
 * A command about a connection or its node, which never goes through the log. Runs in order with
 * the connection's other commands, on the event loop or on the apply thread, and never blocks. May
 * throw {@link CommandException}, whose message becomes the reply, or {@link HeldException} to run
 * again later.
 */
@FunctionalInterface
public interface ConnectionCommand {
  void run(Arguments args, Connection connection, ReplySink reply);
}
