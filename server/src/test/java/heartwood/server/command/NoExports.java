package heartwood.server.command;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.Connection;
import java.util.concurrent.CompletableFuture;

/** The exports of a node without a disk. Stateless. */
final class NoExports implements Exports {
  @Override
  public CompletableFuture<Void> save(Request request) {
    throw new CommandException("ERR this node has no disk");
  }

  @Override
  public void rewriteAppendOnly(Request request) {
    throw new CommandException("ERR this node has no disk");
  }

  @Override
  public void send(Request request, Connection connection, boolean reportsProgress) {
    throw new CommandException("ERR this node has no disk");
  }

  @Override
  public boolean isSaving() {
    return false;
  }

  @Override
  public boolean hasLastSaveFailed() {
    return false;
  }

  @Override
  public long lastSaveMillis(long lastCheckpointMillis) {
    return lastCheckpointMillis;
  }
}
