package heartwood.server.net;

import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.keyspace.limit.MemoryBounds;
import heartwood.server.replication.Client;
import heartwood.server.replication.DeferredReply;
import heartwood.server.replication.NoResult;
import heartwood.server.replication.Replies;
import heartwood.server.replication.ReplyCapture;
import heartwood.server.report.CommandMeter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Carries replies from the apply thread to the event loops. A batch has one outbox per loop, so
 * that it wakes each loop only once, however many clients it answers. A deferred reply has an
 * outbox of its own, and so have the client's later replies. These leave when all earlier ones have
 * left. Confined to the apply thread. A flushed outbox belongs to its loop until it is empty, and
 * is then used again. {@link ReplyMemory} limits how much may be in all of them.
 */
public final class Outboxes implements Replies {
  /** An outbox above this size is sent before the batch ends. */
  private static final int MAX_BYTES = 1 << 20;

  private static final int INITIAL_BYTES = 16 * 1024;
  private static final int INITIAL_RUNS = 64;

  private final SpareOutboxes spare = new SpareOutboxes();
  private final ReplyMemory replyMemory;
  private final List<Outbox> open = new ArrayList<>();
  private @Nullable Outbox current;
  private @Nullable NettyClient client;
  private int start;

  /**
   * @param apply the apply thread
   */
  public Outboxes(Executor apply) {
    this(new ReplyMemory(apply));
  }

  Outboxes(ReplyMemory replyMemory) {
    this.replyMemory = replyMemory;
  }

  ReplyMemory replyMemory() {
    return replyMemory;
  }

  @Override
  public boolean hasRoom(Client to) {
    return replyMemory.isFor(((NettyClient) to).heldBytes());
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
    NettyClient receiver = (NettyClient) to;
    Outbox outbox = outbox(receiver);
    current = outbox;
    client = receiver;
    start = outbox.bytes.writerIndex();
    outbox.sink.version(version);
    outbox.sink.limit(limitAfter(start, receiver));
    outbox.sink.takeOverflow();
    return outbox.sink;
  }

  /** A reply has its full limit, however many earlier replies are in its outbox. */
  private static int limitAfter(int earlierBytes, NettyClient receiver) {
    return (int)
        Math.min(Integer.MAX_VALUE - 64, earlierBytes + receiver.maxReplyBytes() + MAX_BYTES);
  }

  @Override
  public @Nullable String error() {
    Outbox outbox = requireBegun();
    outbox.replaceOverflow(start);
    ByteBuf bytes = outbox.bytes;
    return CommandMeter.errorWord(bytes.array(), start, bytes.writerIndex());
  }

  @Override
  public int length() {
    return requireBegun().length() - start;
  }

  @Override
  public void end() {
    Outbox outbox = requireBegun();
    outbox.replaceOverflow(start);
    NettyClient receiver = client;
    if (receiver != null) {
      add(outbox, receiver, start);
    }
    current = null;
    client = null;
    if (outbox.bytes.writerIndex() > MAX_BYTES && open.remove(outbox)) {
      outbox.send();
    }
  }

  @Override
  public void cancel() {
    requireBegun().bytes.writerIndex(start);
    current = null;
    client = null;
  }

  @Override
  public void none(Client to) {
    dropUnended();
    NettyClient receiver = (NettyClient) to;
    Outbox outbox = outbox(receiver);
    outbox.add(receiver, outbox.bytes.writerIndex());
  }

  @Override
  public void ready(Client to, byte[] bytes, int offset, int length) {
    dropUnended();
    NettyClient receiver = (NettyClient) to;
    Outbox outbox = outbox(receiver);
    int before = outbox.bytes.writerIndex();
    outbox.bytes.writeBytes(bytes, offset, length);
    add(outbox, receiver, before);
  }

  @Override
  public void noResult(Client to, NoResult why) {
    dropUnended();
    NettyClient receiver = (NettyClient) to;
    Outbox outbox = outbox(receiver);
    outbox.add(receiver, outbox.bytes.writerIndex(), why);
  }

  /** The bytes written since {@code from} answer the client's next operation. */
  private void add(Outbox outbox, NettyClient receiver, int from) {
    int end = outbox.bytes.writerIndex();
    onMade(receiver, end - from);
    outbox.add(receiver, end);
  }

  private void onMade(NettyClient receiver, int length) {
    receiver.onMade(length);
    replyMemory.onMade(length);
  }

  @Override
  public DeferredReply defer(Client to, RespVersion version) {
    NettyClient receiver = (NettyClient) to;
    Outbox outbox = small(receiver.context());
    outbox.sink.version(version);
    outbox.sink.limit(limitAfter(0, receiver));
    outbox.isUnfinished = true;
    outbox.add(receiver, 0);
    if (receiver.deferred == null) {
      receiver.deferred = new ArrayDeque<>();
    }
    receiver.deferred.addLast(outbox);
    return outbox;
  }

