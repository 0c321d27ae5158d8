package heartwood.engine.command.transaction;

import heartwood.engine.command.Arguments;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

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

  private static final byte[] NAME = "exec".getBytes(StandardCharsets.US_ASCII);

  private TransactionRequest() {}

  /**
   * Makes the request from the commands on the keyspace. The others run on the client's node.
   *
   * @param watched the encoded keys
   */
  public static Arguments of(ByteBuffer watched, CommandQueue commands) {
    int[] lengths = new int[FIRST_COMMAND + commands.size()];
    lengths[0] = NAME.length;
    lengths[WATCHED] = watched.remaining();
    int count = FIRST_COMMAND;
    for (QueuedCommand command : commands) {
      if (command.isSent()) {
        lengths[count++] = COMMAND_HEAD_BYTES + command.bytes();
      }
    }
    Arguments request = Arguments.allocate(lengths, count);
    ByteBuffer target = ByteBuffer.wrap(request.array()).position(request.offset(0));
    target.put(NAME).put(watched);
    for (QueuedCommand command : commands) {
      if (command.isSent()) {
        command.encode(target);
      }
    }
    return request;
  }

  /** Whether the transaction depends on watched keys. */
  public static boolean hasWatched(Arguments request) {
    return request.length(WATCHED) > 0;
  }

  /** Whether a condition holds for all watched keys. */
  static boolean allWatched(Arguments request, Predicate<WatchedKey> condition) {
    ByteBuffer source = request.slice(WATCHED);
    for (int offset = 0; offset < source.limit(); ) {
      WatchedKey key = WatchedKey.decode(source, offset);
      if (!condition.test(key)) {
        return false;
      }
      offset += key.encodedBytes();
    }
    return true;
  }
}
