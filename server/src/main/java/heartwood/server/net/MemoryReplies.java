package heartwood.server.net;

import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.resp.netty.ByteBufReplySink;
import heartwood.server.replication.Client;
import heartwood.server.replication.DeferredReply;
import heartwood.server.replication.Replies;
import heartwood.server.replication.ReplyCapture;
import heartwood.server.report.CommandMeter;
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
import org.jspecify.annotations.Nullable;

/**
 * Replies for clients without sockets, as in the simulation. It keeps their order as {@link
 * Outboxes} does. Confined to the apply thread.
 */
public abstract class MemoryReplies implements Replies {
  private final List<Runnable> gathered = new ArrayList<>();
  private final Map<Client, Deque<Deferred>> deferred = new HashMap<>();
  private final ByteBuf bytes = Unpooled.buffer();
  private final ByteBufReplySink sink = new ByteBufReplySink(bytes, RespVersion.RESP2);
  private @Nullable Client begun;

  /** Passes a reply to its client. It is empty if the operation gets none. */
  protected abstract void deliver(Client client, byte[] reply);

  /** Converts a reply to text, with spaces for line breaks: {@code $1 x} for a bulk string. */
  public static String text(byte[] bytes, int offset, int length) {
    return new String(bytes, offset, length, StandardCharsets.UTF_8).replace("\r\n", " ").strip();
  }

  @Override
  public ReplySink begin(Client client, RespVersion version) {
    if (begun != null) {
      throw new AssertionError("the reply to " + begun + " was neither ended nor cancelled");
    }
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
    Objects.requireNonNull(begun);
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

  private void answer(Client client, byte[] reply) {
    inTurn(client, () -> deliver(client, reply));
  }

  /** Runs a delivery after the earlier replies to the client. */
  protected final void inTurn(Client client, Runnable answer) {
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
      deliver(first.client, ByteBufUtil.getBytes(first.bytes));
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
