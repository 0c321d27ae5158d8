package heartwood.engine.command;

import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parts that many replies have. Stateless. */
public final class ReplyParts {
  private ReplyParts() {}

  public static void bulkOrNull(ReplySink reply, byte @Nullable [] value) {
    if (value == null) {
      reply.nullBulk();
    } else {
      reply.bulk(value);
    }
  }

  public static void bulkOrNull(ReplySink reply, @Nullable ByteBuffer value) {
    if (value == null) {
      reply.nullBulk();
    } else {
      reply.bulk(value);
    }
  }

  public static void textOrNull(ReplySink reply, @Nullable String text) {
    if (text == null) {
      reply.nullBulk();
    } else {
      reply.bulk(text);
    }
  }

  /** An entry of a map. */
  public static void field(ReplySink reply, String name, long value) {
    reply.bulk(name);
    reply.integer(value);
  }

  public static void field(ReplySink reply, String name, String value) {
    reply.bulk(name);
    reply.bulk(value);
  }

  public static void field(ReplySink reply, String name, byte[] value) {
    reply.bulk(name);
    reply.bulk(value);
  }

  public static void field(ReplySink reply, String name, List<byte[]> values) {
    reply.bulk(name);
    reply.array(values.size());
    values.forEach(reply::bulk);
  }

  public static void fieldOrNull(ReplySink reply, String name, byte @Nullable [] value) {
    reply.bulk(name);
    bulkOrNull(reply, value);
  }
}
