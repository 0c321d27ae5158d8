package heartwood.engine.command;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.RealServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Conversations as text files: each command after a {@code >}, and its reply on the next line. An
 * empty line ends a block. A block that begins with {@code # ours} is not for the real Redis; there
 * {@code ADVANCE ms} moves the clock. One that begins like {@code # needs SET IFEQ} is only for a
 * server that has this command and option. With {@code -Dscript.rewrite=true} our replies become
 * the expected ones.
 */
class CommandScriptTest {
  private static final Path SCRIPTS = Path.of("src/test/resources/heartwood/engine/command");
  private static final String OURS = "# ours";
  private static final String NEEDS = "# needs ";
  private static final String PROMPT = "> ";

  static Stream<Path> scripts() throws IOException {
    try (Stream<Path> files = Files.list(SCRIPTS)) {
      return files.filter(file -> file.toString().endsWith(".script")).sorted().toList().stream();
    }
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void everyCommandRepliesAsTheScriptSays(Path script) throws IOException {
    String expected = Files.readString(script);

    String actual;
    try (DataServer server = new DataServer()) {
      actual = run(expected, server);
      assertThat(server.executor.internalErrors()).isZero();
    }

    if (Boolean.getBoolean("script.rewrite")) {
      Files.writeString(script, actual);
    } else {
      assertThat(actual).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void redis70RepliesTheSame(Path script) throws IOException {
    String expected = Files.readString(script);

    String actual;
    try (RealRedis server = RealRedis.start()) {
      actual = run(expected, server);
    }

    assertThat(actual).isEqualTo(expected);
  }

  /** The other blocks have the replies of Redis 7.0, some of which later servers have changed. */
  @ParameterizedTest
  @EnumSource(names = {"REDIS_8_8", "VALKEY_9_1"})
  void newerServersReplyTheSameToTheirNewCommands(RealServer newer) throws IOException {
    List<String> blocks = new ArrayList<>();
    for (Path script : scripts().toList()) {
      blocks.addAll(List.of(Files.readString(script).strip().split("\n\n+", -1)));
    }

    try (RealRedis server = RealRedis.start(newer)) {
      assertThat(blocks)
          .filteredOn(block -> block.startsWith(NEEDS) && isFor(server, block))
          .isNotEmpty()
          .allSatisfy(block -> assertThat(runBlock(block, server)).isEqualTo(block));
    }
  }

  private static String run(String script, Server server) {
    List<String> blocks = new ArrayList<>();
    for (String block : script.strip().split("\n\n+", -1)) {
      boolean isComment = block.lines().allMatch(line -> line.startsWith("#"));
      boolean isSkipped = server instanceof RealRedis redis && !isFor(redis, block);
      blocks.add(isComment || isSkipped ? block : runBlock(block, server));
    }
    return String.join("\n\n", blocks) + "\n";
  }

  private static boolean isFor(RealRedis redis, String block) {
    return !block.startsWith(OURS)
        && (!block.startsWith(NEEDS)
            || redis.has(block.substring(NEEDS.length(), block.indexOf('\n'))));
  }

  /** The block with the replies that the server gives now. */
  private static String runBlock(String block, Server server) {
    List<String> lines = new ArrayList<>();
    for (String line : block.split("\n", -1)) {
      if (line.startsWith(PROMPT)) {
        String words = line.substring(PROMPT.length());
        byte[][] command = CommandLine.parse(words);
        lines.add(line);
        lines.add(Replies.normalized(command, call(server, words, command)));
      } else if (line.startsWith("#")) {
        lines.add(line);
      }
    }
    return String.join("\n", lines);
  }

  private static Object call(Server server, String line, byte[][] command) {
    if (line.startsWith("ADVANCE ") && server instanceof DataServer ours) {
      ours.stampMillis += Long.parseLong(line.substring(8));
      return "OK";
    }
    return server.call(command);
  }
}
