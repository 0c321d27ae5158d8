package heartwood.server.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code user-rate-limit}: commands and bytes a second, by user name. Immutable.
 *
 * @param byUser in the order in which they were given
 */
public record RateLimits(Map<String, Limit> byUser) {
  /** Stands for each user that has no limit of its own. */
  private static final String ANY_USER = "*";

  private static final int WORDS_PER_USER = 3;

  static final ValueType<RateLimits> TYPE =
      new ValueType<>("USER COMMANDS BYTES …") {
        @Override
        RateLimits parse(List<String> words) throws ConfigException {
          return RateLimits.parse(words.equals(List.of("")) ? List.of() : words);
        }

        @Override
        boolean isList() {
          return true;
        }

        @Override
        RateLimits add(RateLimits earlier, RateLimits later) {
          Map<String, Limit> both = new LinkedHashMap<>(earlier.byUser);
          both.putAll(later.byUser);
          return new RateLimits(both);
        }
      };

  /** 0 means no limit. */
  public record Limit(long commandsPerSecond, long bytesPerSecond) {}

  private static RateLimits parse(List<String> words) throws ConfigException {
    if (words.size() % WORDS_PER_USER != 0) {
      throw new ConfigException("expected a user, commands a second and bytes a second");
    }
    Map<String, Limit> byUser = new LinkedHashMap<>();
    for (int i = 0; i < words.size(); i += WORDS_PER_USER) {
      if (!words.get(i).matches("[^\\s\"'\\\\]+")) {
        throw new ConfigException("a user's name must have no spaces, quotes or backslashes");
      }
      long commands = ValueType.requireLong(words.get(i + 1), 0, Integer.MAX_VALUE);
      byUser.put(words.get(i), new Limit(commands, ValueType.memoryValue(words.get(i + 2))));
    }
    return new RateLimits(byUser);
  }

  /** Returns null if the user is not limited. */
  public @Nullable Limit of(String user) {
    Limit limit = byUser.getOrDefault(user, byUser.get(ANY_USER));
    return new Limit(0, 0).equals(limit) ? null : limit;
  }

  @Override
  public String toString() {
    return byUser.entrySet().stream()
        .map(
            each ->
                each.getKey()
                    + " "
                    + each.getValue().commandsPerSecond()
                    + " "
                    + each.getValue().bytesPerSecond())
        .collect(Collectors.joining(" "));
  }
}
