package heartwood.server.command.transaction;

import heartwood.server.command.Arguments;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The arguments of a transaction in the log. Big endian. Stateless.
 *
 * <pre>
 *   argument 0       "exec"
 *   argument 1       the watched keys: database(2) mark(8) length(4) key …
 *   each further one a queued command on the keyspace: id(2) database(2) arguments
 * </pre>
 */
public final class TransactionRequest {
  static final int WATCHED = 1;
  static final int FIRST_COMMAND = 2;
  static final int COMMAND_HEAD_BYTES = 4;

  private TransactionRequest() {}

  /** Makes the request from the commands on the keyspace. The others run on the client's node. */
  public static Arguments of(Collection<WatchedKey> watched, List<QueuedCommand> commands) {
    List<byte[]> arguments = new ArrayList<>();
    arguments.add("exec".getBytes(StandardCharsets.US_ASCII));
    arguments.add(encode(watched));
    for (QueuedCommand command : commands) {
      if (command.isSent()) {
        arguments.add(encode(command));
      }
    }
    return Arguments.of(arguments.toArray(new byte[0][]));
  }

  private static byte[] encode(Collection<WatchedKey> watched) {
    int bytes = 0;
    for (WatchedKey each : watched) {
      bytes += WatchedKey.HEAD_BYTES + each.key().length;
    }
    ByteBuffer target = ByteBuffer.allocate(bytes);
    for (WatchedKey each : watched) {
      target.putShort((short) each.database()).putLong(each.mark());
      target.putInt(each.key().length).put(each.key());
    }
    return target.array();
  }

  private static byte[] encode(QueuedCommand command) {
    ByteBuffer target = ByteBuffer.allocate(COMMAND_HEAD_BYTES + command.bytes());
    target.putShort((short) command.spec().id()).putShort((short) command.database());
    Arguments.encode(command.arguments(), target.array(), COMMAND_HEAD_BYTES);
    return target.array();
  }

  static List<WatchedKey> watched(Arguments request) {
    ByteBuffer source = request.slice(WATCHED);
    List<WatchedKey> watched = new ArrayList<>();
    while (source.hasRemaining()) {
      int database = Short.toUnsignedInt(source.getShort());
      long mark = source.getLong();
      byte[] key = new byte[source.getInt()];
      source.get(key);
      watched.add(new WatchedKey(database, key, mark));
    }
    return watched;
  }
}
