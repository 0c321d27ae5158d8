package heartwood.server.dispatch;

import heartwood.raft.node.NodeClock;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.BlockingRequest;
import heartwood.server.dispatch.BlockedClient.Ending;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.ReplicatedKeyspace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The clients in blocking commands that only read, such as XREAD. After each entry that may have
 * added to a key, all clients that wait for the key read it again. These reads are not written to
 * the log. Confined to the raft loop, except where a method says any thread.
 *
 * <p>Each answer is linearizable. The first read proves that this node leads. Later ones see a
 * state that this node has applied since, so it was the latest at some time during the wait.
 */
final class BlockedReaders {
  private static final long FOR_EVER = Long.MAX_VALUE;

  private final RaftNode node;
  private final NodeClock clock;
  private final Executor raftLoop;
  private final Executor apply;
  private final BatchCompletion ends;
  private final WritePath writes;
  private final ReplicatedKeyspace state;

  /** In the order in which they began to wait. */
  private final Map<DispatchedClient, Reader> clients =
      Collections.synchronizedMap(new LinkedHashMap<>());

  private final Map<WaitedKey, Set<Reader>> byKey = new HashMap<>();

  BlockedReaders(
      RaftNode node,
      NodeClock clock,
      Executor raftLoop,
      Executor apply,
      BatchCompletion ends,
      WritePath writes,
      ReplicatedKeyspace state) {
    this.node = node;
    this.clock = clock;
    this.raftLoop = raftLoop;
    this.apply = apply;
    this.ends = ends;
    this.writes = writes;
    this.state = state;
  }

  private static final class Reader {
    final DispatchedClient client;
    final long untilNanos;
    final List<WaitedKey> keys = new ArrayList<>();

    /** The client's command. After the first read it contains the resolved start ids. */
    CommandBatch batch;

    /**
     * Whether the apply thread may be answering the client. Any other action on the client waits
     * until that is done.
     */
    boolean isReading;

    /** Whether a key was written while the client was reading. */
    boolean isWoken;

    /** How the wait must end if the current read finds nothing. */
    @Nullable Ending ending;

    Reader(CommandBatch batch, BlockingRequest asked, long untilNanos) {
      this.batch = batch;
      this.client = (DispatchedClient) batch.client(0);
      this.untilNanos = untilNanos;
      int offset = batch.sideOffset(0);
      int database = EntryFormat.database(batch.sideBytes(), offset);
      Arguments args = new Arguments();
      args.decode(batch.sideBytes(), offset + EntryFormat.COMMAND_HEADER_BYTES);
      for (int i = 0; i < asked.keyCount(); i++) {
        keys.add(WaitedKey.at(asked.firstKey() + i, args, database));
      }
    }
  }

  /** How many clients wait. Any thread. */
  int count() {
    return clients.size();
  }

  /**
   * Lets a client wait if there is nothing to read.
   *
   * @param batch has only the client's command
   */
  void add(CommandBatch batch, BlockingRequest asked, long untilNanos) {
    Reader reader = new Reader(batch, asked, untilNanos);
    clients.put(reader.client, reader);
    for (WaitedKey key : reader.keys) {
      byKey.computeIfAbsent(key, each -> new LinkedHashSet<>()).add(reader);
    }
    reader.isReading = true;
    reader.isWoken = writes.hasOpenEntries(); // The first read may miss the open entries.
    node.readIndex(
        new ReadRequest() {
          @Override
          public void ready() {
            read(reader, true);
          }

          @Override
          public void failed() {
            giveBack(reader);
          }
        });
  }

  /** On the apply thread. */
  private void read(Reader reader, boolean isFirst) {
    CommandBatch rest = state.blocking().readBlocked(reader.batch, isFirst);
    raftLoop.execute(() -> onRead(reader, rest));
  }

  /**
   * @param rest the command with which the client keeps waiting, or null if the client was answered
   */
  private void onRead(Reader reader, @Nullable CommandBatch rest) {
    reader.isReading = false;
    if (rest == null) {
      remove(reader);
      return;
    }
    if (rest != reader.batch) {
      byte[] command = Arrays.copyOf(rest.sideBytes(), rest.sideEnd(0));
      reader.client.loop().execute(() -> reader.client.onWaitResolved(command));
    }
    reader.batch = rest;
    Ending ending = reader.ending;
    if (!node.isLeader() || node.core().currentTerm() != rest.term()) {
      giveBack(reader);
    } else if (reader.client.isGone()) {
      drop(reader);
    } else if (ending != null) {
      end(List.of(reader), ending);
    } else if (reader.isWoken) {
      readAgain(reader);
    }
  }

