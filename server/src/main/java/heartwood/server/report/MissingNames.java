package heartwood.server.report;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.resp.Request;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands that Redis or Valkey has, and this server lacks. Reports name only these, because
 * any other unknown word may be a mistyped password. Stateless.
 */
final class MissingNames {
  private static final int MAX_WORD_BYTES = 32;

  /** In capitals, with a space before a subcommand. */
  static final Set<String> ALL = read();

  private MissingNames() {}

  /** The listed command that a request calls, or null. */
  static @Nullable String of(Request request) {
    return among(ALL, request);
  }

  /** The same for other names of that form. */
  static @Nullable String among(Set<String> names, Request request) {
    String name = word(request, 0);
    if (!names.contains(name) && request.count() > 1) {
      name += " " + word(request, 1);
    }
    return names.contains(name) ? name : null;
  }

  /**
   * The name of a request that no command takes, as INFO writes names; empty if it may be a secret.
   *
   * @param known its container, or the command that it calls on the ports for data
   */
  static String shown(Request request, @Nullable CommandSpec known) {
    String missing = of(request);
    if (missing != null) {
      return missing.replace(' ', '|').toLowerCase(Locale.ROOT);
    }
    if (known != null) {
      return known.name();
    }
    return word(request, 0).equals("SENTINEL") ? "sentinel" : "";
  }

  private static String word(Request request, int argument) {
    return request.length(argument) > MAX_WORD_BYTES
        ? ""
        : new String(Arguments.bytesOf(request, argument), US_ASCII).toUpperCase(Locale.ROOT);
  }

  private static Set<String> read() {
    try (InputStream in = MissingNames.class.getResourceAsStream("missing-commands.txt")) {
      return new String(requireNonNull(in).readAllBytes(), US_ASCII)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .flatMap(line -> Stream.of(line.split(" ", -1)))
          .map(name -> name.replace('|', ' ').toUpperCase(Locale.ROOT))
          .collect(Collectors.toUnmodifiableSet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
