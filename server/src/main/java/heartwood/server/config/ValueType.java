package heartwood.server.config;

import heartwood.server.command.settings.SettingText;
import heartwood.server.keyspace.KeyEventFlags;
import heartwood.server.users.PasswordHash;
import java.math.BigDecimal;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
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
  T add(T earlier, T later) {
    return later;
  }

  /** A type whose values are a single word, as for most directives. */
  private abstract static class OneWord<T> extends ValueType<T> {
    OneWord(String placeholder) {
      super(placeholder);
    }

    @Override
    final boolean takesSeveralWords() {
      return false;
    }

    @Override
    final T parse(List<String> words) throws ConfigException {
      if (words.size() != 1) {
        throw new ConfigException("wrong number of arguments");
      }
      return parse(words.get(0));
    }

    abstract T parse(String word) throws ConfigException;
  }

  static ValueType<Integer> port() {
    return integer(0, 65_535);
  }

  static ValueType<Integer> integer(int min, int max) {
    return new OneWord<>("N") {
      @Override
      Integer parse(String word) throws ConfigException {
        return (int) requireLong(word, min, max);
      }
    };
  }

  /** A number that is not negative, for a directive whose released type is text. */
  static ValueType<String> digits() {
    return new OneWord<>("N") {
      @Override
      String parse(String word) throws ConfigException {
        return Long.toString(requireLong(word, 0, Long.MAX_VALUE));
      }
    };
  }

  /** A positive number, or {@code auto}. */
  static ValueType<Integer> nodeNumber() {
    return new OneWord<>("N|auto") {
      @Override
      Integer parse(String word) throws ConfigException {
        return word.equalsIgnoreCase("auto")
            ? Directives.AUTO
            : (int) requireLong(word, 1, Integer.MAX_VALUE);
      }

      @Override
      String format(Integer value) {
        return value == Directives.AUTO ? "auto" : value.toString();
      }
    };
  }

  /** Sixteen hexadecimal digits, or nothing. */
  static ValueType<String> clusterIdentity() {
    return new OneWord<>("HEX") {
      @Override
      String parse(String word) throws ConfigException {
        if (!word.matches("([0-9a-fA-F]{16})?")) {
          throw new ConfigException(
              "'" + word + "' is not a cluster's identity (expected: 16 hexadecimal digits)");
        }
        return word;
      }
    };
  }

  /** Bytes, with the units of redis.conf: k = 1000, kb = 1024 and so on. */
  static ValueType<Long> memory(long min, long max) {
    return new OneWord<>("BYTES") {
      @Override
      Long parse(String word) throws ConfigException {
        long bytes = memoryValue(word);
        requireRange(bytes, min, max);
        return bytes;
      }
    };
  }

  static ValueType<Boolean> yesNo() {
    return new OneWord<>("yes|no") {
      @Override
      Boolean parse(String word) throws ConfigException {
        if (word.equalsIgnoreCase("yes")) {
          return true;
        }
        if (word.equalsIgnoreCase("no")) {
          return false;
        }
        throw new ConfigException("argument must be 'yes' or 'no'");
      }

      @Override
      String format(Boolean value) {
        return value ? "yes" : "no";
      }
    };
  }

  static ValueType<String> choice(String... choices) {
    return new OneWord<>(String.join("|", choices)) {
      @Override
      String parse(String word) throws ConfigException {
        for (String choice : choices) {
          if (choice.equalsIgnoreCase(word)) {
            return choice;
          }
        }
        throw new ConfigException(
            "argument(s) must be one of the following: " + String.join(", ", choices));
      }
    };
  }

  static ValueType<String> text(String placeholder) {
    return new OneWord<>(placeholder) {
      @Override
      String parse(String word) {
        return word;
      }
    };
  }

  /** A password, of which only the hash is kept. */
  static ValueType<String> passwordHash() {
    return new OneWord<>("PASSWORD") {
      @Override
      String parse(String word) {
        return PasswordHash.hashed(word);
      }
    };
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

  /** A value of several words. */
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
    return new ValueType<>("NAME[:PORT] …") {
      @Override
      List<PublicHost> parse(List<String> words) throws ConfigException {
        List<PublicHost> hosts = new ArrayList<>();
        for (String word : words) {
          if (!word.isEmpty()) {
            hosts.add(PublicHost.parse(word));
          }
        }
        return List.copyOf(hosts);
      }

      @Override
      String format(List<PublicHost> value) {
        return String.join(" ", value.stream().map(PublicHost::toString).toList());
      }
    };
  }

  /** An HTTP or HTTPS address, or nothing. */
  static ValueType<String> httpUrl() {
    return new OneWord<>("URL") {
      @Override
      String parse(String word) throws ConfigException {
        if (word.isEmpty() || (word.matches("https?://.*") && hasHost(word))) {
          return word;
        }
        throw new ConfigException("argument must be a URL that begins with http:// or https://");
      }
    };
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
    return new OneWord<>("OCTAL") {
      @Override
      Integer parse(String word) throws ConfigException {
        if (!word.matches("0*[0-7]{1,3}")) {
          throw new ConfigException("argument must be an octal number between 0 and 777");
        }
        return Integer.parseInt(word, 8);
      }

      @Override
      String format(Integer value) {
        return Integer.toOctalString(value);
      }
    };
  }

  /** Members of the cluster, on one line or on several. */
  static ValueType<List<MemberAddress>> members() {
    return new ValueType<>("ID@HOST:REDIRECT:PROXY:PEER:ADMIN …") {
      @Override
      List<MemberAddress> parse(List<String> words) throws ConfigException {
        List<MemberAddress> members = new ArrayList<>();
        for (String word : words) {
          if (!word.isEmpty()) {
            members.add(MemberAddress.parse(word));
          }
        }
        return Collections.unmodifiableList(members);
      }

      @Override
      boolean isList() {
        return true;
      }

      @Override
      List<MemberAddress> add(List<MemberAddress> earlier, List<MemberAddress> later) {
        List<MemberAddress> all = new ArrayList<>(earlier);
        all.addAll(later);
        return Collections.unmodifiableList(all);
      }

      @Override
      String format(List<MemberAddress> value) {
        return String.join(" ", value.stream().map(MemberAddress::toString).toList());
      }
    };
  }

  /** Peers, separated by spaces or commas. */
  static ValueType<List<PeerAddress>> peers() {
    return new ValueType<>("HOST:PORT …") {
      @Override
      List<PeerAddress> parse(List<String> words) throws ConfigException {
        List<PeerAddress> peers = new ArrayList<>();
        for (String word : String.join(" ", words).split("[\\s,]+", -1)) {
          if (!word.isEmpty()) {
            peers.add(PeerAddress.parse(word));
          }
        }
        return Collections.unmodifiableList(peers);
      }

      @Override
      String format(List<PeerAddress> value) {
        return String.join(" ", value.stream().map(PeerAddress::toString).toList());
      }
    };
  }

  /** The letters of {@code notify-keyspace-events}. */
  static ValueType<KeyEventFlags> keyEvents() {
    return new ValueType<>("LETTERS") {
      @Override
      KeyEventFlags parse(List<String> words) throws ConfigException {
        KeyEventFlags flags = KeyEventFlags.parse(String.join(" ", words));
        if (flags == null) {
          throw new ConfigException(KeyEventFlags.INVALID);
        }
        return flags;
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
