package heartwood.server.net.reply;

import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.DeferredReply;
import heartwood.server.replication.NoResult;
import heartwood.server.replication.Replies;
import heartwood.server.replication.ReplyCapture;
import heartwood.server.threads.Loop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Carries replies from the apply thread to the event loops. The clients of a loop share outboxes,
 * so that a batch needs few tasks there, however many clients it answers. A deferred reply has an
 * outbox of its own, and so have the client's later replies. These leave when all earlier ones have
 * left. Confined to the apply thread. A flushed outbox belongs to its loop until it is empty, and
 * is then used again. {@link ReplyMemory} limits how much may be in all of them.
 */
public final class Outboxes implements Replies {
  /** A loop's replies above this size are sent before the batch ends. */
  private static final int MAX_BYTES = 1 << 20;

  /**
   * Further replies go into another outbox. Each spare outbox sooner or later grows to about twice
   * this size, and there may be one in flight for each client.
   */
  private static final int FULL_BYTES = 48 << 10;

  private static final int INITIAL_BYTES = 16 * 1024;
  private static final int INITIAL_RUNS = 64;

  private final SpareOutboxes spare = new SpareOutboxes();
  private final ReplyMemory replyMemory;

  /** Invariant: all outboxes of a loop but its last are full, which keeps its replies in order. */
  private final List<Outbox> open = new ArrayList<>();

  private @Nullable Outbox current;
  private @Nullable Recipient client;

  /**
   * @param apply the apply thread
   */
  public Outboxes(Executor apply) {
    this(new ReplyMemory(apply));
  }

  public Outboxes(ReplyMemory replyMemory) {
    this.replyMemory = replyMemory;
  }

  public ReplyMemory replyMemory() {
    return replyMemory;
  }

  @Override
  public boolean hasRoom(Client to) {
    return replyMemory.isFor(((Recipient) to).account().heldBytes());
  }

  @Override
  public boolean hasRoomForSmall(Client to) {
    return replyMemory.isForSmall(((Recipient) to).account().heldBytes());
  }

  /** Any thread. */
  public HeapReservation newHeapReservation() {
    return replyMemory.newHeapReservation();
  }

  @Override
  public long reservedHeapBytes() {
    return replyMemory.reservedHeapBytes();
  }

  @Override
  public void awaitRoom() {
    replyMemory.await();
  }

  @Override
  public boolean isFull() {
    return replyMemory.isFull();
  }

  @Override
  public void onRoom(Runnable listener) {
    replyMemory.onRoom(listener);
  }

  @Override
  public ReplySink begin(Client to, RespVersion version) {
    dropUnended();
    Recipient receiver = (Recipient) to;
    Outbox outbox = outbox(receiver);
    current = outbox;
    client = receiver;
    outbox.sink.version(version);
    outbox.sink.begin(limitOf(receiver));
    return outbox.sink;
  }

  private static long limitOf(Recipient receiver) {
    return receiver.maxReplyBytes() + MAX_BYTES;
  }

  @Override
  public @Nullable String error() {
    return requireBegun().error();
  }

  @Override
  public int length() {
    return requireBegun().length();
  }

  @Override
  public void end() {
    Outbox outbox = requireBegun();
    add(outbox, Objects.requireNonNull(client));
    current = null;
    client = null;
  }

  @Override
  public void cancel() {
    requireBegun().sink.clear();
    current = null;
    client = null;
  }

  @Override
  public void none(Client to) {
    dropUnended();
    Recipient receiver = (Recipient) to;
    Outbox outbox = outbox(receiver);
    outbox.add(receiver, null, null);
  }

  @Override
  public void ready(Client to, byte[] bytes, int offset, int length) {
    dropUnended();
    Recipient receiver = (Recipient) to;
    Outbox outbox = outbox(receiver);
    outbox.sink.begin(limitOf(receiver));
    outbox.sink.encoded(bytes, offset, length);
    add(outbox, receiver);
  }

  @Override
  public void noResult(Client to, NoResult why) {
    dropUnended();
    Recipient receiver = (Recipient) to;
    Outbox outbox = outbox(receiver);
    outbox.add(receiver, null, why);
  }

  @Override
  public void unsent(CommandBatch batch, int operation) {
    Client to = batch.client(operation);
    Outbox outbox = (Outbox) defer(to, batch.version(operation));
    outbox.instead = () -> ((Recipient) to).onUnsent(batch, operation);
    end(outbox);
  }

