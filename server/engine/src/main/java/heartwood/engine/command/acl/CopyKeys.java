package heartwood.engine.command.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.keyspace.KeyLayout;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The keys in which {@code heartwood copy} keeps its journal, and builds large values. Every user
 * of that tool has the pattern {@code heartwood:copy:*}. So such a key names its owner, and other
 * users need the pattern {@code *} for it. A name beside the real key would need no rule, but the
 * application's indexes and scans would then show a partial value. Stateless.
 *
 * <pre>
 *   heartwood:copy:user-HASH-…    HASH: 16 hexadecimal digits of the SHA-256 of the user's name
 * </pre>
 */
public final class CopyKeys {
  public static final String PREFIX = "heartwood:copy:";

  private static final byte[] OF_ANY = Rules.bytes(PREFIX);
  private static final byte[] OWNED = Rules.bytes(PREFIX + "user-");
  private static final int HASH_BYTES = 8;

  private CopyKeys() {}

  /** The beginning of the keys that belong to a user. */
  public static String prefixOf(String user) {
    byte[] hash = KeyLayout.sha256(user.getBytes(UTF_8));
    return Rules.text(OWNED) + HexFormat.of().formatHex(hash, 0, HASH_BYTES) + "-";
  }

  /** Whether a key is among those of all copies. */
  public static boolean has(byte[] key) {
    return startsWith(key, OF_ANY);
  }

  /** Whether an index with this prefix could have a key of a copy. */
  static boolean mayBeginWith(byte[] prefix) {
    return has(prefix) || startsWith(OF_ANY, prefix);
  }

  static boolean belongsToOther(byte[] key, String user) {
    return startsWith(key, OWNED) && !startsWith(key, Rules.bytes(prefixOf(user)));
  }

  private static boolean startsWith(byte[] name, byte[] prefix) {
    return name.length >= prefix.length
        && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
  }
}
