package heartwood.server.config;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.settings.CacheSettings;
import java.util.List;
import java.util.Locale;

/**
 * Says how to name the cache of a Redis that evicts. Only the user knows which keys may be lost, so
 * the advice has placeholders for them, and never a pattern for all keys. Immutable.
 *
 * @param maxmemory as Redis takes it; 0 or empty if it is unknown
 * @param policy the value of maxmemory-policy; empty if it is unknown
 */
public record CacheAdvice(String maxmemory, String policy) {
  /**
   * Whether a configuration names cache keys, and limits their size. Misread patterns count,
   * because they must not stop the start, and have a warning of their own.
   */
  public static boolean isFollowedIn(ServerConfig config) {
    return isGiven(config, SharedSetting.CACHE_MAX_BYTES)
        && (isGiven(config, SharedSetting.CACHE_KEYS)
            || isGiven(config, SharedSetting.CACHE_DATABASES));
  }

  /** The same for the settings of a cluster. */
  public static boolean isFollowedIn(CacheSettings settings) {
    return settings.maxBytes() > 0 && settings.namesKeys();
  }

  private static boolean isGiven(ServerConfig config, SharedSetting setting) {
    String value = FirstValues.written(config).get(setting);
    return value != null && !value.equals(setting.defaultText());
  }

  /** For a configuration. Like the other form, it lacks the last full stop. */
  public String asDirectives() {
    return text("give the node these settings: ", "");
  }

  /** For a running node. */
  public String asCommands() {
    return text("run ", "CONFIG SET ");
  }

  /** The limit comes last, because it starts the eviction. */
  private String text(String verb, String command) {
    boolean isVolatile = policy.toLowerCase(Locale.ROOT).startsWith("volatile-");
    return "To evict the keys of a cache, "
        + verb
        + (command + "cache-keys PREFIX:* or " + command + "cache-databases NUMBER, ")
        + (isVolatile ? "then " + command + "cache-evicts expiring, " : "")
        + ("then " + command + "cache-max-bytes " + limit())
        + ". All matching keys lose their history, with or without an expiry";
  }

  private String limit() {
    long amount;
    try {
      amount = ValueType.memoryValue(maxmemory);
      SharedSetting.CACHE_MAX_BYTES.normalize(Long.toString(amount));
    } catch (ConfigException | CommandException e) {
      amount = 0; // The setting would refuse this value too.
    }
    if (amount == 0) {
      return "SIZE";
    }
    String unit = "";
    for (String larger : List.of("kb", "mb", "gb")) {
      if (amount % 1024 == 0) {
        amount /= 1024;
        unit = larger;
      }
    }
    return amount + unit;
  }
}
