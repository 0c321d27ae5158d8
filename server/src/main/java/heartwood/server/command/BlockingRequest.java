package heartwood.server.command;

import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.KeyType;
import heartwood.server.keyspace.Keyspace;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a request of a blocking command waits for. Immutable.
 *
 * @param timeoutArgument the argument with the time that the client waits at most, or 0
 * @param timeoutMillis the same in milliseconds; 0: for ever
 * @param isInSeconds whether the argument has seconds with a fraction, and not milliseconds
 * @param firstKey the argument that is the first key with elements to take
 * @param keyCount how many such keys follow each other
 * @param readiness tells whether the command would do something now
 * @param group those who wait for the same elements of a key: empty, or the name of a consumer
 *     group
 * @param beginning makes the arguments with which the client goes on waiting; null: they stay
 */
public record BlockingRequest(
    int timeoutArgument,
    long timeoutMillis,
    boolean isInSeconds,
    int firstKey,
    int keyCount,
    Readiness readiness,
    ByteBuffer group,
    @Nullable Beginning beginning) {
  /** The group of clients that wait for whatever a key has. */
  public static final ByteBuffer EVERYONE = ByteBuffer.allocate(0).asReadOnlyBuffer();

  private static final BigDecimal MILLIS = BigDecimal.valueOf(TimeUnit.SECONDS.toMillis(1));
  private static final BigDecimal MAX_MILLIS = BigDecimal.valueOf(Long.MAX_VALUE / 1_000_000);
  private static final int MAX_TEXT_BYTES = 64;

  /** Reads the arguments of one blocking command. */
  @FunctionalInterface
  public interface Reader {
    /**
     * Returns null if the request does not ask to wait.
     *
     * @throws CommandException if the arguments are wrong
     */
    @Nullable BlockingRequest read(Arguments args);
  }

  /** Tells whether a command would do something now. It only reads. */
  @FunctionalInterface
  public interface Readiness {
    /**
     * @param isFirst whether the client has just sent the command: then it also gets the error
     *     about a key of another type. A client that already waits goes on waiting
     */
    boolean isReady(Arguments args, Keyspace keyspace, boolean isFirst);
  }

  /** Resolves what a request says about the present, such as "from now on". It only reads. */
  @FunctionalInterface
  public interface Beginning {
    Arguments resolve(Arguments args, Keyspace keyspace);
  }

  /**
   * Reads the timeout too.
   *
   * @param type the only type that has elements for the command. Its keys always have some
   */
  public static BlockingRequest of(
      Arguments args, int timeoutArgument, int firstKey, int keyCount, KeyType type) {
    return new BlockingRequest(
        timeoutArgument,
        requireMillis(args.bytes(timeoutArgument)),
        true,
        firstKey,
        keyCount,
        (present, keyspace, isFirst) ->
            isAnyOf(type, present, firstKey, keyCount, keyspace, isFirst),
        EVERYONE,
        null);
  }

  /** Seconds with a fraction, rounded up to milliseconds. */
  private static long requireMillis(byte[] seconds) {
    BigDecimal millis;
    try {
      if (seconds.length > MAX_TEXT_BYTES) {
        throw new NumberFormatException();
      }
      millis = new BigDecimal(new String(seconds, StandardCharsets.ISO_8859_1)).multiply(MILLIS);
    } catch (NumberFormatException e) {
      throw new CommandException("ERR timeout is not a float or out of range");
    }
    if (millis.signum() < 0) {
      throw new CommandException("ERR timeout is negative");
    }
    if (millis.compareTo(MAX_MILLIS) > 0) {
      throw new CommandException("ERR timeout is out of range");
    }
    if (millis.compareTo(BigDecimal.ONE) < 0) {
      return millis.signum(); // Rounding 1e-99999999 would compute a number of as many digits.
    }
    return millis.setScale(0, RoundingMode.CEILING).longValue();
  }

  /** The same request with another timeout, unless that is 0. */
  public Arguments withTimeout(Arguments args, long millis) {
    byte[][] changed = new byte[args.count()][];
    Arrays.setAll(changed, args::bytes);
    if (millis > 0) {
      String text = BigDecimal.valueOf(millis, isInSeconds ? 3 : 0).toPlainString();
      changed[timeoutArgument] = text.getBytes(StandardCharsets.ISO_8859_1);
    }
    return Arguments.of(changed);
  }

  private static boolean isAnyOf(
      KeyType type,
      Arguments args,
      int firstKey,
      int keyCount,
      Keyspace keyspace,
      boolean isFirst) {
    for (int i = firstKey; i < firstKey + keyCount; i++) {
      KeyEntry entry = keyspace.find(args.bytes(i));
      @Nullable KeyType found = entry.type();
      if (found != null && (isFirst || found == type)) {
        return true;
      }
    }
    return false;
  }
}
