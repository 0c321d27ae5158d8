package heartwood.server.replication;

import heartwood.engine.command.CommandExecutor;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import java.util.concurrent.atomic.LongAdder;

/** What a read runs on: the current state, or a snapshot of it. Confined to one thread. */
public interface ReadableState {
  Keyspace keyspace();

  /** The executor of {@link #keyspace}. */
  CommandExecutor executor();

  default KeyspaceLifecycle lifecycle() {
    return executor().lifecycle();
  }

  ReadTxn rows();

  Past past();

  /** The number of the last revision that this state contains. */
  long revision();

  /** The log's time: the latest timestamp of an applied entry, in milliseconds since 1970. */
  long stampMillis();

  /** The node's count of commands that have failed because of a bug. All executors share it. */
  LongAdder internalErrors();

  /** Prepares the keyspace for a read outside of any command, and returns it. */
  default Keyspace reading() {
    lifecycle().begin(rows(), new CommandContext(stampMillis(), 0, revision()));
    return keyspace();
  }
}
