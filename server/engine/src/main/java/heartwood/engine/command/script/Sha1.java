package heartwood.engine.command.script;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** SHA-1, by which Redis names scripts. Stateless. */
public final class Sha1 {
  static final int HEX_DIGITS = 40;

  private Sha1() {}

  public static byte[] of(byte[] bytes, int offset, int length) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-1");
      digest.update(bytes, offset, length);
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-1", e);
    }
  }

  static String hex(byte[] sha1) {
    return HexFormat.of().formatHex(sha1);
  }

  /** Parses a SHA-1 from 40 hexadecimal digits, ignoring case. Returns null for any other text. */
  public static byte @Nullable [] parse(byte[] bytes, int offset, int length) {
    if (length != HEX_DIGITS) {
      return null;
    }
    try {
      return HexFormat.of()
          .parseHex(new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
