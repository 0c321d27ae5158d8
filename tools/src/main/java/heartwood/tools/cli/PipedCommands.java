package heartwood.tools.cli;

import heartwood.tools.client.RedisClient;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Terminals;
import java.io.IOException;

/** Commands on a standard input that is a pipe or a file, one per line. Stateless. */
public final class PipedCommands {
  private PipedCommands() {}

  /** Waits for the first byte. Returns false if the input is a terminal, empty or unreadable. */
  public static boolean await() {
    if (Terminals.isInput()) {
      return false;
    }
    try {
      Stdio.in().mark(1);
      boolean hasByte = Stdio.in().read() >= 0;
      Stdio.in().reset();
      return hasByte;
    } catch (IOException e) {
      return false; // nohup makes the input unreadable.
    }
  }

  /** Executes all commands, and prints their replies as the prompt does. Returns the exit code. */
  public static int run(RedisClient client) throws IOException {
    return new Shell(client, OutputForm.LABELLED, Stdio.out(), false).executeLines(false);
  }
}
