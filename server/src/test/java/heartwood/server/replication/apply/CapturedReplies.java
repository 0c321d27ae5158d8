package heartwood.server.replication.apply;

import heartwood.resp.RespVersion;
import heartwood.resp.netty.ByteBufReplySink;
import heartwood.server.net.connection.ReplyLines;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;

/** The replies that a follower computes for its leader's entries, and would discard. Confined. */
public final class CapturedReplies {
  private final ByteBuf replies = Unpooled.buffer();

  public CapturedReplies(ReplicatedKeyspace state) {
    state
        .commandApplier()
        .captureReplies(
            new ByteBufReplySink(replies, RespVersion.RESP2),
            new ByteBufReplySink(replies, RespVersion.RESP3));
  }

  /** The replies since the last call, one line each. */
  public List<String> take() {
    byte[] bytes = ByteBufUtil.getBytes(replies);
    replies.clear();
    return new ReplyLines().read(bytes);
  }
}
