package heartwood.server.config;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.settings.SettingText;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.NotificationFlags;
import heartwood.engine.keyspace.settings.PatternList;
import heartwood.engine.users.PasswordHash;
import heartwood.engine.version.ClusterVersion;
import heartwood.server.keyspace.KeyEventFlags;
import java.math.BigDecimal;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts the words of a directive to a value, and back. The errors have the same text as those of
 * Redis' CONFIG SET. Immutable.
 */
abstract class ValueType<T> {
  private static final Pattern MEMORY =
      Pattern.compile("(\\d{1,19})(\\.\\d{1,9})?(b|k|kb|m|mb|g|gb|)");

  private final String placeholder;

  ValueType(String placeholder) {
    this.placeholder = placeholder;
  }

  /** The placeholder of the value in help texts. */
  String placeholder() {
    return placeholder;
  }

  /** Whether to split the string of CONFIG SET into words. */
  boolean takesSeveralWords() {
    return true;
  }

  /** Reads the words of one directive. */
  abstract T parse(List<String> words) throws ConfigException;

  /** The value as CONFIG GET shows it. {@link #parse} accepts this text. */
  String format(T value) {
    return value.toString();
  }

  /** Whether a repeated directive adds to the earlier lines. */
  boolean isList() {
    return false;
  }

  /** The value of a repeated directive: the last one, except for lists. */
  T add(T earlier, T later) throws ConfigException {
    return later;
  }

  /** Reads one word. */
  @FunctionalInterface
  private interface Parser<T> {
    T parse(String word) throws ConfigException;
  }

  /** A type whose values are a single word, as for most directives. */
  private static <T> ValueType<T> oneWord(
      String placeholder, Parser<T> parser, Function<T, String> format) {
    return new ValueType<>(placeholder) {
      @Override
      boolean takesSeveralWords() {
        return false;
      }

      @Override
      T parse(List<String> words) throws ConfigException {
        if (words.size() != 1) {
          throw new ConfigException("wrong number of arguments");
        }
        return parser.parse(words.get(0));
      }

      @Override
      String format(T value) {
        return format.apply(value);
      }
    };
  }

  private static <T> ValueType<T> oneWord(String placeholder, Parser<T> parser) {
    return oneWord(placeholder, parser, String::valueOf);
  }

  /** A type with an element for each word that is not empty. */
  private static class EachWord<T> extends ValueType<List<T>> {
    private final Parser<T> parser;

    EachWord(String placeholder, Parser<T> parser) {
      super(placeholder);
      this.parser = parser;
    }

    @Override
    List<T> parse(List<String> words) throws ConfigException {
      List<T> values = new ArrayList<>();
      for (String word : words) {
        if (!word.isEmpty()) {
          values.add(parser.parse(word));
        }
      }
      return List.copyOf(values);
    }

    @Override
    String format(List<T> values) {
      return String.join(" ", values.stream().map(String::valueOf).toList());
    }
  }

  static ValueType<Integer> port() {
    return integer(0, 65_535);
  }

  static ValueType<Integer> integer(int min, int max) {
    return oneWord("N", word -> (int) requireLong(word, min, max));
  }

  /** A version at which this release serves. */
  static ValueType<Integer> clusterVersion() {
    return oneWord(
        "N",
        word -> {
          int version = (int) requireLong(word, Integer.MIN_VALUE, Integer.MAX_VALUE);
          if (version >= 0 && version < ClusterVersion.FLOOR) {
            throw new ConfigException(
                ("this release serves only at cluster version %d or later. Remove the setting, or"
                        + " raise it to %d, which still allows a downgrade to %s")
                    .formatted(
                        ClusterVersion.FLOOR, ClusterVersion.FLOOR, ClusterVersion.FLOOR_RELEASE));
          }
          return (int) requireLong(word, ClusterVersion.FLOOR, ClusterVersion.LATEST);
        });
  }

  /** A number that is not negative, for a directive whose released type is text. */
  static ValueType<String> digits() {
    return oneWord("N", word -> Long.toString(requireLong(word, 0, Long.MAX_VALUE)));
  }

  /** A positive number, or {@code auto}. */
  static ValueType<Integer> nodeNumber() {
    return oneWord(
        "N|auto",
        word ->
            word.equalsIgnoreCase("auto")
                ? Directives.AUTO
                : (int) requireLong(word, 1, Integer.MAX_VALUE),
        value -> value == Directives.AUTO ? "auto" : value.toString());
  }

