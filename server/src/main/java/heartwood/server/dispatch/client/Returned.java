package heartwood.server.dispatch.client;

/** An element of a client's {@link ReturnedCommands}. */
sealed interface Returned permits UnexecutedCommand, KeptReply {}
