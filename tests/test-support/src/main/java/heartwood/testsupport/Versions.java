package heartwood.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The versions of a program that tests are valid for. A name is not enough: {@code redis-server}
 * may be Valkey, and {@code openssl} may be LibreSSL. Thread-safe.
 */
final class Versions {
  private static final Pattern NUMBERED = Pattern.compile("^.{0,40}?\\d+(\\.\\d+)+");

  private final Map<Path, String> banners = new ConcurrentHashMap<>();
  private final String description;
  private final Pattern valid;
  private final List<String> arguments;

  /**
   * @param description follows the program's name in the reason of a skip
   * @param valid occurs in the output of a valid version
   * @param arguments make the program print its version
   */
  Versions(String description, String valid, String... arguments) {
    this.description = description;
    this.valid = Pattern.compile(valid);
    this.arguments = List.of(arguments);
  }

  /** Returns the first candidate with a valid version. See {@link Installed} if there is none. */
  Path choose(String name, List<Path> candidates) {
    Optional<Path> chosen =
        candidates.stream().filter(program -> valid.matcher(banner(program)).find()).findFirst();
    String found =
        candidates.stream()
            .limit(1)
            .flatMap(program -> NUMBERED.matcher(banner(program)).results())
            .map(version -> " (found " + version.group() + ")")
            .findFirst()
            .orElse("");
    Installed.require(chosen.isPresent(), name + " " + description + found);
    return chosen.orElseThrow();
  }

  private String banner(Path program) {
    return banners.computeIfAbsent(program, this::run);
  }

  private String run(Path program) {
    try {
      Process process =
          new ProcessBuilder(Stream.concat(Stream.of("" + program), arguments.stream()).toList())
              .redirectErrorStream(true)
              .start();
      process.getOutputStream().close();
      return new String(process.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      return ""; // A program that cannot start has no valid version.
    }
  }
}
