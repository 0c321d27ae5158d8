package heartwood.tests.compat;

import heartwood.testsupport.Installed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Runs the programs in {@code src/test/js}, which use real Node.js clients. Stateless. */
public final class NodeScript {
  private static final Path DIRECTORY = Path.of("src", "test", "js");

  private NodeScript() {}

  /** Runs a program to its end, which must be a success, and returns what it printed. */
  public static String run(String file, Object... arguments) {
    return requireInstalled()
        .run(Stream.concat(Stream.of(DIRECTORY.resolve(file)), Stream.of(arguments)).toArray());
  }

  /** Skips the test unless Node.js and the clients are installed. */
  static RedisTool requireInstalled() {
    RedisTool node = RedisTool.require("node");
    Installed.require(
        Files.isDirectory(DIRECTORY.resolve("node_modules")),
        "the result of npm ci in tests/" + DIRECTORY);
    return node;
  }
}
