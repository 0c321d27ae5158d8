package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Await;
import heartwood.testsupport.Printed;
import heartwood.tools.Main;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A run of the {@code heartwood} command, on a thread of this JVM. Thread-safe. */
final class ToolRun implements AutoCloseable {
  private final Printed output;
  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
  private final Thread thread;

  ToolRun(Object... arguments) {
    this(line -> {}, arguments);
  }

  /** A run that passes each line of its output to a listener, which may block the run. */
  static ToolRun observed(Consumer<String> onLine, Object... arguments) {
    return new ToolRun(onLine, arguments);
  }

  private ToolRun(Consumer<String> onLine, Object[] arguments) {
    String[] words = Arrays.stream(arguments).map(Object::toString).toArray(String[]::new);
    output = new Printed(onLine);
    thread = new Thread(() -> exitCode.complete(Stdio.redirect(output, () -> Main.execute(words))));
    thread.setUncaughtExceptionHandler((failed, cause) -> exitCode.completeExceptionally(cause));
    thread.start();
  }

  /** Waits for the end, and returns what it has printed. */
  String expect(int wantedExitCode) {
    assertThat(awaitExitCode()).as(output.toString()).isEqualTo(wantedExitCode);
    return output.toString();
  }

  /** The same for an undo that may leave keys possibly wrong. Its exit code must say whether. */
  String expectVerdict() {
    awaitExitCode();
    String text = output.toString();
    String last = text.substring(Math.max(0, text.lastIndexOf("  to check           ")));
    if (text.contains("No write in the interval matches")) {
      return expect(ExitCode.FAILED);
    }
    return expect(
        last.startsWith("  to check           0 keys\n") ? ExitCode.OK : ExitCode.POSSIBLY_WRONG);
  }

  int awaitExitCode() {
    Await.until(() -> "the end of:\n" + output, Client.BOUND, exitCode::isDone);
    return exitCode.join();
  }

  boolean hasEnded() {
    return exitCode.isDone();
  }

  void awaitOutput(String text) {
    await(text, () -> output.toString().contains(text));
  }

  /** Waits for a condition, and fails if the run ends before. */
  void await(String what, BooleanSupplier condition) {
    Supplier<String> description = () -> what + ", after:\n" + output;
    Await.until(description, Client.BOUND, () -> exitCode.isDone() || condition.getAsBoolean());
    assertThat(exitCode).as(description).isNotDone();
  }

  /** Stops it without ending its import, as Ctrl-C does. */
  @Override
  public void close() {
    thread.interrupt();
    Await.until("the tool stops", Client.BOUND, exitCode::isDone);
  }
}
