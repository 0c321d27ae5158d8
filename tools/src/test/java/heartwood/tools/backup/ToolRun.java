package heartwood.tools.backup;

import static java.lang.StackWalker.Option.RETAIN_CLASS_REFERENCE;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tools.Main;
import heartwood.tools.console.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.Isolated;

/** A run of {@code heartwood} in this JVM, and all that it printed. */
public record ToolRun(int exitCode, String text) {
  public static ToolRun of(Object... words) {
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text, true);
    String[] arguments = Stream.of(words).map(String::valueOf).toArray(String[]::new);
    int exitCode = Main.commandLineFor(arguments).setOut(writer).setErr(writer).execute(arguments);
    return new ToolRun(exitCode, text.toString());
  }

  /** Also captures {@code System.out}, so no other test may run meanwhile. */
  public static String allOutput(Object... words) {
    Class<?> test = StackWalker.getInstance(RETAIN_CLASS_REFERENCE).getCallerClass();
    assertThat(test.getNestHost()).hasAnnotation(Isolated.class);
    PrintStream standard = System.out;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    System.setOut(new PrintStream(bytes, true, StandardCharsets.UTF_8));
    try {
      return of(words).text() + bytes.toString(StandardCharsets.UTF_8);
    } finally {
      System.setOut(standard);
    }
  }

  public static String succeeding(Object... words) {
    return of(words).requireExit(ExitCode.OK);
  }

  public static String failing(Object... words) {
    return of(words).requireExit(ExitCode.FAILED);
  }

  public String requireExit(int expected) {
    assertThat(exitCode).as(text).isEqualTo(expected);
    assertThat(text).doesNotContain("internal error");
    return text;
  }
}
