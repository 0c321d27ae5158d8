package heartwood.engine.command;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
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
 * @param timeoutArgument the position of the timeout argument, or 0
 * @param timeoutMillis the timeout in milliseconds; 0 means no timeout
 * @param isInSeconds whether the argument is in fractional seconds rather than milliseconds
 * @param firstKey the position of the first key to take elements from
 * @param keyCount the number of consecutive keys
 * @param supply checks what one key holds for the command
 * @param group the name of the consumer group, or null
 * @param minIdleMillis the argument of CLAIM, or {@link #NO_CLAIM}
 * @param beginning builds the arguments to use while the client waits; null if they do not change
 * @param arrival what the command writes when it begins to wait; null if nothing
 */
public record BlockingRequest(
    int timeoutArgument,
    long timeoutMillis,
    boolean isInSeconds,
    int firstKey,
    int keyCount,
    KeySupply supply,
    @Nullable ByteBuffer group,
    long minIdleMillis,
    @Nullable Beginning beginning,
    @Nullable Arrival arrival) {

  public static final long NO_CLAIM = -1;

  /** From {@link KeySupply}: this request gets a reply at once, though the key has no element. */
  public static final long REPLIES = -1;

  /** From {@link KeySupply}: a bounded search has ended early, so the key may have elements. */
  public static final long UNKNOWN = -2;

  private static final BigDecimal MILLIS = BigDecimal.valueOf(TimeUnit.SECONDS.toMillis(1));
  private static final BigDecimal MAX_MILLIS = BigDecimal.valueOf(Long.MAX_VALUE / 1_000_000);
  private static final int MAX_TEXT_BYTES = 64;

  /** Whether a command would reply now. */
  public enum Readiness {
    EMPTY,
    /** See {@link KeySupply#continueSearch}. */
    UNKNOWN,
    READY;

    static Readiness of(long count) {
      if (count == BlockingRequest.UNKNOWN) {
        return UNKNOWN;
      }
      return count == 0 ? EMPTY : READY;
    }
  }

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

  /** Checks what one key holds for a command. */
  @FunctionalInterface
  public interface KeySupply {
    /**
     * Returns about how many elements the key has, 0 for none, {@link #REPLIES} or {@link
     * #UNKNOWN}. It only reads, and may throw the command's error. If time alone can change the
     * result, the keyspace's clock learns when.
     *
     * @param keyIndex 0 for the first key
     * @param isFirst whether the client has just sent the command: then it also gets the error
     *     about a key of another type. A client that is already blocked keeps waiting instead
     */
    long count(Arguments args, int keyIndex, Keyspace keyspace, boolean isFirst);

    /** Writes to a key whose count is {@link #UNKNOWN}, so that its next count gets further. */
    default void continueSearch(Arguments args, Keyspace keyspace) {}
  }

  /** Resolves arguments that refer to the current state, such as "from now on". It only reads. */
  @FunctionalInterface
  public interface Beginning {
    Arguments resolve(Arguments args, Keyspace keyspace);
  }

  /** Records that a client has begun to wait. Called only if its command is not ready. */
  public interface Arrival {
    /** Whether there is anything to record. It only reads. */
    boolean isDue(Arguments args, Keyspace keyspace);

    void record(Arguments args, Keyspace keyspace);
  }

  /**
   * Creates a request and parses its timeout.
   *
   * @param type the only type that the command takes elements from. A key of this type is never
   *     empty
   */
  public static BlockingRequest of(
      Arguments args, int timeoutArgument, int firstKey, int keyCount, KeyType type) {
    return new BlockingRequest(
        timeoutArgument,
        requireMillis(args.bytes(timeoutArgument)),
        true,
        firstKey,
        keyCount,
        (present, index, keyspace, isFirst) ->
            countOf(type, keyspace.find(present.bytes(firstKey + index)), isFirst),
        null,
        NO_CLAIM,
        null,
        null);
  }

  /** Parses fractional seconds and rounds them up to milliseconds. */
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
    Errors.require(millis.signum() >= 0, "ERR timeout is negative");
    Errors.require(millis.compareTo(MAX_MILLIS) <= 0, "ERR timeout is out of range");
    if (millis.compareTo(BigDecimal.ONE) < 0) {
      return millis.signum(); // Rounding 1e-99999999 would compute a number with that many digits.
    }
    return millis.setScale(0, RoundingMode.CEILING).longValue();
  }

  /** Copies the arguments with a new timeout. If {@code millis} is 0, the timeout is unchanged. */
  public Arguments withTimeout(Arguments args, long millis) {
    byte[][] changed = new byte[args.count()][];
    Arrays.setAll(changed, args::bytes);
    if (millis > 0) {
      String text = BigDecimal.valueOf(millis, isInSeconds ? 3 : 0).toPlainString();
      changed[timeoutArgument] = text.getBytes(StandardCharsets.ISO_8859_1);
    }
    return Arguments.of(changed);
  }

  private static long countOf(KeyType type, KeyEntry entry, boolean isFirst) {
    if (entry.type() == type) {
      return Math.max(1, entry.size());
    }
    return isFirst && entry.exists() ? REPLIES : 0;
  }

  /** Whether the command takes from each key that has elements, and not only from the first. */
  public boolean takesFromAllKeys() {
    return group != null;
  }

  /** Whether the command would reply now. It may throw the command's error. */
  Readiness readiness(Arguments args, Keyspace keyspace, boolean isFirst) {
    Readiness best = Readiness.EMPTY;
    // In a retry, the rows that this reads count as steps. So it cannot stop any earlier.
    for (int i = 0; i < keyCount && (best != Readiness.READY || takesFromAllKeys()); i++) {
      Readiness found = Readiness.of(supply.count(args, i, keyspace, isFirst));
      best = found.compareTo(best) > 0 ? found : best;
    }
    return best;
  }
}
