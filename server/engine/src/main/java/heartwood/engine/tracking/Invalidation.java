package heartwood.engine.tracking;

import heartwood.engine.push.Push;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells a client that its cached copies of some keys are stale. Immutable.
 *
 * @param keys the stale keys, or null for all keys
 */
public record Invalidation(@Nullable List<ByteBuffer> keys) implements Push {
  /** Invalidates all keys. */
  public static final Invalidation ALL = new Invalidation(null);

  /** The channel on which a RESP2 client receives invalidations redirected from another client. */
  private static final String CHANNEL = "__redis__:invalidate";

  @Override
  public int bytes() {
    int bytes = 64;
    if (keys != null) {
      for (ByteBuffer key : keys) {
        bytes += 64 + key.remaining();
      }
    }
    return bytes;
  }

  /** RESP2 has no such push, so a subscriber gets it as a published message there. */
  @Override
  public void writeTo(ReplySink sink) {
    if (sink.version() == RespVersion.RESP3) {
      sink.push(2);
      sink.bulk("invalidate");
    } else {
      sink.push(3);
      sink.bulk("message");
      sink.bulk(CHANNEL);
    }
    if (keys == null) {
      sink.nullBulk();
    } else {
      sink.array(keys.size());
      keys.forEach(key -> sink.bulk(key.duplicate())); // Other event loops read the buffers too.
    }
  }
}
