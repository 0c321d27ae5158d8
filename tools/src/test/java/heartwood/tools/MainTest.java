package heartwood.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.BuildInfo;
import heartwood.tools.console.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Isolated("takes the standard output, and sets the log level of the process")
class MainTest {
  private final Path directory;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final StringWriter err = new StringWriter();

  MainTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void versionNamesTheBuild() {
    assertThat(run("--version")).isEqualTo(ExitCode.OK);
    assertThat(out.toString(UTF_8).lines()).startsWith("heartwood " + BuildInfo.CURRENT.describe());
  }

  @Test
  void aCommandKeepsItsWriterWhenTheStandardOutputIsReplaced() {
    CommandLine main = Main.commandLineFor("archive");
    PrintStream console = System.out;

    System.setOut(new PrintStream(out, true, UTF_8));
    try {
      assertThat(answer(main, "archive", "--help")).contains("--once");
    } finally {
      System.setOut(console);
    }
  }

  @Test
  void mistakesAreUsageErrorsWithASuggestion() {
    assertThat(run("statu")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).contains("Did you mean: heartwood status");

    assertThat(run()).isEqualTo(ExitCode.USAGE);
    assertThat(run("demo", "--for", "soon")).isEqualTo(ExitCode.USAGE);
    assertThat(run("cluster", "kill", "--dir", "x", "one")).isEqualTo(ExitCode.USAGE);
    assertThat(run("cluster", "start")).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void anUnknownDirectiveEndsAServerBeforeItStarts() {
    assertThat(run("server", "--prot", "1")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).contains("--prot: unknown directive");
  }

  @Test
  void oneRunReportsMistakesOfEveryKindAndCreatesNothing() throws IOException {
    String file = Files.writeString(directory.resolve("file"), "").toString();
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = String.valueOf(taken.getLocalPort());

      int exitCode =
          run(
              "server",
              "--maxclients",
              "many",
              "--dir",
              file,
              "--logfile",
              file + "/log",
              "--port",
              port,
              "--heartbeat-ms",
              "9999");

      assertThat(exitCode).isEqualTo(ExitCode.USAGE);
      assertThat(err.toString())
          .contains(
              "--maxclients: ",
              "cannot write to logfile",
              "dir " + file,
              "port " + port,
              "twice heartbeat-ms");
      assertThat(directory.toFile().list()).containsExactly("file");
    }
  }

  @Test
  void aWrongValueCausesNoComplaintAboutTheDefault() {
    String data = directory.resolve("data").toString();

    run(
        "server",
        "--dir",
        data,
        "--port",
        "0",
        "--heartbeat-ms",
        "500",
        "--election-timeout-ms",
        "5s");

    assertThat(err.toString()).contains("--election-timeout-ms: ").doesNotContain("twice");
  }

  @Test
  void helpIsRecognisedBetweenDirectives() {
    for (String command : new String[] {"server", "verify"}) {
      assertThat(run(command, "--help")).isEqualTo(ExitCode.OK);
      assertThat(run(command, "some.conf", "--help")).isEqualTo(ExitCode.OK);
      assertThat(run(command, "--port", "1", "-h")).isEqualTo(ExitCode.OK);
      assertThat(run(command, "--help", "--port", "1")).isEqualTo(ExitCode.OK);
    }
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void fileInPlaceOfADirectoryIsReportedWithoutAStackTrace() throws IOException {
    String file = Files.writeString(directory.resolve("file"), "").toString();

    assertThat(run("server", "--port", "0", "--dir", file)).isEqualTo(ExitCode.FAILED);
    assertThat(run("server", "--port", "0", "--logfile", file + "/log")).isEqualTo(ExitCode.FAILED);
    assertThat(err.toString().lines())
        .hasSize(2)
        .allSatisfy(line -> assertThat(line).endsWith(file + ": is a file, not a directory"));
  }

  @Test
  void javaTypesInPicoclisMessagesAreReplaced() {
    assertThat(run("cluster", "kill", "--dir", "x", "one")).isEqualTo(ExitCode.USAGE);
    assertThat(run("cli", "-p", "70000", "PING")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString())
        .contains("'one' is not a whole number")
        .contains("port 70000 (expected: 1..65535)");
  }

  @Test
  void aBadValueOfADirectiveIsReportedWithTheExpectedOne() {
    assertThat(run("server", "--port", "70000")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).contains("--port: argument must be between 0 and 65535 inclusive");
  }

  @Test
  void aServerThatCannotStartExitsWithFailure() {
    assertThat(
            run(
                "server",
                "--port",
                "0",
                "--cluster-id",
                "test",
                "--cluster-members",
                "1@127.0.0.1:0:0:0:0",
                "2@127.0.0.1:0:0:0:0",
                "--dir",
                directory.resolve("data").toString()))
        .isEqualTo(ExitCode.FAILED);
    assertThat(err.toString()).contains("cluster-bootstrap yes").doesNotContain("\tat ");
  }

  @Test
  void aMissingClusterIsReportedInOneLine() {
    assertThat(run("cluster", "stop", "--dir", directory.toString())).isEqualTo(ExitCode.FAILED);
    assertThat(err.toString()).hasLineCount(1).startsWith("heartwood: there is no cluster in ");
  }

  @Test
  void everyCommandHasHelp() {
    for (String command : new String[] {"demo", "cluster", "status", "cli", "completion"}) {
      assertThat(run(command, "--help")).as(command).isEqualTo(ExitCode.OK);
    }
  }

  @Test
  void subcommandAloneAnswersAsAmongTheOthers() {
    CommandLine all = Main.commandLine();
    for (Class<?> type : Main.class.getAnnotation(Command.class).subcommands()) {
      String name = type.getAnnotation(Command.class).name();
      CommandLine alone = Main.commandLineFor(name);

      assertThat(alone.getSubcommands()).containsOnlyKeys(name);
      for (String option : List.of("-h", "--version", "--wrong")) {
        assertThat(answer(alone, name, option)).isEqualTo(answer(all, name, option));
      }
    }
  }

  private static String answer(CommandLine main, String... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text);
    int exitCode = main.setOut(writer).setErr(writer).execute(arguments);
    return exitCode + " " + text;
  }

  private int run(String... arguments) {
    PrintStream console = System.out;
    System.setOut(new PrintStream(out, true, UTF_8));
    try {
      CommandLine main = Main.commandLineFor(arguments);
      main.setErr(new PrintWriter(err, true));
      return main.execute(arguments);
    } finally {
      System.setOut(console);
    }
  }
}
