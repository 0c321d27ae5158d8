package heartwood.engine.command;

import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.keyspace.OnceToken;
import heartwood.resp.Bytes;
import heartwood.resp.Request;
import heartwood.resp.RespVersion;
import org.jspecify.annotations.Nullable;

/**
 * The command inside {@code ONCE token command}, with its token. It is checked and routed like any
 * other request. Only its header in the log differs. Valid as long as the command.
 */
public record OnceRequest(OnceToken token, Request command) implements Request {
  private static final int TOKEN = 1;
  private static final int COMMAND = 2;
  private static final int MAX_TIME_DIGITS = 18;

  /** The command of a request that begins with ONCE. */
  public static Request commandOf(Request once) {
    return new RequestTail(once, COMMAND);
  }

  /**
   * Parses the token of a request that begins with ONCE.
   *
   * @throws CommandException if it is malformed
   */
  public static OnceToken parseToken(Request once, long fingerprint, RespVersion version) {
    int length = once.length(TOKEN);
    int digits = 0;
    long timeMillis = 0;
    while (digits < Math.min(length, MAX_TIME_DIGITS) && isDigit(once.byteAt(TOKEN, digits))) {
      timeMillis = timeMillis * 10 + (once.byteAt(TOKEN, digits++) - '0');
    }
    int textBytes = length - digits - 1;
    if (digits == 0
        || textBytes < 1
        || textBytes > OnceToken.MAX_TEXT_BYTES
        || once.byteAt(TOKEN, digits) != '-') {
      throw new CommandException(
          "ERR invalid token: expected <unix-ms>-<text>, with 1 to "
              + OnceToken.MAX_TEXT_BYTES
              + " bytes of text");
    }
    byte[] text = new byte[textBytes];
    for (int i = 0; i < textBytes; i++) {
      text[i] = once.byteAt(TOKEN, digits + 1 + i);
    }
    return new OnceToken(timeMillis, Bytes.wrap(text), fingerprint, version);
  }

  private static boolean isDigit(byte letter) {
    return letter >= '0' && letter <= '9';
  }

  /** The token of any request; null if it has none. */
  public static @Nullable OnceToken tokenOf(Request request) {
    return request instanceof OnceRequest once ? once.token() : null;
  }

  /** The command with the token, or the command itself if the token is null. */
  public static Request of(@Nullable OnceToken token, Request command) {
    return token == null ? command : new OnceRequest(token, command);
  }

  /** Finds the keys of a request that begins with ONCE. */
  static boolean findKeys(CommandTable table, Request once, KeyPositions keys) {
    Request command = commandOf(once);
    CommandSpec spec = table.lookup(command);
    if (spec == null || !spec.accepts(command.count())) {
      return false;
    }
    boolean isValid = !spec.isWrite() || spec.findKeys(command, keys);
    keys.shift(COMMAND);
    return isValid;
  }

  @Override
  public int count() {
    return command.count();
  }

  @Override
  public int length(int argument) {
    return command.length(argument);
  }

  @Override
  public byte byteAt(int argument, int position) {
    return command.byteAt(argument, position);
  }

  @Override
  public void copyTo(int argument, byte[] target, int offset) {
    command.copyTo(argument, target, offset);
  }
}