  /** A number of event loops, or {@code auto}. */
  static ValueType<Integer> loopCount(int max) {
    return oneWord(
        "N|auto",
        word -> word.equalsIgnoreCase("auto") ? Sizing.AUTO_LOOPS : (int) requireLong(word, 0, max),
        value -> value == Sizing.AUTO_LOOPS ? "auto" : value.toString());
  }

  /** Sixteen hexadecimal digits, or nothing. */
  static ValueType<String> clusterIdentity() {
    return oneWord(
        "HEX",
        word -> {
          if (!word.matches("([0-9a-fA-F]{16})?")) {
            throw new ConfigException(
                "'" + word + "' is not a cluster's identity (expected: 16 hexadecimal digits)");
          }
          return word;
        });
  }

  /** A date in UTC, or a time with its zone. An empty word is {@link Instant#MAX}. */
  static ValueType<Instant> deadline() {
    return oneWord(
        "DATE",
        word -> {
          try {
            String time = word.contains("T") ? word : word + "T00:00:00Z";
            return word.isEmpty() ? Instant.MAX : Instant.parse(time);
          } catch (DateTimeParseException e) {
            throw new ConfigException(
                "'"
                    + word
                    + "' is not a date (expected: such as 2027-01-31 or 2027-01-31T12:00:00Z)");
          }
        },
        time -> time.equals(Instant.MAX) ? "" : time.toString());
  }

  /** Bytes, with the units of redis.conf: k = 1000, kb = 1024 and so on. */
  static ValueType<Long> memory(long min, long max) {
    return oneWord(
        "BYTES",
        word -> {
          long bytes = memoryValue(word);
          requireRange(bytes, min, max);
          return bytes;
        });
  }

  static ValueType<Boolean> yesNo() {
    return oneWord(
        "yes|no",
        word -> {
          if (word.equalsIgnoreCase("yes")) {
            return true;
          }
          if (word.equalsIgnoreCase("no")) {
            return false;
          }
          throw new ConfigException("argument must be 'yes' or 'no'");
        },
        value -> value ? "yes" : "no");
  }

  static ValueType<String> choice(String... choices) {
    return oneWord(
        String.join("|", choices),
        word -> {
          for (String choice : choices) {
            if (choice.equalsIgnoreCase(word)) {
              return choice;
            }
          }
          throw new ConfigException(
              "argument(s) must be one of the following: " + String.join(", ", choices));
        });
  }

  static ValueType<String> text(String placeholder) {
    return oneWord(placeholder, word -> word);
  }

  /** A password, of which only the hash is kept. */
  static ValueType<String> passwordHash() {
    return oneWord("PASSWORD", PasswordHash::hashed);
  }

  /** The words of each line of a repeated directive. CONFIG GET does not show them. */
  static ValueType<List<List<String>>> secretLines(String placeholder) {
    return new ValueType<>(placeholder) {
      @Override
      List<List<String>> parse(List<String> words) {
        return String.join("", words).isEmpty() ? List.of() : List.of(List.copyOf(words));
      }

      @Override
      String format(List<List<String>> value) {
        return "";
      }

      @Override
      boolean isList() {
        return true;
      }

      @Override
      List<List<String>> add(List<List<String>> earlier, List<List<String>> later) {
        return Stream.concat(earlier.stream(), later.stream()).toList();
      }
    };
  }

  static ValueType<List<String>> words(String placeholder) {
    return new ValueType<>(placeholder) {
      @Override
      List<String> parse(List<String> words) {
        return words.size() == 1 && words.get(0).isEmpty() ? List.of() : List.copyOf(words);
      }

      @Override
      String format(List<String> value) {
        return String.join(" ", value);
      }
    };
  }

  static ValueType<List<PublicHost>> publicHosts() {
    return new EachWord<>("NAME[:PORT] …", PublicHost::parse);
  }

  /** An HTTP or HTTPS address, or nothing. */
  static ValueType<String> httpUrl() {
    return oneWord(
        "URL",
        word -> {
          if (word.isEmpty() || (word.matches("https?://.*") && hasHost(word))) {
            return word;
          }
          throw new ConfigException("argument must be a URL that begins with http:// or https://");
        });
  }

