package heartwood.server.replication.apply;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.keyspace.RunningCommand;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.raft.message.LogEntry;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.DeferredReply;
import heartwood.server.replication.Replies;
import heartwood.server.replication.ReplyCapture;
import heartwood.server.replication.read.ReadClock;
import heartwood.server.replication.read.Readers;
import heartwood.server.report.CommandObserver;
import heartwood.storage.version.VersionedStore;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Applies entries to a store outside a node, with the node's own state machine. Confined to one
 * thread.
 */
public final class Replay {
  private final ReplicatedKeyspace state;

  public Replay(VersionedStore store, CommandTable table, CommandObserver observer) {
    Executor inline = Runnable::run;
    state =
        new ReplicatedKeyspace(
            store,
            table,
            new NoClients(),
            new ReadClock(() -> store.applied().stamp(), () -> 0, millis -> {}),
            observer,
            new KeyspaceCounters(),
            new Readers(
                inline,
                new Readers.Pool(inline, 1),
                inline,
                inline,
                () -> 0,
                () -> Readers.Policy.NEVER,
                failure -> {}));
  }

  /**
   * Applies an entry, but none of its commands after a revision. A state with a part of an entry
   * must not be given the later entries of the same log.
   */
  public void apply(LogEntry entry, long lastRevision) {
    state.applyUpTo(entry, lastRevision);
  }

  /** Writes each reply to the sink of its command's protocol. By default replies are discarded. */
  public void captureReplies(ReplySink resp2, ReplySink resp3) {
    state.commandApplier().captureReplies(resp2, resp3);
  }

  /** Is notified of the reads of each logged command, and then of the command's end. */
  public interface Observer extends RunningCommand.ReadObserver {
    void onCommandEnd(CommandSpec spec, Arguments arguments, int database);
  }

  /** Sets the observer of logged commands. It must be set again after {@link #reload}. */
  public void observe(Observer observer) {
    state.commandApplier().observe(observer);
  }

  /** The entry for which {@link #apply} has thrown, unless the disk was the cause. */
  public @Nullable FailedEntry failedEntry() {
    return state.failedEntry();
  }

  /** Whether the step budget has cut the log. */
  public boolean isCut() {
    return state.isCut();
  }

  /** Whether a sweep entry would remove something at the state's time. */
  public boolean wantsSweep() {
    return state.sweeper().wantsSweep();
  }

  /** Must be called after other code has written to the store. */
  public void reload() {
    state.load(state.store());
  }

  /** A replayed entry has no clients, so it has no replies. */
  private static final class NoClients implements Replies {
    @Override
    public ReplySink begin(Client client, RespVersion version) {
      throw unexpected();
    }

    @Override
    public @Nullable String error() {
      return null;
    }

    @Override
    public void end() {
      throw unexpected();
    }

    @Override
    public void end(DeferredReply reply) {
      throw unexpected();
    }

    @Override
    public void cancel() {
      throw unexpected();
    }

    @Override
    public void none(Client client) {
      throw unexpected();
    }

    @Override
    public void ready(Client client, byte[] bytes, int offset, int length) {
      throw unexpected();
    }

    @Override
    public void unsent(CommandBatch batch, int operation) {
      throw unexpected();
    }

    @Override
    public DeferredReply defer(Client client, RespVersion version) {
      throw unexpected();
    }

    @Override
    public ReplyCapture newCapture() {
      throw unexpected();
    }

    @Override
    public void flush() {}

    private static IllegalStateException unexpected() {
      return new IllegalStateException("a replay has no clients");
    }
  }
}
