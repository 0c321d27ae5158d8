package examples;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.Proposal;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.RaftNodeBuilder;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One node of a counter that the raft library replicates. Its state is confined to its loop. */
@NullMarked
public final class Counter {
  private static final List<NodeId> VOTERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final Map<NodeId, Counter> RUNNING = new ConcurrentHashMap<>();

  /** Once it is shut down, it drops messages, as a dead machine does. */
  private final ScheduledExecutorService loop =
      new ScheduledThreadPoolExecutor(1, new DiscardPolicy());

  private final NodeId id;
  private final RaftNode node;
  private long total;
  private long lastSequence;

  public static void main(String[] args) throws Exception {
    try {
      VOTERS.forEach(id -> new Counter(id).start());
      add(1, 5);
      add(2, 10).stop();
      System.out.println("stopped the leader");
      add(3, 20);
    } finally {
      RUNNING.values().forEach(Counter::stop);
    }
  }

  /** The client: repeats a request until a leader answers it, and returns that leader. */
  private static Counter add(long sequence, long amount) throws Exception {
    byte[] payload = ByteBuffer.allocate(16).putLong(sequence).putLong(amount).array();
    Instant deadline = Instant.now().plusSeconds(60);
    while (Instant.now().isBefore(deadline)) {
      for (Counter counter : RUNNING.values()) {
        Request request = new Request(payload, new CompletableFuture<>());
        counter.loop.execute(() -> counter.node.propose(request)); // A follower refuses it.
        OptionalLong total = request.reply().get(60_000, MILLISECONDS);
        if (total.isPresent()) {
          System.out.println("added " + amount + ": the total is " + total.getAsLong());
          return counter;
        }
      }
      Thread.sleep(50);
    }
    throw new TimeoutException("no leader");
  }

  private Counter(NodeId id) {
    this.id = id;
    this.node =
        new RaftNodeBuilder(id, new MemoryLog(new NodeIdentity(1, id, 1)))
            .voters(VOTERS)
            .loop(loop)
            .transport(this::send)
            .onCommand(this::apply)
            .build();
  }

  private void start() {
    loop.execute(node::start);
    loop.scheduleWithFixedDelay(node::tick, 10, 10, MILLISECONDS);
    RUNNING.put(id, this);
  }

  private void stop() {
    RUNNING.remove(id);
    loop.shutdownNow();
  }

  private void send(NodeId to, Message message) {
    Counter peer = RUNNING.get(to);
    if (peer != null) {
      peer.loop.execute(() -> peer.node.receive(id, message));
    }
  }

  /** Runs on every node, with the same commands in the same order. */
  private void apply(byte[] payload, @Nullable Proposal proposal) {
    ByteBuffer command = ByteBuffer.wrap(payload);
    long sequence = command.getLong();
    if (sequence > lastSequence) { // A repeated request may be in the log twice.
      lastSequence = sequence;
      total += command.getLong();
    }
    if (proposal instanceof Request request) {
      request.reply().complete(OptionalLong.of(total));
    }
  }

  /** An empty reply means that the client must try again. */
  private record Request(byte[] payload, CompletableFuture<OptionalLong> reply)
      implements Proposal {
    @Override
    public void committed() {}

    @Override
    public void notExecuted() {
      reply.complete(OptionalLong.empty());
    }

    @Override
    public void unknown() {
      reply.complete(OptionalLong.empty());
    }
  }
}