  private static boolean hasHost(String url) {
    try {
      return new URI(url).getHost() != null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** The permission bits of a file, in octal. */
  static ValueType<Integer> permissions() {
    return oneWord(
        "OCTAL",
        word -> {
          if (!word.matches("0*[0-7]{1,3}")) {
            throw new ConfigException("argument must be an octal number between 0 and 777");
          }
          return Integer.parseInt(word, 8);
        },
        Integer::toOctalString);
  }

  /** Members of the cluster, on one line or on several. */
  static ValueType<List<MemberAddress>> members() {
    return new EachWord<>("ID@HOST:REDIRECT:PROXY:PEER:ADMIN …", MemberAddress::parse) {
      @Override
      boolean isList() {
        return true;
      }

      @Override
      List<MemberAddress> add(List<MemberAddress> earlier, List<MemberAddress> later) {
        return Stream.concat(earlier.stream(), later.stream()).toList();
      }
    };
  }

  /** Peers, separated by spaces or commas. */
  static ValueType<List<PeerAddress>> peers() {
    return new EachWord<>("HOST:PORT …", PeerAddress::parse) {
      @Override
      List<PeerAddress> parse(List<String> words) throws ConfigException {
        return super.parse(List.of(String.join(" ", words).split("[\\s,]+", -1)));
      }
    };
  }

  /** The value of a shared setting, as CONFIG SET takes it and CONFIG GET shows it. */
  static ValueType<String> shared(SharedSetting setting, String placeholder) {
    return new ValueType<>(placeholder) {
      @Override
      boolean takesSeveralWords() {
        return false; // The setting splits its own text.
      }

      @Override
      String parse(List<String> words) throws ConfigException {
        try {
          String text = String.join(" ", words);
          // A variable may have kept its quotes, or the end of its line.
          return setting.normalize(
              setting.isList() ? text : String.join(" ", PatternList.parse(text)));
        } catch (CommandException e) {
          throw new ConfigException(e.reply().replaceFirst("^ERR (CONFIG SET .*? - )?", ""));
        }
      }

      @Override
      boolean isList() {
        return setting.isList();
      }

      @Override
      String add(String earlier, String later) throws ConfigException {
        // A line of its own that names all keys is no misread, and includes the earlier lines.
        return isList() && !later.equals("*") ? parse(List.of(earlier, later)) : later;
      }
    };
  }

  /** The letters of {@code notify-keyspace-events}. */
  static ValueType<KeyEventFlags> keyEvents() {
    return new ValueType<>("LETTERS") {
      @Override
      KeyEventFlags parse(List<String> words) throws ConfigException {
        NotificationFlags flags = NotificationFlags.parse(String.join(" ", words));
        if (flags == null) {
          throw new ConfigException(NotificationFlags.INVALID);
        }
        return new KeyEventFlags(flags);
      }
    };
  }

  /** {@code class hard soft seconds}, for one class or several, as Redis writes them. */
  static ValueType<OutputLimits> outputLimits() {
    return new ValueType<>("CLASS HARD SOFT SECONDS …") {
      @Override
      OutputLimits parse(List<String> words) throws ConfigException {
        return OutputLimits.parse(words);
      }

      @Override
      boolean isList() {
        return true;
      }

      @Override
      OutputLimits add(OutputLimits earlier, OutputLimits later) {
        return earlier.with(later);
      }
    };
  }

  /**
   * Reads a number with a unit in upper or lower case. A fraction such as {@code 1.5gb} is rounded
   * down to whole bytes.
   */
  static long memoryValue(String word) throws ConfigException {
    Matcher matcher = MEMORY.matcher(word.toLowerCase(Locale.ROOT));
    if (matcher.matches()) {
      long unit = SettingText.unitBytes(matcher.group(3));
      boolean isWhole = matcher.group(2) == null;
      BigDecimal bytes =
          new BigDecimal(matcher.group(1) + (isWhole ? "" : matcher.group(2)))
              .multiply(BigDecimal.valueOf(unit));
      if ((isWhole || unit > 1) && bytes.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0) {
        return bytes.longValue();
      }
    }
    throw new ConfigException(
        "argument must be a memory value",
        ": '" + word + "' (expected: bytes, or a number with k, kb, m, mb, g or gb, as in 100mb)");
  }

  static long requireLong(String word, long min, long max) throws ConfigException {
    long value;
    try {
      value = Long.parseLong(word);
    } catch (NumberFormatException e) {
      throw new ConfigException("argument couldn't be parsed into an integer");
    }
    requireRange(value, min, max);
    return value;
  }

  private static void requireRange(long value, long min, long max) throws ConfigException {
    if (value < min || value > max) {
      throw new ConfigException("argument must be between " + min + " and " + max + " inclusive");
    }
  }
}
