package heartwood.server.tracking;

import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells a client that its cached copies of some keys are stale. Immutable.
 *
 * @param keys the stale keys, or null for all keys
 */
public record Invalidation(@Nullable List<ByteBuffer> keys) {
  /** Invalidates all keys. */
  public static final Invalidation ALL = new Invalidation(null);

  /** The channel on which a RESP2 client receives invalidations redirected from another client. */
  private static final String CHANNEL = "__redis__:invalidate";

  /** How much memory it uses, roughly. */
  public int bytes() {
    int bytes = 64;
    if (keys != null) {
      for (ByteBuffer key : keys) {
        bytes += 64 + key.remaining();
      }
    }
    return bytes;
  }

  /** Writes the invalidation as a RESP3 push. */
  public void writeTo(ReplySink sink) {
    sink.push(2);
    sink.bulk("invalidate");
    writeKeys(sink);
  }

  /** Writes it as a published message, for a subscriber in RESP2. */
  public void writeMessageTo(ReplySink sink) {
    sink.push(3);
    sink.bulk("message");
    sink.bulk(CHANNEL);
    writeKeys(sink);
  }

  private void writeKeys(ReplySink sink) {
    if (keys == null) {
      sink.nullBulk();
    } else {
      sink.array(keys.size());
      keys.forEach(key -> sink.bulk(key.duplicate())); // Other event loops read the buffers too.
    }
  }
}
