package heartwood.server.replication;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.Login;
import heartwood.engine.keyspace.OnceToken;
import heartwood.resp.RespVersion;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What precedes the arguments of a command in a log entry, a batch or a forwarded record. Big
 * endian. Stateless.
 *
 * <pre>
 *   id(2) flags(1) database(2) [user] [origin] [token]
 *
 *   origin = ticket(8)                                 flag 4; the {@link Ticket} of a forwarded write
 *   token = time(8) fingerprint(8) length(1) text      flag 8
 * </pre>
 *
 * The user is its number (4); without that field it is the default user. A flag says that its field
 * is present. Flag 1 says that the client uses RESP3; before cluster version 4, only a command with
 * a token has it. The flags are 0 before cluster version 3. From version 9, the top four bits of a
 * logged command's flags are its cap: see {@link StepBudget#capSteps}.
 */
public final class CommandHeader {
  /** The length of a header without optional fields. */
  public static final int MIN_BYTES = 5;

  /** The flag of the user field. */
  private static final int USER = 2;

  private static final int FLAGS_OFFSET = 2;
  private static final int DATABASE_OFFSET = 3;

  private static final int RESP3 = 1;
  private static final int ORIGIN = 4;
  private static final int TOKEN = 8;
  private static final int CAP_SHIFT = 4;
  private static final int ORIGIN_BYTES = 8;
  private static final int TOKEN_HEAD_BYTES = 8 + 8 + 1;

  private CommandHeader() {}

  /** Writes a header without optional fields; returns the offset of the arguments. */
  public static int put(byte[] target, int offset, int commandId, int database) {
    Bytes.putShort(target, offset, commandId);
    target[offset + FLAGS_OFFSET] = 0;
    Bytes.putShort(target, offset + DATABASE_OFFSET, database);
    return offset + MIN_BYTES;
  }

  /** Writes a header with its user; returns the offset of the arguments. */
  public static int put(byte[] target, int offset, int commandId, int database, int user) {
    int end = put(target, offset, commandId, database);
    if (user != Login.DEFAULT_NUMBER) {
      target[offset + FLAGS_OFFSET] = USER;
      Bytes.putInt(target, end, user);
    }
    return offset + bytes(user);
  }

  /** The length of a header that has only this user. */
  public static int bytes(int user) {
    return user == Login.DEFAULT_NUMBER ? MIN_BYTES : MIN_BYTES + Integer.BYTES;
  }

  /** The number of the command's user. */
  public static int user(byte[] source, int offset) {
    return has(source, offset, USER)
        ? Bytes.getInt(source, offset + MIN_BYTES)
        : Login.DEFAULT_NUMBER;
  }

  /**
   * Adds the origin to the header at {@code offset}, which has no later field yet. Returns the
   * offset of the arguments.
   *
   * @param ticket 0 for a write that was not forwarded
   */
  static int putOrigin(byte[] target, int offset, long ticket) {
    if (ticket != 0) {
      target[offset + FLAGS_OFFSET] |= ORIGIN;
      Bytes.putLong(target, originOffset(target, offset), ticket);
    }
    return argumentsOffset(target, offset);
  }

  /** How many bytes {@link #putOrigin} adds. */
  static int originBytes(long ticket) {
    return ticket == 0 ? 0 : ORIGIN_BYTES;
  }

  /** The ticket number of a forwarded write, or 0. */
  public static long origin(byte[] source, int offset) {
    return has(source, offset, ORIGIN) ? Bytes.getLong(source, originOffset(source, offset)) : 0;
  }

  private static int originOffset(byte[] source, int offset) {
    return offset + MIN_BYTES + (has(source, offset, USER) ? Integer.BYTES : 0);
  }

  private static boolean has(byte[] source, int offset, int flag) {
    return (source[offset + FLAGS_OFFSET] & flag) != 0;
  }

  public static int commandId(byte[] source, int offset) {
    return Bytes.getShort(source, offset);
  }

  public static int database(byte[] source, int offset) {
    return Bytes.getShort(source, offset + DATABASE_OFFSET);
  }

  /** Decodes the arguments of the command at {@code offset}, and returns where it ends. */
  public static int decodeArguments(byte[] source, int offset, Arguments into) {
    return into.decode(source, argumentsOffset(source, offset));
  }

  /** Where the arguments of the command at {@code offset} begin. */
  public static int argumentsOffset(byte[] source, int offset) {
    int at = tokenOffset(source, offset);
    return hasToken(source, offset)
        ? at + TOKEN_HEAD_BYTES + source[at + TOKEN_HEAD_BYTES - 1]
        : at;
  }

  /** The length of the token field; 0 if there is no token. */
  public static int tokenBytes(@Nullable OnceToken token) {
    return token == null ? 0 : TOKEN_HEAD_BYTES + token.text().length();
  }

  /**
   * Adds a token to a header that has all its other fields; returns the offset of the arguments.
   */
  public static int putToken(byte[] target, int offset, OnceToken token) {
    int at = tokenOffset(target, offset);
    byte[] text = token.text().toArray();
    target[offset + FLAGS_OFFSET] |=
        (byte) (token.version() == RespVersion.RESP3 ? TOKEN | RESP3 : TOKEN);
    Bytes.putLong(target, at, token.timeMillis());
    Bytes.putLong(target, at + Long.BYTES, token.fingerprint());
    target[at + TOKEN_HEAD_BYTES - 1] = (byte) text.length;
    System.arraycopy(text, 0, target, at + TOKEN_HEAD_BYTES, text.length);
    return at + TOKEN_HEAD_BYTES + text.length;
  }

  public static boolean hasToken(byte[] source, int offset) {
    return (source[offset + FLAGS_OFFSET] & TOKEN) != 0;
  }

  /**
   * Returns null if the command has no token.
   *
   * @throws IllegalArgumentException if the token is malformed
   */
  public static @Nullable OnceToken token(byte[] source, int offset) {
    if (!hasToken(source, offset)) {
      return null;
    }
    int at = tokenOffset(source, offset);
    byte[] text =
        Arrays.copyOfRange(source, at + TOKEN_HEAD_BYTES, argumentsOffset(source, offset));
    return new OnceToken(
        Bytes.getLong(source, at),
        heartwood.resp.Bytes.wrap(text),
        Bytes.getLong(source, at + Long.BYTES),
        protocol(source, offset));
  }

  /** The scale of the cap on the steps of the command's scripts. */
  public static int cap(byte[] source, int offset) {
    return Byte.toUnsignedInt(source[offset + FLAGS_OFFSET]) >> CAP_SHIFT;
  }

  static void putCap(byte[] target, int offset, int cap) {
    int others = target[offset + FLAGS_OFFSET] & ((1 << CAP_SHIFT) - 1);
    target[offset + FLAGS_OFFSET] = (byte) (cap << CAP_SHIFT | others);
  }

  static void putResp3(byte[] target, int offset) {
    target[offset + FLAGS_OFFSET] |= RESP3;
  }

  public static RespVersion protocol(byte[] source, int offset) {
    return has(source, offset, RESP3) ? RespVersion.RESP3 : RespVersion.RESP2;
  }

  /** The token follows all other fields. */
  private static int tokenOffset(byte[] source, int offset) {
    return originOffset(source, offset) + (has(source, offset, ORIGIN) ? ORIGIN_BYTES : 0);
  }
}
