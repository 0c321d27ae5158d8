package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Installed;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A program of Redis' own, as users run it. Immutable. */
final class RedisTool {
  private static final int MAX_SECONDS = 300;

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
    Path in = write(input);
    try {
      return finish(start(in.toFile(), arguments), 0, arguments);
    } finally {
      in.toFile().delete();
    }
  }

  /** Runs it until it ends, however, but not for longer than this; returns what it printed. */
  String runFor(int millis, Object... arguments) {
    Path in = write("");
    try {
      return finish(start(in.toFile(), arguments), millis, arguments);
    } finally {
      in.toFile().delete();
    }
  }

  /** Runs it until what it printed holds the pattern, then ends it; returns what it printed. */
  String runUntil(String pattern, Object... arguments) {
    Path in = write("");
    Process process = start(in.toFile(), arguments);
    watch(process, 0);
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
      in.toFile().delete();
    }
    throw new AssertionError(name + " " + List.of(arguments) + " ended early:\n" + output);
  }

  private Process start(File input, Object... arguments) {
    List<String> command = new ArrayList<>();
    if (isUnbuffered) {
      command.addAll(List.of("stdbuf", "-oL"));
    }
    command.add(name);
    for (Object argument : arguments) {
      command.add(argument.toString());
    }
    try {
      return new ProcessBuilder(command).redirectErrorStream(true).redirectInput(input).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path write(String input) {
    try {
      return Files.writeString(Files.createTempFile("heartwood", ".in"), input);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String finish(Process process, int millis, Object... arguments) {
    String what = name + " " + List.of(arguments);
    watch(process, millis);
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      int code = process.waitFor();
      if (millis == 0) {
        assertThat(code).as("exit code of " + what + "\n" + output).isZero();
      }
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    } finally {
      process.destroyForcibly();
    }
  }

  private static void watch(Process process, int millis) {
    Thread watch = new Thread(() -> endAfter(process, millis), "watch");
    watch.setDaemon(true);
    watch.start();
  }

  /** A tool that hangs fails by its exit code. */
  private static void endAfter(Process process, int millis) {
    long bound = millis == 0 ? TimeUnit.SECONDS.toMillis(MAX_SECONDS) : millis;
    try {
      if (!process.waitFor(bound, TimeUnit.MILLISECONDS)) {
        process.destroy();
        if (!process.waitFor(2, TimeUnit.SECONDS)) {
          process.destroyForcibly();
        }
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
    }
  }
}
