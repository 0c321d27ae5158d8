package heartwood.engine.command.once;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import java.nio.ByteBuffer;

/**
 * The format of a stored reply: the calls that its command made on the {@link ReplySink}. Big
 * endian. Stateless.
 *
 * <pre>
 *   reply = protocol(1) call…             the protocol is 2 or 3
 *   call  = kind(1), and then by kind:
 *           o n N t f      nothing        OK, null bulk, null array, true, false
 *           : * % ~ &gt;      number(8)      integer, array, map, set, push
 *           + - $ ( =      length(4) bytes   simple string, error, bulk, big number, verbatim
 *           ,              double(8) length(4) digits
 * </pre>
 *
 * A verbatim string begins with the three letters of its format.
 */
final class StoredReply {
  private static final int FORMAT_LETTERS = 3;

  private StoredReply() {}

  static byte protocolOf(RespVersion version) {
    return (byte) (version == RespVersion.RESP3 ? 3 : 2);
  }

  /** Whether the reply was made for this protocol. Some replies differ in their structure. */
  static boolean isIn(byte[] stored, RespVersion version) {
    return stored[0] == protocolOf(version);
  }

  /** Repeats the calls. */
  static void replay(byte[] stored, ReplySink reply) {
    ByteBuffer calls = ByteBuffer.wrap(stored).position(1);
    while (calls.hasRemaining()) {
      byte kind = calls.get();
      switch (kind) {
        case 'o' -> reply.ok();
        case 'n' -> reply.nullBulk();
        case 'N' -> reply.nullArray();
        case 't', 'f' -> reply.bool(kind == 't');
        case ':' -> reply.integer(calls.getLong());
        case '*' -> reply.array((int) calls.getLong());
        case '%' -> reply.map((int) calls.getLong());
        case '~' -> reply.set((int) calls.getLong());
        case '>' -> reply.push((int) calls.getLong());
        case '+' -> reply.simpleString(text(calls));
        case '-' -> reply.error(text(calls));
        case '$' -> reply.bulk(bytes(calls));
        case '(' -> reply.bigNumber(text(calls));
        case ',' -> reply.doubleValue(calls.getDouble(), text(calls));
        case '=' -> {
          String text = text(calls);
          reply.verbatim(text.substring(0, FORMAT_LETTERS), text.substring(FORMAT_LETTERS));
        }
        default -> throw new IllegalStateException("stored reply: unknown kind " + kind);
      }
    }
  }

  private static String text(ByteBuffer calls) {
    return new String(bytes(calls), UTF_8);
  }

  private static byte[] bytes(ByteBuffer calls) {
    byte[] bytes = new byte[calls.getInt()];
    calls.get(bytes);
    return bytes;
  }
}
