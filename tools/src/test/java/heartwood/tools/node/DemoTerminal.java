package heartwood.tools.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.testsupport.Await;
import heartwood.testsupport.Unchecked;
import heartwood.tools.ShortRun;
import heartwood.tools.client.DefaultPorts;
import heartwood.tools.cluster.FreeBasePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** {@code heartwood demo} in a pseudo-terminal, which the program {@code script} provides. */
final class DemoTerminal implements AutoCloseable {
  /** The terminal's control sequences, and its carriage returns. */
  private static final Pattern CONTROLS =
      Pattern.compile("\u001b\\[[0-?]*[ -/]*[@-~]|\u001b[=>78]|\r");

  /** The prompt, or a subcommand's question, after at least one whole line. */
  private static final Pattern WAITING = Pattern.compile("\n[^\n]*(> |\\[y/N] |]: )\\z");

  private final Path transcript;
  private final Process process;
  private int seenChars;

  DemoTerminal(Path home) throws IOException {
    int base = FreeBasePort.find(DefaultPorts.MAX_NODES);
    transcript = home.resolve("transcript");
    // A build that runs in the background ignores SIGINT, and would pass that on to the demo.
    String command =
        "stty rows 24 cols 200 && exec env --default-signal=INT sh dist/src/main/tree/bin/heartwood demo";
    ProcessBuilder builder =
        new ProcessBuilder("script", "-qefc", command + " --base-port " + base, "/dev/null");
    // The demo must replace these defaults for its subcommands. Nothing listens on them.
    String elsewhere = String.join(" ", new DefaultPorts(List.of(base + 9), base + 5).jvmFlags());
    builder.environment().put("HEARTWOOD_OPTS", ShortRun.FLAGS + " " + elsewhere);
    builder.environment().put("HEARTWOOD_CLUSTER_DIR", home.resolve("other").toString());
    builder.environment().put("HEARTWOOD_CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("HOME", home.toString());
    builder.environment().put("SHELL", "/bin/sh");
    builder.environment().put("TERM", "xterm");
    process = builder.redirectErrorStream(true).redirectOutput(transcript.toFile()).start();
  }

  /** Waits until the demo wants input, and returns what it has printed since the last time. */
  String read() {
    String text =
        Await.value("a prompt", () -> shown().substring(seenChars), WAITING.asPredicate());
    seenChars += text.length();
    return text;
  }

  /** Types a line, and returns what follows it. */
  String enter(String line) throws IOException {
    type(line + "\r");
    String text = read();
    return text.substring(text.indexOf('\n') + 1);
  }

  void type(String keys) throws IOException {
    process.getOutputStream().write(keys.getBytes(UTF_8));
    process.getOutputStream().flush();
  }

  /** Returns the exit code. */
  int quit() throws IOException {
    type("quit\r");
    Await.until(() -> "the demo's end: " + shown(), () -> !process.isAlive());
    return process.exitValue();
  }

  private String shown() {
    byte[] bytes = Unchecked.get(() -> Files.readAllBytes(transcript));
    return CONTROLS.matcher(new String(bytes, UTF_8)).replaceAll("");
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroy);
    process.onExit().completeOnTimeout(process, 1, TimeUnit.MINUTES).join();
    process.destroyForcibly();
  }
}
