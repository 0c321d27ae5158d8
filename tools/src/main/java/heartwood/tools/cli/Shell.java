package heartwood.tools.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.Reply;
import heartwood.server.config.ByteOrderMarks;
import heartwood.storage.FileFault;
import heartwood.tools.client.RedisClient;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Executes commands one after the other and prints their replies. Confined to one thread, except
 * {@link #cancel}.
 */
final class Shell {
  private static final double SLOW_SECONDS = 0.5;
  private static final Set<String> ENDLESS = Set.of("subscribe", "psubscribe", "ssubscribe");

  private final RedisClient client;
  private final OutputForm form;
  private final PrintStream out;

  /** Whether a user is at the terminal. Then slow commands show their time. */
  private final boolean isInteractive;

  private final HistoryViews views;

  /** The last command, if it was held back with a warning. */
  private List<byte[]> warned = List.of();

  private volatile boolean isCancelled;

  Shell(RedisClient client, OutputForm form, PrintStream out, boolean isInteractive) {
    this.client = client;
    this.form = form;
    this.views = new HistoryViews(client);
    this.out = out;
    this.isInteractive = isInteractive;
  }

  /**
   * Executes one command.
   *
   * @return {@link ExitCode#FAILED} if there was no reply, or if {@code isStrict} and the reply was
   *     an error
   */
  int execute(List<byte[]> words, boolean isStrict) {
    long startNanos = System.nanoTime();
    boolean isAnswered = false;
    isCancelled = false;
    try {
      if (form == OutputForm.LABELLED && holdsBack(words)) {
        return ExitCode.FAILED;
      }
      Reply reply = client.call(words);
      isAnswered = true;
      boolean isError = reply instanceof Reply.SimpleError || reply instanceof Reply.BulkError;
      if (isError && isStrict) {
        Stdio.err().print(new String(OutputForm.RAW.format(reply), UTF_8).stripTrailing() + "\n");
        return ExitCode.FAILED;
      }
      printReplyTo(words, reply);
      PatternHint.print(words, reply, Stdio.err());
      double seconds = (System.nanoTime() - startNanos) / 1e9;
      if (isInteractive && seconds >= SLOW_SECONDS) {
        out.printf(Locale.ROOT, "(%.2fs)%n", seconds);
      }
      if (!isError) {
        remember(words);
        listen(words);
      }
      return ExitCode.OK;
    } catch (IOException e) {
      if (isCancelled) {
        out.println(isAnswered ? "" : "\nStopped waiting. The command may still be executed.");
      } else {
        tellLost(e);
      }
      return ExitCode.FAILED;
    } finally {
      if (isCancelled) {
        client.close();
      }
      out.flush();
    }
  }

  /** Ends the running command by closing its connection. The next command reconnects. */
  void cancel() {
    isCancelled = true;
    client.abort();
  }

  /** Whether the last command was cancelled. */
  boolean wasCancelled() {
    return isCancelled;
  }

  /** Executes commands from standard input, one per line. */
  int executeLines(boolean isStrict) throws IOException {
    return executeLines(Stdio.in(), isStrict);
  }

  /** Reads the lines as ISO 8859-1, which keeps every byte of a value as it is. */
  int executeLines(InputStream in, boolean isStrict) throws IOException {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(ByteOrderMarks.remove(in), ISO_8859_1));
    int exitCode = ExitCode.OK;
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      List<byte[]> words = CommandWords.split(line.getBytes(ISO_8859_1));
      if (words == null) {
        out.println("Invalid argument(s)");
        exitCode = ExitCode.FAILED;
      } else if (isEnd(words)) {
        break;
      } else if (!words.isEmpty()) {
        int result = execute(words, isStrict);
        if (result != ExitCode.OK) {
          exitCode = result;
        }
      }
    }
    return exitCode;
  }

  /** Whether the words are a command to quit. */
  static boolean isEnd(List<byte[]> words) {
    String first = first(words);
    return words.size() == 1 && (first.equals("quit") || first.equals("exit"));
  }

  private void printReplyTo(List<byte[]> words, Reply reply) throws IOException {
    String table = form == OutputForm.LABELLED ? views.of(words, reply) : null;
    if (table == null) {
      out.writeBytes(form.format(words, reply));
    } else {
      out.print(table);
    }
  }

  /** At the prompt, a command with a warning runs when it is entered a second time. */
  private boolean holdsBack(List<byte[]> words) throws IOException {
    String warning =
        Arrays.deepEquals(words.toArray(), warned.toArray()) ? null : views.warning(words);
    warned = warning == null ? List.of() : words;
    if (warning != null) {
      out.println(warning + (isInteractive ? " Enter it again to run it." : ""));
    }
    return warning != null && isInteractive;
  }

  void print(Reply reply) {
    out.writeBytes(form.format(reply));
  }

  void tellLost(IOException e) {
    String address = client.options().address();
    Stdio.err().println("Could not reach " + address + ": " + FileFault.describe(e));
  }

  private void remember(List<byte[]> words) {
    if (words.size() == 2 && first(words).equals("select")) {
      client.rememberDatabase(Integer.parseInt(new String(words.get(1), UTF_8)));
    } else if (words.size() == 3
        && first(words).equals("client")
        && first(words.subList(1, 2)).equals("setname")) {
      client.rememberName(new String(words.get(2), UTF_8));
    } else if (isInteractive && words.size() > 1 && first(words).equals("auth")) {
      String user = words.size() == 2 ? "" : new String(words.get(1), UTF_8);
      client.rememberLogin(user, new String(words.get(words.size() - 1), UTF_8));
    }
  }

  /**
   * After SUBSCRIBE or MONITOR, prints everything that arrives until the connection ends or the
   * user cancels.
   */
  private void listen(List<byte[]> words) throws IOException {
    String first = first(words);
    if (!ENDLESS.contains(first) && !first.equals("monitor")) {
      return;
    }
    if (isInteractive) {
      out.println("Reading messages... (press Ctrl-C to stop)");
    }
    while (true) {
      out.flush();
      print(client.read());
    }
  }

  private static String first(List<byte[]> words) {
    return words.isEmpty() ? "" : new String(words.get(0), UTF_8).toLowerCase(Locale.ROOT);
  }
}
