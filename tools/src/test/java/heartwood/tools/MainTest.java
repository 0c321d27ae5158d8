package heartwood.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.report.BuildInfo;
import heartwood.testsupport.NewThread;
import heartwood.testsupport.Printed;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import heartwood.tools.node.Jvm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;

class MainTest {
  private final Path directory;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final Printed err = new Printed();

  MainTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void versionNamesTheBuild() {
    assertThat(run("--version")).isEqualTo(ExitCode.OK);
    assertThat(out.toString(UTF_8).lines()).startsWith("heartwood " + BuildInfo.CURRENT.describe());
  }

  @Test
  void concurrentRunsPrintToTheirOwnStreams() {
    Phaser both = new Phaser(2);
    Function<String, String> helpOf =
        name -> {
          Printed help = new Printed();
          Stdio.redirect(
              help,
              () -> {
                both.arriveAndAwaitAdvance();
                return Main.execute(name, "--help");
              });
          return help.toString();
        };

    CompletableFuture<String> server = NewThread.supply(() -> helpOf.apply("server"));

    assertThat(helpOf.apply("archive"))
        .contains("Usage: heartwood archive")
        .containsOnlyOnce("Usage:");
    assertThat(server.join()).contains("Usage: heartwood server").containsOnlyOnce("Usage:");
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
  void onlySimilarCommandsAreSuggested() {
    assertThat(run("dashboard")).isEqualTo(ExitCode.USAGE);
    assertThat(run("password")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).contains("--dashboard yes").doesNotContain("Did you mean");

    run("undo");
    run("bakcup");
    assertThat(err.toString()).contains("mean: heartwood rewind?", "mean: heartwood backup?");
  }

  @Test
  void helpListsEachCommandOnceUnderItsTask() {
    run("--help");

    String help = out.toString(UTF_8);
    assertThat(help).containsSubsequence("Every day:", "  status ", "Run nodes:", "  server ");
    assertThat(Main.commandLine(Jvm.SHARED).getSubcommands().keySet())
        .allSatisfy(name -> assertThat(help).containsOnlyOnce("\n  " + name + " "));
  }

  @Test
  void anUnknownDirectiveEndsAServerBeforeItStarts() {
    assertThat(run("server", "--prot", "1")).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).contains("--prot: unknown directive");
  }

  @Test
  @Tag("long")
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
    Stdio.redirect(
        out,
        () -> {
          CommandLine all = Main.commandLine(Jvm.SHARED);
          for (Class<?> type : Main.tools()) {
            String name = type.getAnnotation(Command.class).name();
            CommandLine alone = Main.commandLineFor(Jvm.SHARED, name);

            assertThat(alone.getSubcommands()).containsOnlyKeys(name);
            for (String option : List.of("-h", "--version", "--wrong")) {
              assertThat(answer(alone, name, option)).isEqualTo(answer(all, name, option));
            }
          }
          return ExitCode.OK;
        });
  }

  @Test
  @Tag("long")
  void helpAndMistakesGetTheSameAnswersWithoutTheOptionsOfOtherTools() {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "--help",
                "-h",
                "-V",
                "help",
                "help cluster start",
                "help stauts",
                "stauts",
                "undo",
                "clu",
                "--wrong",
                "-h host status",
                "-- status --wrong",
                "cli -h",
                "cli --wrong"));
    Stdio.redirect(
        out,
        () -> {
          CommandLine whole = Main.commandLine(Jvm.SHARED);
          for (String name : whole.getSubcommands().keySet()) {
            lines.add("help " + name);
          }
          for (String line : lines) {
            String[] words = line.split(" ", -1);

            assertThat(answer(Main.commandLineFor(Jvm.SHARED, words), words))
                .as(line)
                .isEqualTo(answer(whole, words));
          }
          return ExitCode.OK;
        });
  }

  private String answer(CommandLine main, String... arguments) {
    out.reset();
    return main.execute(arguments) + " " + out.toString(UTF_8);
  }

  private int run(String... arguments) {
    return Stdio.redirect(InputStream.nullInputStream(), out, err, () -> Main.execute(arguments));
  }
}
