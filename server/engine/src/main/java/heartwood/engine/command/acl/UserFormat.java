package heartwood.engine.command.acl;

import heartwood.engine.command.Arguments;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A user as the value of a row. Big endian. Stateless.
 *
 * <pre>
 *    0  format           1   1
 *    1  number           4
 *    5  replaced change  8   see {@link User}
 *   13  rules                as {@link Arguments}
 * </pre>
 */
final class UserFormat {
  private static final byte FORMAT = 1;
  private static final int HEAD_BYTES = 13;

  private UserFormat() {}

  static byte[] encode(User user) {
    Arguments rules = Arguments.of(user.rules().stream().map(Rules::bytes).toArray(byte[][]::new));
    ByteBuffer row = ByteBuffer.allocate(HEAD_BYTES + (int) Arguments.encodedBytes(rules));
    row.put(FORMAT).putInt(user.number()).putLong(user.replacedChange());
    Arguments.encode(rules, row.array(), HEAD_BYTES);
    return row.array();
  }

  static User decode(String name, byte[] row) {
    ByteBuffer head = ByteBuffer.wrap(row);
    byte format = head.get();
    if (format != FORMAT) {
      throw new IllegalStateException("format of a user: " + format);
    }
    Arguments rules = Arguments.at(row, HEAD_BYTES);
    return new User(head.getInt(), name, head.getLong(), rules(rules, 0));
  }

  /** The arguments from a position on, as rules. */
  static List<String> rules(Arguments args, int from) {
    return IntStream.range(from, args.count()).mapToObj(i -> Rules.text(args.bytes(i))).toList();
  }
}
