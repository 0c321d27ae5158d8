package heartwood.server.net.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.engine.pubsub.Delivery;
import heartwood.engine.push.Push;
import heartwood.resp.RespVersion;
import heartwood.resp.netty.ByteBufReplySink;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/** Turns pushes into bytes. Confined to an event loop. */
final class PushEncoder {
  /** A longer payload is not copied, so that all protocols and patterns share it. */
  private static final int MAX_COPIED_BYTES = 512;

  private static final int KEPT_BYTES = 64 << 10;

  private final ByteBuf buffer = Unpooled.buffer(1024);
  private final ByteBufReplySink sink = new ByteBufReplySink(buffer, RespVersion.RESP2);

  EncodedPush encode(Push push, RespVersion version) {
    buffer.clear();
    sink.version(version);
    if (push instanceof Delivery sent && sent.message().payload().length > MAX_COPIED_BYTES) {
      sent.writeWithoutPayload(sink);
      buffer.writeCharSequence("$" + sent.message().payload().length + "\r\n", US_ASCII);
      return new EncodedPush(takeBytes(), sent.message());
    }
    push.writeTo(sink);
    return new EncodedPush(takeBytes(), null);
  }

  private byte[] takeBytes() {
    byte[] bytes = ByteBufUtil.getBytes(buffer);
    if (buffer.capacity() > KEPT_BYTES) {
      buffer.clear().capacity(KEPT_BYTES);
    }
    return bytes;
  }
}
