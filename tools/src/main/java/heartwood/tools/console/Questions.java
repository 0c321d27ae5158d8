package heartwood.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Asks the user, and reads the answers from standard input. It reads ahead, so all questions of a
 * run must share one instance. Confined to one thread.
 */
public final class Questions {
  private final BufferedReader in = new BufferedReader(new InputStreamReader(Stdio.in(), UTF_8));
  private final PrintWriter out;

  public Questions(PrintWriter out) {
    this.out = out;
  }

  /** Only "y" and "yes" confirm, in upper or lower case. */
  public boolean confirm(String question) throws IOException {
    String answer = ask(question + " [y/N] ");
    return "y".equals(answer) || "yes".equals(answer);
  }

  /** Returns the answer in lower case, or null at the end of the input. */
  public @Nullable String ask(String question) throws IOException {
    out.print(question);
    out.flush();
    String answer = in.readLine();
    return answer == null ? null : answer.strip().toLowerCase(Locale.ROOT);
  }
}
