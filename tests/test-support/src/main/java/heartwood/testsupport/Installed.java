package heartwood.testsupport;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks for what tests need, but Maven does not bring. Each check skips the calling test, with a
 * reason for {@link SkipReport}. In CI, a missing program fails the test instead. Stateless.
 */
public final class Installed {
  /** The Python that sees the system's packages. */
  public static final String PYTHON = "/usr/bin/python3";

  private static final Versions REDIS_TOOLS =
      new Versions(
          "of Redis 7.0, Redis 8.8 or Valkey 9.1",
          "redis-\\w+ (7\\.0|8\\.8)\\.|valkey-\\w+ 9\\.1\\.",
          "--version");

  /** The programs whose options or output depend on their version. */
  private static final Map<String, Versions> VERSIONS =
      Map.ofEntries(
          Map.entry("redis-cli", REDIS_TOOLS),
          Map.entry("redis-benchmark", REDIS_TOOLS),
          Map.entry("redis-check-rdb", new Versions("of Redis 7.0", "rdb 7\\.0\\.", "--version")),
          Map.entry("openssl", new Versions("of OpenSSL 3", "^OpenSSL 3\\.", "version")),
          Map.entry("etcd", new Versions("3.4", "Version: 3\\.4\\.", "--version")),
          Map.entry("promtool", new Versions("of Prometheus 2", "version 2\\.", "--version")),
          Map.entry("haproxy", new Versions("2.6 to 3", "version (2\\.[6-9]|3\\.)", "-v")),
          Map.entry(
              "node",
              new Versions(
                  "20.19, or 22.7 or newer",
                  "^v(20\\.(19|[2-9]\\d)|22\\.([7-9]|\\d\\d)|2[3-9]|[3-9]\\d)\\.",
                  "--version")),
          Map.entry(
              PYTHON,
              new Versions(
                  "with redis-py 4.3",
                  "^4\\.3\\.",
                  "-c",
                  "import redis; print(redis.__version__)")));

  private Installed() {}

  /**
   * Requires a program, in a version that the tests are valid for.
   *
   * @param program a name on the PATH, or an absolute path
   */
  public static void require(String program) {
    List<Path> first = onPath(program).limit(1).toList();
    Versions versions = VERSIONS.get(program);
    if (versions == null) {
      require(!first.isEmpty(), program);
    } else {
      versions.choose(program, first);
    }
  }

  /** The same for something that is not a program. */
  public static void require(boolean isInstalled, String name) {
    if ("true".equals(System.getenv("CI"))) {
      assertTrue(isInstalled, "needs " + name);
    }
    assumeTrue(isInstalled, "needs " + name);
  }

  /** Linux has all of 127.0.0.0/8. macOS has only 127.0.0.1, unless its user adds more. */
  public static void requireLoopback(String... addresses) {
    for (String address : addresses) {
      try {
        new ServerSocket(0, 1, InetAddress.getAllByName(address)[0]).close();
      } catch (IOException e) {
        abort("needs the loopback address " + address);
      }
    }
  }

  /**
   * For comparisons with a C program. Heartwood's floats are those of Redis on Linux and x86-64.
   * Elsewhere, {@code long double} has another width, and the C library rounds and prints
   * differently.
   */
  public static void requireReferenceFloats() {
    assumeTrue(
        System.getProperty("os.name").equals("Linux")
            && System.getProperty("os.arch").equals("amd64"),
        "needs Linux on x86-64, to compare floats with a C program");
  }

  /** All programs of this name, in the order of the PATH. */
  static Stream<Path> onPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .map(directory -> Path.of(directory).resolve(program))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file));
  }
}
