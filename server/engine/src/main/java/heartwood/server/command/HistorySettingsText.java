package heartwood.server.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.Request;
import heartwood.server.command.spec.AsciiWords;
import heartwood.server.keyspace.HistorySettings;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Reads and writes the history settings, which all nodes share, in the form that users write:
 * {@code history-retention 24h}, {@code history-max-bytes 10gb}, {@code
 * history-max-versions-per-key 100}, {@code history-exclude-pattern "session:* cache:*"}. A
 * retention of 0 keeps no history. For the other settings, 0 means no limit. Stateless.
 */
public final class HistorySettingsText {
  private static final String RETENTION = "history-retention";
  private static final String MAX_BYTES = "history-max-bytes";

  private static final String MAX_VERSIONS = "history-max-versions-per-key";
  private static final String EXCLUDE = "history-exclude-pattern";
  private static final int MAX_PATTERNS = 64;

  /** The names of the settings. */
  public static final List<String> NAMES = List.of(RETENTION, MAX_BYTES, MAX_VERSIONS, EXCLUDE);

  private HistorySettingsText() {}

  /** Whether a CONFIG SET request sets exactly one setting, and it is one of these. */
  static boolean isConfigSet(Request request) {
    return request.count() == 4
        && NAMES.stream().anyMatch(name -> AsciiWords.equal(request, 2, name));
  }

  /**
   * Returns the settings with one of them changed.
   *
   * @param name in lower case
   */
  public static HistorySettings with(HistorySettings settings, String name, String text) {
    long retention = settings.retentionMillis();
    long maxBytes = settings.maxBytes();
    long maxVersions = settings.maxVersionsPerKey();
    List<String> patterns = settings.excludePatterns();
    switch (name) {
      case RETENTION -> retention = duration(text);
      case MAX_BYTES -> maxBytes = bytes(text);
      case MAX_VERSIONS -> maxVersions = count(text);
      case EXCLUDE -> patterns = patterns(text);
      default -> throw unknown(name);
    }
    return new HistorySettings(retention, maxBytes, maxVersions, patterns);
  }

  /** A setting as CONFIG GET shows it; {@link #with} can parse this text. */
  public static String get(HistorySettings settings, String name) {
    return switch (name) {
      case RETENTION -> duration(settings.retentionMillis());
      case MAX_BYTES -> Long.toString(settings.maxBytes());
      case MAX_VERSIONS -> Long.toString(settings.maxVersionsPerKey());
      case EXCLUDE -> String.join(" ", settings.excludePatterns());
      default -> throw unknown(name);
    };
  }

  private static CommandException unknown(String name) {
    return new CommandException("ERR unknown setting '" + name + "'");
  }

  static String duration(long millis) {
    if (millis == 0) {
      return "0";
    }
    if (millis % 1000 != 0) {
      return millis + "ms";
    }
    long seconds = millis / 1000;
    if (seconds % 60 != 0) {
      return seconds + "s";
    }
    return seconds % 3600 == 0 ? seconds / 3600 + "h" : seconds / 60 + "m";
  }

  static long duration(String text) {
    if (text.equals("0")) {
      return 0;
    }
    try {
      if (Moment.parse("-" + text) instanceof Moment.Ago ago && ago.millis() > 0) {
        return ago.millis();
      }
    } catch (CommandException e) {
      // Its hint is about moments. The exception below has the right one.
    }
    throw new CommandException("ERR invalid duration '" + text + "': write it as 24h, or 0");
  }

  static long bytes(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    int digits = 0;
    while (digits < lower.length() && lower.charAt(digits) >= '0' && lower.charAt(digits) <= '9') {
      digits++;
    }
    long unit =
        switch (lower.substring(digits)) {
          case "", "b" -> 1;
          case "k" -> 1000;
          case "kb" -> 1 << 10;
          case "m" -> 1000_000;
          case "mb" -> 1 << 20;
          case "g" -> 1000_000_000;
          case "gb" -> 1 << 30;
          default -> 0;
        };
    try {
      if (unit != 0) {
        return Math.multiplyExact(Long.parseLong(lower.substring(0, digits)), unit);
      }
    } catch (NumberFormatException | ArithmeticException e) {
      // Reported by the exception below.
    }
    throw new CommandException("ERR invalid size '" + text + "': write it as 10gb, or 0");
  }

  private static long count(String text) {
    try {
      long count = Long.parseLong(text);
      if (count >= 0 && count <= HistorySettings.MAX_VERSIONS_PER_KEY) {
        return count;
      }
    } catch (NumberFormatException e) {
      // Reported by the exception below.
    }
    throw new CommandException(
        "ERR invalid number of versions '"
            + text
            + "': expected 0 (no limit) to "
            + HistorySettings.MAX_VERSIONS_PER_KEY);
  }

  private static List<String> patterns(String text) {
    List<String> patterns =
        Arrays.stream(text.split(" ")).filter(each -> !each.isEmpty()).distinct().toList();
    if (patterns.size() > MAX_PATTERNS) {
      throw new CommandException("ERR more than " + MAX_PATTERNS + " patterns");
    }
    for (String each : patterns) {
      if (each.getBytes(UTF_8).length > HistorySettings.MAX_PATTERN_BYTES) {
        throw new CommandException(
            "ERR a pattern has more than " + HistorySettings.MAX_PATTERN_BYTES + " bytes");
      }
    }
    return patterns;
  }
}
