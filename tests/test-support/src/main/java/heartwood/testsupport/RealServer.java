package heartwood.testsupport;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;

/**
 * The servers that tests compare with or import from. Debian has only the first. {@code
 * .ci/install-servers} installs the others into a directory, which the environment variable {@code
 * HEARTWOOD_TEST_SERVERS} names. Immutable.
 */
public enum RealServer {
  /** The redis-server on the PATH, or the program that {@code -Dredis.server=PATH} names. */
  INSTALLED(System.getProperty("redis.server", "redis-server")),
  REDIS_8_8("redis/bin/redis-server"),
  VALKEY_9_1("valkey/bin/valkey-server"),
  KVROCKS("kvrocks/bin/kvrocks"),
  SEAWEEDFS("seaweedfs/bin/weed"),
  /** Not a server: a Python whose redis-py has RESP3. */
  REDIS_PY("redis-py/bin/python");

  private static final String VARIABLE = "HEARTWOOD_TEST_SERVERS";

  private final String path;

  RealServer(String path) {
    this.path = path;
  }

  /**
   * Returns the program to start. Without the variable, a test of a newer server is skipped. See
   * {@link Installed} for a program that is missing.
   */
  public String program() {
    String program = path;
    if (this != INSTALLED) {
      String directory = System.getenv().getOrDefault(VARIABLE, "");
      assumeTrue(!directory.isEmpty(), this + " needs " + VARIABLE + ": see .ci/install-servers");
      program = Path.of(directory, path).toAbsolutePath().toString();
    }
    Installed.require(program);
    return program;
  }
}
