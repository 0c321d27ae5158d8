package heartwood.server.net.reply;

import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.dispatch.ReplyScratch;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A buffer on the heap for one reply at a time. Confined to its event loop. */
public final class ReplyBuffer implements ReplyScratch {
  private static final int KEPT_BYTES = 1 << 20;

  private final ByteBuf bytes = Unpooled.buffer(1024);
  private final ClientSink sink;

  /** A finished reply that was too large for {@link #bytes}, until the loop's current task ends. */
  private byte @Nullable [] large;

  public ReplyBuffer(ReplyMemory memory) {
    sink = new ClientSink(bytes, memory);
  }

  /** Asks the client for its protocol again with each value, because HELLO changes it. */
  private static final class ClientSink extends BoundedReplySink {
    private @Nullable DispatchedClient client;

    ClientSink(ByteBuf bytes, ReplyMemory memory) {
      super(bytes, memory);
    }

    @Override
    public RespVersion version() {
      return client == null ? super.version() : client.version();
    }
  }

  @Override
  public ReplySink begin(DispatchedClient client) {
    large = null;
    if (bytes.clear().capacity() > KEPT_BYTES) {
      bytes.capacity(KEPT_BYTES);
    }
    sink.begin(MemoryBounds.MAX_REPLY_BYTES);
    sink.client = client;
    return sink;
  }

  @Override
  public byte[] bytes() {
    finish();
    return large == null ? bytes.array() : large;
  }

  @Override
  public int length() {
    finish();
    return large == null ? bytes.writerIndex() : large.length;
  }

  /** The reply to a short command such as COMMAND DOCS can be very long. */
  private void finish() {
    sink.finish();
    DispatchedClient client = Objects.requireNonNull(sink.client);
    if (!sink.isLarge()) {
      sink.takeLarge();
    } else if (client.tryHoldReply(sink.length())) {
      large = sink.takeCopy();
      client.loop().execute(() -> large = null);
    } else {
      sink.replaceBy(ErrorReplies.NO_REPLY_MEMORY);
    }
  }
}
