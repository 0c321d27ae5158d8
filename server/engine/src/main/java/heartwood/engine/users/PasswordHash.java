package heartwood.engine.users;

import heartwood.engine.keyspace.KeyLayout;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The value of {@code requirepass}: a password, or {@code sha256:} and the 64 hex digits of its
 * hash. Nodes exchange only hashes, so a node may not know the password itself. Stateless.
 */
public final class PasswordHash {
  private static final String PREFIX = "sha256:";
  private static final Pattern HASHED = Pattern.compile(PREFIX + "[0-9a-f]{64}");

  private PasswordHash() {}

  /** The hash of the password in a value of the directive. */
  public static byte[] of(String requirepass) {
    return HASHED.matcher(requirepass).matches()
        ? HexFormat.of().parseHex(requirepass, PREFIX.length(), requirepass.length())
        : of(requirepass.getBytes(StandardCharsets.UTF_8));
  }

  /** The hash of a password that a client sends. */
  public static byte[] of(byte[] password) {
    return KeyLayout.sha256(password);
  }

  /** The value as a hash. An empty value means no password, and stays empty. */
  public static String hashed(String requirepass) {
    return requirepass.isEmpty() ? "" : withoutText(of(requirepass));
  }

  /** The directive's value for a password that is known only by its hash. */
  public static String withoutText(byte[] hash) {
    return PREFIX + HexFormat.of().formatHex(hash);
  }
}
