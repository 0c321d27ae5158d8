package heartwood.engine.keyspace.usage;

import java.util.HexFormat;

/** Recognizes keys whose whole name is a UUID in its usual text form. Stateless. */
public final class Uuids {
  /** A glob pattern that matches them. */
  public static final String PATTERN = "????????-????-????-????-????????????";

  private Uuids() {}

  public static boolean isUuid(byte[] name) {
    return name.length == PATTERN.length() && mayBeginWith(name);
  }

  public static boolean mayBeginWith(byte[] prefix) {
    if (prefix.length > PATTERN.length()) {
      return false;
    }
    for (int i = 0; i < prefix.length; i++) {
      if (PATTERN.charAt(i) == '-' ? prefix[i] != '-' : !HexFormat.isHexDigit(prefix[i])) {
        return false;
      }
    }
    return true;
  }
}
