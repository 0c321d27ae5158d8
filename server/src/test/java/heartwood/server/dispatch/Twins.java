package heartwood.server.dispatch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.resp.RespVersion;
import heartwood.resp.netty.ByteBufReplySink;
import heartwood.server.disk.recovery.ReplayCommands;
import heartwood.server.replication.apply.Replay;
import heartwood.storage.memory.MemoryTables;
import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.commands.RandomCommands;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.assertj.core.util.introspection.FieldSupport;

/**
 * Lets a leader log commands, and then applies its log to two state machines. One of them never
 * checkpoints, so it keeps the versions that the other drops. Confined to one thread.
 */
public final class Twins {
  /** Holds a whole log. */
  private static final long OVERLAY_BYTES = 1L << 30;

  private record Result(String replies, long steps, long digest) {}

  public final DispatchRig leader;

  /** The commands that were sent, by the index of their first entry. */
  private final NavigableMap<Long, String> sent = new TreeMap<>();

  public Twins() {
    this(new DispatchRig().lead());
  }

  /** Twins of the log that a rig has when they are compared. */
  public Twins(DispatchRig leader) {
    this.leader = leader;
  }

  /** Pipelines commands on a new connection, and returns the replies. */
  public List<String> send(List<List<String>> commands) {
    sent.put(leader.log.lastIndex() + 1, commands.toString());
    ScriptedClient client = leader.proxiedClient();
    commands.forEach(words -> client.sendBytes(RandomCommands.bytes(words.toArray(String[]::new))));
    leader.settle();
    leader.state.store().maybeCheckpoint(); // A full overlay would block the leader.
    return client.heard;
  }

  /**
   * Compares the replies, steps and digests of each entry.
   *
   * @param upkeep what the second twin does before an entry
   */
  public void requireEqual(Consumer<Twin> upkeep) {
    try (Twin steady = new Twin();
        Twin restless = new Twin()) {
      List<Result> expected = new ArrayList<>();
      while (expected.size() < leader.log.lastIndex()) {
        expected.add(steady.applyNext());
        upkeep.accept(restless);
        for (long index = restless.nextIndex(); index <= expected.size(); index++) {
          assertThat(restless.applyNext())
              .as("the twins differ at entry %d, sent as %s", index, sent.floorEntry(index))
              .isEqualTo(expected.get((int) index - 1))
              .matches(result -> !result.replies.contains("internal error"), "no internal error");
        }
      }
      assertThat(steady.store.checkpointCount()).isZero();
      assertThat(steady.store.digest()).isEqualTo(leader.state.digest());
    }
  }

  /** A state machine and its store. */
  public final class Twin implements AutoCloseable {
    private final ByteBuf replies = Unpooled.buffer();
    private MemoryTables tables = new MemoryTables();
    public VersionedStore store;
    private Replay replay;

    private Twin() {
      open();
    }

    /** Loses all entries after the last checkpoint, and all caches. */
    public void restart() {
      tables = tables.restart();
      store.close();
      open();
    }

    private void open() {
      store =
          VersionedStore.openStepped(
              tables, KeyspaceLifecycle.rowKinds(), OVERLAY_BYTES, () -> Long.MAX_VALUE);
      // The caches of scripts and libraries belong to the table.
      replay = new Replay(store, ReplayCommands.table(), leader.observer);
      replay.captureReplies(
          new ByteBufReplySink(replies, RespVersion.RESP2),
          new ByteBufReplySink(replies, RespVersion.RESP3));
    }

    public long nextIndex() {
      return store.applied().index() + 1;
    }

    private Result applyNext() {
      long stepsBefore = totalSteps();
      replies.clear();
      replay.apply(
          leader.log.read(nextIndex(), nextIndex(), Integer.MAX_VALUE).get(0), Long.MAX_VALUE);
      return new Result(
          replies.toString(ISO_8859_1).replace("\r\n", " "),
          totalSteps() - stepsBefore,
          store.digest());
    }

    private long totalSteps() {
      return FieldSupport.extraction()
          .fieldValue("state.commandApplier.totalSteps", Long.class, replay);
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
