package heartwood.tools.bench;

import heartwood.resp.netty.RequestEncoder;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.SplittableRandom;

/** The random parts of one client's requests. Confined to one thread. */
final class RandomRequestParts {
  private static final int KEY_DIGITS = 12;
  private static final long KEY_NUMBERS = 1_000_000_000_000L;

  /**
   * The largest value that is generated whole for each request. Larger ones change in one byte
   * only, or making them would limit the client.
   */
  private static final int MAX_FRESH_VALUE_BYTES = 256;

  private final SplittableRandom random;
  private final KeyChoice keys;
  private final byte[] value;
  private final byte[] ttlSeconds;

  /**
   * @param valueBytes the size of each value
   * @param ttl how long a new session lives
   */
  RandomRequestParts(long seed, KeyChoice keys, int valueBytes, Duration ttl) {
    this.random = new SplittableRandom(seed);
    this.keys = keys;
    this.value = letters(valueBytes);
    this.ttlSeconds = bytes(Long.toString(ttl.toSeconds()));
  }

  /** The number of the next key. */
  long key() {
    return keys.next(random);
  }

  long addedKey() {
    return keys.added(random);
  }

  long recentKey() {
    return keys.recent(random);
  }

  /** The number of a key that most likely does not exist yet. */
  long newKey() {
    return random.nextLong(KEY_NUMBERS);
  }

  int valueBytes() {
    return value.length;
  }

  byte[] ttlSeconds() {
    return ttlSeconds;
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  /** A value that differs from the last one. Small values share nothing that compresses. */
  byte[] value() {
    if (value.length <= MAX_FRESH_VALUE_BYTES) {
      return letters(value.length);
    }
    value[random.nextInt(value.length)] = (byte) ('a' + random.nextInt(26));
    return value;
  }

  private byte[] letters(int count) {
    byte[] letters = new byte[count];
    random.nextBytes(letters);
    for (int i = 0; i < count; i++) {
      letters[i] = (byte) ('a' + (((letters[i] & 0xff) * 26) >> 8));
    }
    return letters;
  }

  /** Writes one request of words, keys and values. */
  static int request(ByteBuf target, byte[]... words) {
    RequestEncoder.start(target, words.length);
    for (byte[] word : words) {
      RequestEncoder.argument(target, word);
    }
    return 1;
  }

  /** A prefix and a number of fixed width, so that all requests have the same size. */
  static byte[] numbered(byte[] prefix, long number) {
    byte[] name = new byte[prefix.length + KEY_DIGITS];
    System.arraycopy(prefix, 0, name, 0, prefix.length);
    long rest = number;
    for (int i = name.length - 1; i >= prefix.length; i--) {
      name[i] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    return name;
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
