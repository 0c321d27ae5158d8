package heartwood.engine.command;

import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.RevisionMeter;
import heartwood.engine.keyspace.Rights.Place;
import heartwood.engine.keyspace.limit.LargeChangeException;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.limit.StoppedWriteException;
import heartwood.resp.ReplySink;
import heartwood.storage.ReadTxn;
import heartwood.storage.StorageException;
import heartwood.storage.WriteTxn;
import java.util.concurrent.atomic.LongAdder;

/**
 * Runs commands on a keyspace. Each command takes effect as a whole or not at all, and always gets
 * one reply. Confined to the thread of its keyspace.
 *
 * <p>A command that throws {@link CommandException} has written nothing, and the client gets the
 * message. If a command fails because of a bug, or throws after a write, its whole revision is
 * discarded. The failure is counted, and the client gets {@code ERR internal error}, the same on
 * every node. {@link StorageException} and JVM errors stop the node.
 *
 * <p>A transaction or a script is one command, which calls others: see {@link CommandCall#inner}.
 */
public final class CommandExecutor {
  private final KeyspaceLifecycle lifecycle;
  private final Keyspace keyspace;
  private final LongAdder internalErrors;
  private boolean isRolledBack;

  public CommandExecutor(KeyspaceLifecycle lifecycle) {
    this(lifecycle, new LongAdder());
  }

  /**
   * @param internalErrors the counter that all executors of a node share
   */
  public CommandExecutor(KeyspaceLifecycle lifecycle, LongAdder internalErrors) {
    this.lifecycle = lifecycle;
    this.keyspace = lifecycle.keyspace();
    this.internalErrors = internalErrors;
  }

  /** The number of commands that have failed because of a bug. */
  public long internalErrors() {
    return internalErrors.sum();
  }

  /** Whether {@link RollbackOnError} has ended the last command, and not a limit or a bug. */
  public boolean isRolledBack() {
    return isRolledBack;
  }

  /**
   * Runs one command as a revision of its own, and commits or closes the transaction.
   *
   * @return whether it has committed
   * @throws StoppedWriteException after it has closed the transaction. Then there is no reply
   */
  public boolean write(
      KeyspaceCommand command,
      Arguments args,
      int database,
      WriteTxn txn,
      CommandContext context,
      ReplySink reply) {
    lifecycle.begin(txn, context);
    boolean isSound;
    try {
      isSound = run(command, args, database, reply);
    } catch (StoppedWriteException e) {
      lifecycle.discard();
      throw e;
    }
    if (isSound) {
      lifecycle.commit();
    } else {
      lifecycle.discard();
    }
    return isSound;
  }

  /**
   * Runs one command that only reads.
   *
   * @throws LongReadException if it must run on another thread. Then there is no reply
   */
  public void read(
      KeyspaceCommand command,
      Arguments args,
      int database,
      ReadTxn txn,
      CommandContext context,
      ReplySink reply) {
    lifecycle.beginCounted(txn, context);
    run(command, args, database, reply);
  }

  public KeyspaceLifecycle lifecycle() {
    return lifecycle;
  }

  /** Runs a command and replies. Returns false if its revision must be discarded. */
  public boolean run(KeyspaceCommand command, Arguments args, int database, ReplySink reply) {
    isRolledBack = false;
    lifecycle.beginMetering();
    RevisionMeter meter = keyspace.meter();
    ReplySink sink = keyspace.isWriting() && meter.isOn() ? new MeteredSink(reply, meter) : reply;
    boolean isSound;
    try {
      isSound = CommandCall.run(command, args, database, Place.TOPLEVEL, keyspace, sink);
    } catch (LargeChangeException e) { // The entry is too full even for an error reply.
      reply.error(e.reply());
      return false;
    } catch (DiscardException e) {
      reply.error(e.reply());
      return false;
    } catch (RollbackException e) {
      isRolledBack = true;
      reply.error(e.reply());
      return false;
    }
    if (!isSound) {
      internalErrors.increment();
    }
    return isSound;
  }
}
