package heartwood.server.net;

import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.dispatch.ReplyScratch;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.keyspace.limit.MemoryBounds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/** A buffer on the heap for one reply at a time. Confined to its event loop. */
public final class ReplyBuffer implements ReplyScratch {
  private static final int KEPT_BYTES = 1 << 20;

  private final ClientSink sink = new ClientSink();

  /** Asks the client for its protocol again with each value, because HELLO changes it. */
  private static final class ClientSink extends BoundedReplySink {
    private @Nullable DispatchedClient client;

    ClientSink() {
      super(newBuffer(), MemoryBounds.MAX_REPLY_BYTES);
    }

    @Override
    public RespVersion version() {
      return client == null ? super.version() : client.version();
    }
  }

  @Override
  public ReplySink begin(DispatchedClient client) {
    if (sink.buffer().capacity() > KEPT_BYTES) {
      sink.buffer(newBuffer());
    }
    sink.buffer().clear();
    sink.takeOverflow();
    sink.client = client;
    return sink;
  }

  @Override
  public byte[] bytes() {
    replaceOverflow();
    return sink.buffer().array();
  }

  @Override
  public int length() {
    replaceOverflow();
    return sink.buffer().writerIndex();
  }

  /** The reply to a short command such as COMMAND DOCS can be very long. */
  private void replaceOverflow() {
    if (sink.takeOverflow()) {
      sink.buffer().clear();
      sink.error(BoundedReplySink.TOO_LARGE);
    }
  }

  private static ByteBuf newBuffer() {
    return Unpooled.buffer(1024);
  }
}
