package heartwood.server.replication;

import heartwood.engine.command.CommandExecutor;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import java.util.concurrent.atomic.LongAdder;

/** What a read runs on: the current state, or a snapshot of it. Confined to one thread. */
public interface ReadableState {
  Keyspace keyspace();

  /** The executor of {@link #keyspace}. */
  CommandExecutor executor();

  ReadTxn rows();

  Past past();

  /** The last revision. */
  long revision();

  /** The log's time. */
  long stampMillis();

  /** The counter for the executors of other views of this state. */
  LongAdder internalErrors();

  /** Begins a read that is no command, and returns the keyspace. */
  default Keyspace reading() {
    keyspace().begin(rows(), new CommandContext(stampMillis(), 0, revision()));
    return keyspace();
  }
}
