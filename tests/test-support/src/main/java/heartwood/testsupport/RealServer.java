package heartwood.testsupport;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The servers that tests compare with or import from, each in one version. Debian 12 has the first.
 * {@code .ci/install-servers} installs the others into a directory, which the environment variable
 * {@code HEARTWOOD_TEST_SERVERS} names. Thread-safe.
 */
@SuppressWarnings("ImmutableEnumChecker") // Versions only caches what the programs print.
public enum RealServer {
  /** {@code -Dredis.server=PATH} replaces it by another program, of any version. */
  REDIS_7_0("redis-server", "7.0", "^Redis server v=7\\.0\\.", "--version"),
  REDIS_8_8("redis/bin/redis-server", "8.8", "^Redis server v=8\\.8\\.", "--version"),
  VALKEY_9_1("valkey/bin/valkey-server", "9.1", "^Valkey server v=9\\.1\\.", "--version"),
  KVROCKS("kvrocks/bin/kvrocks", "2.14", "version 2\\.14\\.", "--version"),
  SEAWEEDFS("seaweedfs/bin/weed", "of SeaweedFS 4", "version \\w+ 4\\.", "version"),
  /** Not a server: a Python whose redis-py has RESP3. */
  REDIS_PY(
      "redis-py/bin/python",
      "with redis-py 7",
      "^7\\.",
      "-c",
      "import redis; print(redis.__version__)"),
  /** Not a server: the Java of the image. */
  JAVA_25("java25/bin/java", "25", "version \"25[.\"]", "-version");

  private final String path;
  private final Versions versions;

  RealServer(String path, String description, String valid, String... versionArguments) {
    this.path = path;
    this.versions = new Versions(description, valid, versionArguments);
  }

  /**
   * Returns the program to start, from that directory or from anywhere on the PATH. See {@link
   * Installed} if no program has the right version.
   */
  public String program() {
    String replacement = System.getProperty("redis.server");
    if (this == REDIS_7_0 && replacement != null) {
      return replacement;
    }
    String name = path.substring(path.lastIndexOf('/') + 1);
    Stream<Path> installed =
        Stream.ofNullable(System.getenv("HEARTWOOD_TEST_SERVERS"))
            .map(directory -> Path.of(directory, path))
            .filter(Files::isExecutable);
    Stream<Path> candidates = Stream.concat(installed, Installed.onPath(name));
    return versions.choose(name, candidates.toList()).toAbsolutePath().toString();
  }
}
