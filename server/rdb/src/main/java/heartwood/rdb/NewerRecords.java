package heartwood.rdb;

/**
 * The records that Redis 8.12 (version 17) and Valkey 9.2 (version 81) add. Heartwood has none of
 * these types, so it names and skips them. Stateless.
 *
 * <pre>
 *   Redis    33   length │ a Roaring bitmap as a string
 *            34   first expiry 8 │ listpack: members and expiries
 *            35   first expiry 8 │ count │ for each member: expiry │ member
 *            36   a time as a length
 *            F1   no operand: the next key must not be evicted
 *   Valkey   23   count │ for each path: path │ count │ fields and values
 * </pre>
 */
final class NewerRecords {
  private static final int BITMAP = 33;
  private static final int SET_LISTPACK_EX = 34;
  private static final int SET_METADATA = 35;
  private static final int GCRA = 36;
  private static final int KEY_NOEVICT = 241;
  private static final int VALKEY_PATH_HASH = 23;
  private static final int VALKEY_UPDATE = 242;

  /** Types count up from 0, and opcodes down from 255. */
  private static final int FIRST_OPCODE = 128;

  private NewerRecords() {}

  /** Only the settings of the cache decide what Heartwood may evict, so this prefix is dropped. */
  static boolean isEvictionFlag(int code, Dialect dialect) {
    return dialect == Dialect.NEWER_REDIS && code == KEY_NOEVICT;
  }

  static boolean isValue(int code, Dialect dialect) {
    return (dialect == Dialect.NEWER_REDIS && code >= BITMAP && code <= GCRA)
        || (dialect == Dialect.NEWER_VALKEY && code == VALKEY_PATH_HASH);
  }

  /** Whether a key follows an unknown code in a file. */
  static boolean hasKey(int code) {
    return code < FIRST_OPCODE;
  }

  /** Returns a description of what it has skipped. */
  static String skipValue(int code, RdbInput input) throws RdbException {
    return switch (code) {
      case BITMAP -> {
        input.number();
        input.skipString();
        yield "a Roaring bitmap";
      }
      case SET_LISTPACK_EX, SET_METADATA -> {
        skipSet(code, input);
        yield FileVisitor.EXPIRING_SET;
      }
      case GCRA -> {
        input.number();
        yield "a GCRA rate limiter";
      }
      case VALKEY_PATH_HASH -> {
        skipPathHash(input);
        yield "a path hash";
      }
      default -> throw new IllegalArgumentException("type " + code);
    };
  }

  private static void skipSet(int code, RdbInput input) throws RdbException {
    input.littleEndian(8);
    if (code == SET_LISTPACK_EX) {
      input.skipString();
      return;
    }
    for (long rest = input.count(); rest > 0; rest--) {
      input.number();
      input.skipString();
    }
  }

  private static void skipPathHash(RdbInput input) throws RdbException {
    for (long paths = input.count(); paths > 0; paths--) {
      input.skipString();
      for (long rest = 2 * input.count(); rest > 0; rest--) {
        input.skipString();
      }
    }
  }

  /** A record has no length, so nothing after an unknown one can be read. */
  static RdbException unknown(int code, Dialect dialect, long offset) {
    String server = dialect.isValkey() ? "a Valkey after 9.2" : "a Redis after 8.12";
    String feature = (hasKey(code) ? "a data type or an encoding of " : "metadata of ") + server;
    if (dialect.isValkey() && code == VALKEY_UPDATE) {
      feature = "a write during a replica's forkless sync, which SAVE removes";
    }
    String record = (hasKey(code) ? "unknown type " : "unknown opcode ") + code;
    return new RdbException(
        RdbException.Kind.NEWER, record + " (probably " + feature + ")", offset);
  }
}