  @Override
  public void end(DeferredReply reply) {
    flush(); // Earlier replies must leave first.
    Outbox ended = (Outbox) reply;
    ended.isUnfinished = false;
    ended.replaceOverflow(0);
    ended.ends[0] = ended.bytes.writerIndex();
    NettyClient receiver = ended.clients[0];
    onMade(receiver, ended.ends[0]);
    replyMemory.tellMade();
    Deque<Outbox> deferred = Objects.requireNonNull(receiver.deferred);
    while (!deferred.isEmpty() && !deferred.getFirst().isUnfinished) {
      deferred.removeFirst().send();
    }
    if (deferred.isEmpty()) {
      receiver.deferred = null;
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

  private Outbox outbox(NettyClient receiver) {
    Deque<Outbox> deferred = receiver.deferred;
    if (deferred == null) {
      return outbox(receiver.context());
    }
    if (deferred.getLast().isUnfinished) {
      deferred.addLast(small(receiver.context()));
    }
    return deferred.getLast();
  }

  private Outbox outbox(LoopContext context) {
    for (int i = 0; i < open.size(); i++) {
      if (open.get(i).context == context) {
        return open.get(i);
      }
    }
    Outbox outbox = empty(context);
    open.add(outbox);
    return outbox;
  }

  private Outbox empty(LoopContext context) {
    Outbox outbox = spare.poll();
    if (outbox == null) {
      outbox = new Outbox(spare, INITIAL_BYTES, INITIAL_RUNS);
    }
    outbox.context = context;
    return outbox;
  }

  /** An outbox for one client. There may be thousands, so each begins very small. */
  private static Outbox small(LoopContext context) {
    Outbox outbox = new Outbox(null, 0, 1);
    outbox.context = context;
    return outbox;
  }

  /** Replies to clients of one loop. For each client it notes where its bytes end. */
  static final class Outbox implements Runnable, DeferredReply {
    /** The pool that this outbox returns to when it is empty, or null if it is not reused. */
    private final @Nullable SpareOutboxes spares;

    private final ByteBuf bytes;
    private final BoundedReplySink sink;
    private @Nullable LoopContext context;
    private NettyClient[] clients;
    private int[] ends;
    private int[] operations;

    /** Why the operations of a run have no result, and so no bytes; null if they have one. */
    private @Nullable NoResult[] noResults;

    private int runs;

    /** Whether another thread is still writing this outbox's only reply. */
    private boolean isUnfinished;

    Outbox(@Nullable SpareOutboxes spares, int initialBytes, int initialRuns) {
      this.spares = spares;
      bytes = Unpooled.buffer(initialBytes);
      sink = new BoundedReplySink(bytes, MemoryBounds.MAX_REPLY_BYTES);
      clients = new NettyClient[initialRuns];
      ends = new int[initialRuns];
      operations = new int[initialRuns];
      noResults = new NoResult[initialRuns];
    }

    int capacity() {
      return bytes.capacity();
    }

    /** Replaces a reply that did not fit by an error. */
    void replaceOverflow(int from) {
      if (sink.takeOverflow()) {
        bytes.writerIndex(from);
        sink.error(BoundedReplySink.TOO_LARGE);
      }
    }

    @Override
    public ReplySink sink() {
      return sink;
    }

    @Override
    public @Nullable String error() {
      replaceOverflow(0);
      return CommandMeter.errorWord(bytes.array(), 0, bytes.writerIndex());
    }

    @Override
    public int length() {
      return bytes.writerIndex();
    }

    @Override
    public void clear() {
      bytes.clear();
      sink.takeOverflow();
    }

    void add(NettyClient client, int end) {
      add(client, end, null);
    }

    void add(NettyClient client, int end, @Nullable NoResult why) {
      if (runs > 0 && clients[runs - 1] == client && noResults[runs - 1] == why) {
        ends[runs - 1] = end;
        operations[runs - 1]++;
        return;
      }
      if (runs == clients.length) {
        clients = Arrays.copyOf(clients, runs * 2);
        ends = Arrays.copyOf(ends, runs * 2);
        operations = Arrays.copyOf(operations, runs * 2);
        noResults = Arrays.copyOf(noResults, runs * 2);
      }
      noResults[runs] = why;
      clients[runs] = client;
      ends[runs] = end;
      operations[runs] = 1;
      runs++;
    }

    void send() {
      LoopContext receiver = context;
      if (receiver != null
          && !receiver.loop().isShuttingDown()) { // A stopped loop cannot send replies.
        receiver.loop().execute(this);
      }
    }

    /** On the event loop. */
    @Override
    public void run() {
      LoopContext receiver = context;
      int from = 0;
      for (int i = 0; i < runs; i++) {
        NoResult why = noResults[i];
        if (why == null) {
          clients[i].deliver(bytes.array(), from, ends[i] - from, operations[i]);
        } else {
          clients[i].deliver(why, operations[i]);
        }
        from = ends[i];
      }
      if (receiver != null) {
        receiver.flushAll();
      }
      Arrays.fill(clients, 0, runs, null);
      runs = 0;
      context = null;
      bytes.clear();
      if (spares != null) {
        spares.offer(this);
      }
    }
  }
}
