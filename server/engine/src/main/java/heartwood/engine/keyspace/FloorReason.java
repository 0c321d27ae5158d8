package heartwood.engine.keyspace;

import java.util.Locale;

/** The reason why a key's history begins later than that of other keys. */
public enum FloorReason {
  /** TIMELINE PURGE removed the older history. */
  PURGED(0),
  /** The key had more versions than history-max-versions-per-key. */
  TRIMMED(1),
  /** The key matches history-exclude-pattern. Never stored. */
  EXCLUDED(2),
  /** The key is a cache key, so an undo leaves it out and stays complete. Never stored. */
  CACHE(3),
  /** The key was a cache key then, but the settings have changed since. Never stored. */
  FORMER_CACHE(4);

  private final byte code;

  FloorReason(int code) {
    this.code = (byte) code;
  }

  /** The reason as replies name it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The code in a floor's row. */
  byte code() {
    return code;
  }

  static FloorReason of(byte code) {
    return switch (code) {
      case 0 -> PURGED;
      case 1 -> TRIMMED;
      default -> throw new IllegalStateException("reason of a floor: " + code);
    };
  }
}
