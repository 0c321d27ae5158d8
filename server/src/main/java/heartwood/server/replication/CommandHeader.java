package heartwood.server.replication;

/**
 * What precedes the arguments of a command in a log entry, a batch or a forwarded record. Big
 * endian. Stateless.
 *
 * <pre>
 *   id(2) flags(1) database(2) [user] [origin] [token]
 * </pre>
 *
 * A flag says that its field is present. The flags are 0 before cluster version 3.
 */
public final class CommandHeader {
  /** The length of a header without optional fields. */
  public static final int MIN_BYTES = 5;

  private static final int FLAGS_OFFSET = 2;
  private static final int DATABASE_OFFSET = 3;

  private CommandHeader() {}

  /** Writes a header without optional fields; returns the offset of the arguments. */
  public static int put(byte[] target, int offset, int commandId, int database) {
    Bytes.putShort(target, offset, commandId);
    target[offset + FLAGS_OFFSET] = 0;
    Bytes.putShort(target, offset + DATABASE_OFFSET, database);
    return offset + MIN_BYTES;
  }

  public static int commandId(byte[] source, int offset) {
    return Bytes.getShort(source, offset);
  }

  public static int database(byte[] source, int offset) {
    return Bytes.getShort(source, offset + DATABASE_OFFSET);
  }

  /** Where the arguments of the command at {@code offset} begin. */
  public static int argumentsOffset(byte[] source, int offset) {
    return offset + MIN_BYTES;
  }
}