  /** The outbox's last reply answers the client's next operation. */
  private void add(Outbox outbox, Recipient receiver) {
    outbox.sink.finish();
    int length = outbox.length();
    receiver.account().onMade(length);
    replyMemory.onMade(length);
    if (length > ReplyMemory.SMALL_BYTES) {
      replyMemory.tellMade(); // Before its reservation ends.
    }
    CompositeByteBuf large = outbox.sink.takeLarge();
    outbox.add(receiver, large, null);
    if ((large != null || outbox.isFull()) && open.contains(outbox)) {
      maybeSendEarly(outbox.loop, large != null);
    }
  }

  private void maybeSendEarly(@Nullable Loop loop, boolean hasLargeReply) {
    List<Outbox> ofLoop = open.stream().filter(each -> each.loop == loop).toList();
    if (hasLargeReply
        || ofLoop.stream().mapToInt(each -> each.bytes.writerIndex()).sum() > MAX_BYTES) {
      open.removeAll(ofLoop);
      ofLoop.forEach(Outbox::send);
    }
  }

  @Override
  public DeferredReply defer(Client to, RespVersion version) {
    Recipient receiver = (Recipient) to;
    Outbox outbox = small(receiver.loop());
    outbox.sink.version(version);
    outbox.sink.begin(limitOf(receiver));
    outbox.awaiting = receiver;
    ReplyAccount account = receiver.account();
    if (account.deferred == null) {
      account.deferred = new ArrayDeque<>();
    }
    account.deferred.addLast(outbox);
    return outbox;
  }

  @Override
  public void end(DeferredReply reply) {
    flush(); // Earlier replies must leave first.
    Outbox ended = (Outbox) reply;
    Recipient receiver = Objects.requireNonNull(ended.awaiting);
    ended.awaiting = null;
    add(ended, receiver);
    replyMemory.tellMade();
    ended.reservation.release();
    Deque<Outbox> deferred = Objects.requireNonNull(receiver.account().deferred);
    while (!deferred.isEmpty() && deferred.getFirst().awaiting == null) {
      deferred.removeFirst().send();
    }
    if (deferred.isEmpty()) {
      receiver.account().deferred = null;
    }
  }

  @Override
  public ReplyCapture newCapture() {
    return new BoundedCapture();
  }

  @Override
  public void flush() {
    dropUnended();
    for (int i = 0; i < open.size(); i++) {
      open.get(i).send();
    }
    open.clear();
    replyMemory.tellMade();
  }

  /**
   * Discards a reply that was begun and not ended, because its command failed. Otherwise its bytes
   * would become the beginning of another reply.
   */
  private void dropUnended() {
    if (current != null) {
      cancel();
    }
  }

  private Outbox requireBegun() {
    Outbox outbox = current;
    if (outbox == null) {
      throw new IllegalStateException("no reply was begun");
    }
    return outbox;
  }

  private Outbox outbox(Recipient receiver) {
    Deque<Outbox> deferred = receiver.account().deferred;
    if (deferred == null) {
      return outbox(receiver.loop());
    }
    Outbox last = deferred.getLast();
    if (last.awaiting != null || last.instead != null || last.bytes.writerIndex() > MAX_BYTES) {
      deferred.addLast(small(receiver.loop()));
    }
    return deferred.getLast();
  }

  private Outbox outbox(Loop loop) {
    for (int i = 0; i < open.size(); i++) {
      if (open.get(i).loop == loop && !open.get(i).isFull()) {
        return open.get(i);
      }
    }
    Outbox outbox = empty(loop);
    open.add(outbox);
    return outbox;
  }

  private Outbox empty(Loop loop) {
    Outbox outbox = spare.poll();
    if (outbox == null) {
      outbox = new Outbox(replyMemory, spare, INITIAL_BYTES, INITIAL_RUNS);
    }
    outbox.loop = loop;
    return outbox;
  }

  /** An outbox for one client. There may be thousands, so each begins very small. */
  private Outbox small(Loop loop) {
    Outbox outbox = new Outbox(replyMemory, null, 0, 1);
    outbox.loop = loop;
    return outbox;
  }

  /** Replies to clients of one loop. Neighbouring replies to one client form a run. */
  static final class Outbox implements Runnable, DeferredReply {
    /** The pool that this outbox returns to when it is empty, or null if it is not reused. */
    private final @Nullable SpareOutboxes spares;

