package heartwood.engine.command.transaction;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction;
import heartwood.engine.command.CommandSpec;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A view of one command in a {@link CommandQueue}. A command about the connection runs on the
 * client's node when EXEC arrives, and its reply is stored in the queue. Confined to the client's
 * event loop.
 */
public final class QueuedCommand {
  private final CommandQueue queue;
  private final CommandSpec spec;
  private final int position;
  private final int offset;

  QueuedCommand(CommandQueue queue, CommandSpec spec, int position, int offset) {
    this.queue = queue;
    this.spec = spec;
    this.position = position;
    this.offset = offset;
  }

  public CommandSpec spec() {
    return spec;
  }

  public Arguments arguments() {
    return Arguments.at(queue.buffer().array(), offset + CommandQueue.ARGUMENTS);
  }

  /** The size of its arguments in a transaction. */
  int bytes() {
    return queue.buffer().getInt(offset + CommandQueue.LENGTH);
  }

  /** Whether it belongs to the keyspace, and not to the connection. */
  public boolean isOnKeyspace() {
    return spec.action() instanceof CommandAction.OnKeyspace;
  }

  /** Whether it goes to the keyspace, because the client's node has not refused it. */
  public boolean isSent() {
    return isOnKeyspace() && reply() == null;
  }

  /** Writes the command in the format of {@link TransactionRequest}. */
  void encode(ByteBuffer target) {
    target
        .putShort((short) spec.id())
        .putShort(queue.buffer().getShort(offset + CommandQueue.DATABASE));
    target.put(queue.buffer().array(), offset + CommandQueue.ARGUMENTS, bytes());
  }

  /** Sets the database in which it will run. */
  public void database(int selected) {
    queue.buffer().putShort(offset + CommandQueue.DATABASE, (short) selected);
  }

  /** The reply that the client's node has made; null if there is none yet. */
  public byte @Nullable [] reply() {
    return queue.reply(position);
  }

  public void reply(byte[] made) {
    queue.reply(position, made);
  }
}
