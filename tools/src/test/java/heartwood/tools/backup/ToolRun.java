package heartwood.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Printed;
import heartwood.tools.Main;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import java.io.InputStream;
import java.util.stream.Stream;

/** A run of {@code heartwood} in this JVM, and all that it printed. */
public record ToolRun(int exitCode, String text) {
  public static ToolRun of(Object... words) {
    Printed text = new Printed();
    int exitCode = Stdio.redirect(text, () -> execute(words));
    return new ToolRun(exitCode, text.toString());
  }

  /** Leaves out standard error, where a slow run reports its progress. */
  public static String standardOutput(Object... words) {
    Printed out = new Printed();
    Stdio.redirect(InputStream.nullInputStream(), out, Stdio.err(), () -> execute(words));
    return out.toString();
  }

  private static int execute(Object[] words) {
    return Main.execute(Stream.of(words).map(String::valueOf).toArray(String[]::new));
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
