package heartwood.tests.compat;

import heartwood.testsupport.Installed;
import heartwood.testsupport.ProcessRun;
import heartwood.testsupport.ScratchDirectory;
import heartwood.testsupport.Unchecked;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A program of Redis' own, as users run it. Immutable. */
final class RedisTool {
  private static final Duration BOUND = Duration.ofMinutes(5);

  private final String name;

  private final boolean isUnbuffered;

  private RedisTool(String name, boolean isUnbuffered) {
    this.name = name;
    this.isUnbuffered = isUnbuffered;
  }

  /** The same, made to print each line at once: else what it printed would be lost at its end. */
  RedisTool unbuffered() {
    require("stdbuf");
    return new RedisTool(name, true);
  }

  /** Skips the test that asks for it where it is not installed; on CI that is a failure. */
  static RedisTool require(String name) {
    Installed.require(name);
    return new RedisTool(name, false);
  }

  /** Runs it to its end, which must be a success, and returns all that it printed. */
  String run(Object... arguments) {
    return runWithInput("", arguments);
  }

  String runWithInput(String input, Object... arguments) {
    try (ScratchDirectory scratch = ScratchDirectory.create("input")) {
      Path file = Unchecked.get(() -> Files.writeString(scratch.path().resolve("input"), input));
      return ProcessRun.of(builder(arguments).redirectInput(file.toFile()), BOUND).requireSuccess();
    }
  }

  /** Runs it to its end, with any exit code, and returns what it printed. */
  String tryRun(Object... arguments) {
    return ProcessRun.of(builder(arguments), BOUND).output();
  }

  /** Runs it until what it printed holds the pattern, then ends it; returns what it printed. */
  String runUntil(String pattern, Object... arguments) {
    Process process = Unchecked.get(builder(arguments).redirectErrorStream(true)::start);
    CompletableFuture.delayedExecutor(BOUND.toSeconds(), TimeUnit.SECONDS)
        .execute(process::destroyForcibly);
    Pattern wanted = Pattern.compile(pattern);
    StringBuilder output = new StringBuilder();
    try (Reader reader = process.inputReader(StandardCharsets.UTF_8)) {
      for (int next = reader.read(); next >= 0; next = reader.read()) {
        output.append((char) next);
        if (next == '\n' && wanted.matcher(output).find()) {
          return output.toString();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      process.destroyForcibly();
    }
    throw new AssertionError(name + " " + List.of(arguments) + " ended early:\n" + output);
  }

  private ProcessBuilder builder(Object... arguments) {
    List<String> command = new ArrayList<>();
    if (isUnbuffered) {
      command.addAll(List.of("stdbuf", "-oL"));
    }
    command.add(name);
    for (Object argument : arguments) {
      command.add(argument.toString());
    }
    return new ProcessBuilder(command);
  }
}