  /**
   * Wakes the readers of a key. Called before proposing an entry that may add to the key, or after
   * applying it.
   */
  void wake(WaitedKey key) {
    byKey.getOrDefault(key, Set.of()).forEach(this::wake);
  }

  /** Wakes all readers. Called after applying an entry that may have added to any key. */
  void wakeAll() {
    List.copyOf(clients.values()).forEach(this::wake);
  }

  private void wake(Reader reader) {
    if (!reader.isWoken) {
      reader.isWoken = true;
      raftLoop.execute(() -> maybeReadAgain(reader)); // Runs after the entry is proposed.
    }
  }

  private void maybeReadAgain(Reader reader) {
    if (!reader.isReading && reader.isWoken && clients.get(reader.client) == reader) {
      readAgain(reader);
    }
  }

  private void readAgain(Reader reader) {
    reader.isWoken = false;
    reader.isReading = true;
    writes.afterOpenEntries(() -> read(reader, false));
  }

  private void remove(Reader reader) {
    clients.remove(reader.client, reader);
    for (WaitedKey key : reader.keys) {
      Set<Reader> others = byKey.get(key);
      if (others != null && others.remove(reader) && others.isEmpty()) {
        byKey.remove(key);
      }
    }
  }

  /** The client has disconnected. */
  private void drop(Reader reader) {
    remove(reader);
    reader.client.loop().execute(reader.client::discharge);
  }

  private void giveBack(Reader reader) {
    remove(reader);
    apply.execute(() -> ends.giveBack(List.of(reader.batch)));
  }

  // ---- Ending a wait without data ----

  /** To be called once a tick. */
  void tick() {
    if (clients.isEmpty()) {
      return;
    }
    long now = clock.monotonicNanos();
    List<Reader> over = new ArrayList<>();
    for (Reader reader : List.copyOf(clients.values())) {
      boolean isOver = reader.untilNanos != FOR_EVER && now - reader.untilNanos >= 0;
      if (reader.isReading) {
        reader.ending = isOver && reader.ending == null ? Ending.TIMEOUT : reader.ending;
      } else if (reader.client.isGone()) {
        drop(reader);
      } else if (isOver) {
        over.add(reader);
      }
    }
    end(over, Ending.TIMEOUT);
  }

  /**
   * Ends waits. A "nothing to read" reply is correct only if this node was the leader throughout,
   * which a heartbeat round or the lease proves.
   */
  private void end(List<Reader> readers, Ending ending) {
    if (readers.isEmpty()) {
      return;
    }
    readers.forEach(this::remove);
    if (ending == Ending.ERROR) {
      apply.execute(() -> answer(readers, reply -> reply.error(ErrorReplies.UNBLOCKED)));
      return;
    }
    node.readIndex(
        new ReadRequest() {
          @Override
          public void ready() {
            answer(readers, ReplySink::nullArray);
          }

          @Override
          public void failed() {
            readers.forEach(BlockedReaders.this::giveBack);
          }

          @Override
          public int count() {
            return readers.size();
          }
        });
  }

  private void answer(List<Reader> readers, Consumer<ReplySink> reply) {
    List<RaftLoopRequest> asks = new ArrayList<>(readers.size());
    for (Reader each : readers) {
      CommandBatch batch = each.batch;
      asks.add(new RaftLoopRequest(each.client, batch.version(0), batch.isSilent(0)));
    }
    ends.answer(asks, reply);
  }

  /** Like {@link BlockedClients#unblock}, but for a blocking read. */
  void unblock(DispatchedClient client, boolean withError) {
    Reader reader = clients.get(client);
    Ending ending = withError ? Ending.ERROR : Ending.TIMEOUT;
    if (reader == null) {
      return;
    } else if (reader.isReading) {
      reader.ending = reader.ending == null ? ending : reader.ending;
    } else {
      end(List.of(reader), ending);
    }
  }

  /**
   * Returns the clients' commands, to be sent to the next leader. A read that is in progress
   * finishes first.
   */
  void onLeadershipLost() {
    for (Reader reader : List.copyOf(clients.values())) {
      if (!reader.isReading) {
        giveBack(reader);
      }
    }
  }
}
