package heartwood.server.local;

import heartwood.server.command.Connection;

/** A section of INFO. Runs on the thread of the connection that sent INFO. */
@FunctionalInterface
interface InfoSection {
  void write(Connection connection, InfoLines lines);
}
