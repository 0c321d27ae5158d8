package heartwood.tests.simulation;

import heartwood.raft.core.SplitMix64;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.resp.netty.ByteBufReplySink;
import heartwood.server.net.BoundedCapture;
import heartwood.server.replication.Client;
import heartwood.server.replication.DeferredReply;
import heartwood.server.replication.NoResult;
import heartwood.server.replication.Replies;
import heartwood.server.replication.ReplyCapture;
import heartwood.server.report.CommandMeter;
import heartwood.simulation.SimulationFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Sends the replies of the apply thread to the connections, in order. In some processes clients
 * read slowly, so that commands sometimes have to wait. Confined to the simulation.
 */
final class SimReplies implements Replies {
  private final List<Runnable> gathered = new ArrayList<>();
  private final Map<Client, Deque<Deferred>> deferred = new HashMap<>();
  private final ByteBuf bytes = Unpooled.buffer();
  private final ByteBufReplySink sink = new ByteBufReplySink(bytes, RespVersion.RESP2);
  private @Nullable Client begun;

  private final Executor apply;
  private final SplitMix64 random;
  private final boolean hasSlowClients;
  private Runnable onRoom = () -> {};
  private boolean isFull;
  private boolean isAwaited;

  SimReplies(Executor apply, long seed) {
    this.apply = apply;
    this.random = new SplitMix64(seed);
    this.hasSlowClients = (random.nextLong() & 3) == 0;
  }

  @Override
  public boolean hasRoom(Client client) {
    if (hasSlowClients && !isFull && (random.nextLong() & 7) == 0) {
      isFull = true;
      maybeMakeRoom();
    }
    return !isFull;
  }

  @Override
  public void awaitRoom() {
    isAwaited = true;
    maybeMakeRoom();
  }

  private void maybeMakeRoom() {
    if (isFull && isAwaited) {
      isAwaited = false;
      apply.execute(
          () -> {
            isFull = false;
            onRoom.run();
          });
    }
  }

  @Override
  public void onRoom(Runnable listener) {
    onRoom = listener;
  }

  /** Converts a reply to text, with spaces for line breaks: {@code $1 x} for a bulk string. */
  static String text(byte[] bytes, int offset, int length) {
    return new String(bytes, offset, length, StandardCharsets.UTF_8).replace("\r\n", " ").strip();
  }

  @Override
  public ReplySink begin(Client client, RespVersion version) {
    SimulationFailure.require(
        begun == null, () -> "the reply to " + begun + " was ended or cancelled");
    begun = client;
    sink.version(version);
    return sink;
  }

  @Override
  public @Nullable String error() {
    return CommandMeter.errorWord(bytes.array(), 0, bytes.writerIndex());
  }

  @Override
  public void end() {
    answer(Objects.requireNonNull(begun), ByteBufUtil.getBytes(bytes));
    cancel();
  }

  @Override
  public void cancel() {
    begun = null;
    bytes.clear();
  }

  @Override
  public void none(Client client) {
    answer(client, new byte[0]);
  }

  @Override
  public void ready(Client client, byte[] reply, int offset, int length) {
    answer(client, Arrays.copyOfRange(reply, offset, offset + length));
  }

  @Override
  public void noResult(Client client, NoResult why) {
    inTurn(client, () -> ((SimReceiver) client).answer(why));
  }

  private void answer(Client client, byte[] reply) {
    inTurn(client, () -> ((SimReceiver) client).answer(reply));
  }

  private void inTurn(Client client, Runnable answer) {
    Deque<Deferred> behind = deferred.get(client);
    if (behind == null) {
      gathered.add(answer);
    } else {
      behind.getLast().later.add(answer);
    }
  }

  @Override
  public ReplyCapture newCapture() {
    return new BoundedCapture();
  }

  @Override
  public void flush() {
    gathered.forEach(Runnable::run);
    gathered.clear();
  }

  @Override
  public DeferredReply defer(Client client, RespVersion version) {
    Deferred reply = new Deferred(client, version);
    deferred.computeIfAbsent(client, key -> new ArrayDeque<>()).addLast(reply);
    return reply;
  }

  @Override
  public void end(DeferredReply reply) {
    flush();
    Deferred ended = (Deferred) reply;
    ended.isEnded = true;
    Deque<Deferred> behind = Objects.requireNonNull(deferred.get(ended.client));
    while (!behind.isEmpty() && behind.getFirst().isEnded) {
      Deferred first = behind.removeFirst();
      ((SimReceiver) first.client).answer(ByteBufUtil.getBytes(first.bytes));
      first.later.forEach(Runnable::run);
    }
    if (behind.isEmpty()) {
      deferred.remove(ended.client);
    }
  }

  /** A reply that another thread makes, and the later replies to the same client. */
  private static final class Deferred implements DeferredReply {
    private final Client client;
    private final ByteBuf bytes = Unpooled.buffer();
    private final ByteBufReplySink sink;
    private final List<Runnable> later = new ArrayList<>();
    private boolean isEnded;

    Deferred(Client client, RespVersion version) {
      this.client = client;
      this.sink = new ByteBufReplySink(bytes, version);
    }

    @Override
    public ReplySink sink() {
      return sink;
    }

    @Override
    public @Nullable String error() {
      return CommandMeter.errorWord(bytes.array(), 0, bytes.writerIndex());
    }

    @Override
    public void clear() {
      bytes.clear();
    }
  }
}