    private final HeapReservation reservation;
    private final ByteBuf bytes;
    private final BoundedReplySink sink;
    private @Nullable Loop loop;
    private Recipient[] clients;
    private int[] operations;

    /**
     * Where each operation's reply ends in {@link #bytes}. A local reply may go between any two.
     */
    private int[] ends;

    private int operationCount;

    /** Why the operations of a run have no result, and so no bytes; null if they have one. */
    private @Nullable NoResult[] noResults;

    /** The only reply of a run, if it is not in {@link #bytes}. */
    private @Nullable CompositeByteBuf[] larges;

    private int runs;

    /**
     * The client of a deferred reply that has not ended. The outbox has nothing else until then.
     */
    private @Nullable Recipient awaiting;

    /** If not null, the loop runs this in place of the outbox's only reply, which is empty. */
    private @Nullable Runnable instead;

    Outbox(ReplyMemory memory, @Nullable SpareOutboxes spares, int initialBytes, int initialRuns) {
      this.spares = spares;
      reservation = memory.newHeapReservation();
      bytes = Unpooled.buffer(initialBytes);
      sink = new BoundedReplySink(bytes, memory);
      larges = new CompositeByteBuf[initialRuns];
      clients = new Recipient[initialRuns];
      ends = new int[initialRuns];
      operations = new int[initialRuns];
      noResults = new NoResult[initialRuns];
    }

    int capacity() {
      return bytes.capacity();
    }

    boolean isFull() {
      return bytes.writerIndex() > FULL_BYTES;
    }

    @Override
    public ReplySink sink() {
      return sink;
    }

    @Override
    public @Nullable String error() {
      return sink.errorWord();
    }

    @Override
    public int length() {
      return sink.length();
    }

    @Override
    public void clear() {
      bytes.clear();
      sink.begin(limitOf(Objects.requireNonNull(awaiting)));
    }

    @Override
    public void limitToSmall() {
      sink.begin(ReplyMemory.SMALL_BYTES);
    }

    @Override
    public boolean isDropped() {
      return sink.isDropped();
    }

    @Override
    public boolean tryReserveHeap() {
      return reservation.tryGrowTo(MemoryBounds.MAX_REPLY_BYTES);
    }

    void add(Recipient client, @Nullable CompositeByteBuf large, @Nullable NoResult why) {
      if (operationCount == ends.length) {
        ends = Arrays.copyOf(ends, operationCount * 2);
      }
      ends[operationCount++] = bytes.writerIndex();
      if (runs > 0
          && clients[runs - 1] == client
          && noResults[runs - 1] == why
          && large == null
          && larges[runs - 1] == null) {
        operations[runs - 1]++;
        return;
      }
      if (runs == clients.length) {
        clients = Arrays.copyOf(clients, runs * 2);
        operations = Arrays.copyOf(operations, runs * 2);
        noResults = Arrays.copyOf(noResults, runs * 2);
        larges = Arrays.copyOf(larges, runs * 2);
      }
      larges[runs] = large;
      noResults[runs] = why;
      clients[runs] = client;
      operations[runs] = 1;
      runs++;
    }

    void send() {
      if (loop != null && !loop.isStopping()) { // A stopped loop cannot send replies.
        loop.execute(this);
      } else {
        Arrays.stream(larges).forEach(ReferenceCountUtil::release);
      }
    }

    /** On the event loop. */
    @Override
    public void run() {
      if (instead != null) {
        instead.run();
        return;
      }
      int from = 0;
      for (int i = 0; i < runs; i++) {
        NoResult why = noResults[i];
        CompositeByteBuf large = larges[i];
        if (large != null) {
          larges[i] = null;
          clients[i].deliver(large);
        } else if (why == null) {
          clients[i].deliver(bytes.array(), ends, from, from + operations[i]);
        } else {
          clients[i].deliver(why, operations[i]);
        }
        from += operations[i];
      }
      if (runs > 0 && spares == null && loop != null && !loop.isStopping()) {
        loop.execute(clients[0]::flushLoop); // Deferred replies that end together share one write.
      } else if (runs > 0) {
        clients[0].flushLoop();
      }
      Arrays.fill(clients, 0, runs, null);
      runs = 0;
      operationCount = 0;
      loop = null;
      bytes.clear();
      if (spares != null) {
        spares.offer(this);
      }
    }
  }
}
