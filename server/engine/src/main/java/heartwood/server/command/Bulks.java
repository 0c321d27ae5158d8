package heartwood.server.command;

import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Replies with a string, or with null if there is none. Stateless. */
public final class Bulks {
  private Bulks() {}

  public static void orNull(ReplySink reply, byte @Nullable [] value) {
    if (value == null) {
      reply.nullBulk();
    } else {
      reply.bulk(value);
    }
  }

  public static void orNull(ReplySink reply, @Nullable ByteBuffer value) {
    if (value == null) {
      reply.nullBulk();
    } else {
      reply.bulk(value);
    }
  }
}
