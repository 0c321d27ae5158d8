package heartwood.tools.sandbox;

import static heartwood.tools.backup.ToolRun.failing;
import static heartwood.tools.backup.ToolRun.succeeding;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.threads.Daemons;
import heartwood.storage.Directories;
import heartwood.testsupport.Await;
import heartwood.testsupport.Printed;
import heartwood.testsupport.Unchecked;
import heartwood.tools.Main;
import heartwood.tools.backup.TestNode;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SandboxTest {
  private final Path directory;
  private final Path temporary;

  SandboxTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    temporary = Files.createDirectory(directory.resolve("tmp"));
  }

  @Test
  void openClusterIsCopiedBehindALoginAndStaysAsItWas() throws Exception {
    try (TestNode source = new TestNode(directory.resolve("source"), "--max-data-bytes", "1gb")) {
      source.run(
          "ACL SETUSER guest on nopass ~* +@all", "ACL SETUSER app on >secret ~* +@all", "SET a 1");
      source.run("ACL SETUSER default -del");
      String before = source.call("TIMELINE", "NOW");

      try (Running sandbox = new Running("redis://127.0.0.1:" + source.port())) {
        assertThat(sandbox.callAs("", "", "GET", "a")).startsWith("(error) NOAUTH");
        assertThat(sandbox.callAs("", "", "AUTH", "guest", "any")).startsWith("(error) WRONGPASS");
        assertThat(sandbox.callAs("app", "secret", "GET", "a")).isEqualTo("1");
        assertThat(sandbox.call("DEL", "a")).isEqualTo("1");
        assertThat(sandbox.call("CONFIG", "GET", "max-data-bytes")).isEqualTo("max-data-bytes 0");
        assertThat(Directories.list(temporary))
            .singleElement()
            .satisfies(
                folder ->
                    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)))
                        .isEqualTo("rwx------"));
      }

      assertThat(temporary).isEmptyDirectory();
      assertThat(source.call("TIMELINE", "NOW")).isEqualTo(before);
      assertThat(source.info("backup_last_time")).isZero();
    }
  }

  @Test
  @Tag("long")
  void oldBackupKeepsItsAuthorsAndOnlyARehearsalFollowsThePinStart() throws Exception {
    Path backup = directory.resolve("backup");
    Clock lastMonth = Clock.offset(Clock.systemUTC(), Duration.ofDays(-30));
    try (TestNode source =
        new TestNode(directory.resolve("source"), lastMonth, "--requirepass", "old")) {
      source.run("AUTH old", "CLIENT SETNAME shop", "SET a good", "SET session s EX 600");
      source.run("CLIENT SETNAME culprit", "SET a bad");
      succeeding("backup", "-p", source.port(), "-a", "old", "--to", backup);
    }

    try (Running sandbox = new Running(backup)) {
      sandbox.call("SET", "rehearsed", "1");

      assertThat(sandbox.callAs("", "", "AUTH", "old")).startsWith("(error) WRONGPASS");
      assertThat(sandbox.call("HISTORY", "a", "WITHAUTHOR"))
          .containsSubsequence("bad -1 default culprit", "good -1 default shop");
      assertThat(sandbox.runPrinted("writers")).contains("culprit", "shop");
      assertThat(sandbox.runPrinted("diff")).contains("rehearsed").doesNotContain("session");
      assertThat(sandbox.call("AT", "#start", "GET", "session")).isEqualTo("(nil)");

      succeeding(
          "rewind", "-p", sandbox.port, "-a", sandbox.password, "--all", "--to", "#start", "--yes");
      assertThat(sandbox.call("MGET", "a", "rehearsed", "session")).isEqualTo("bad (nil) (nil)");
    }
  }

  @Test
  @Tag("long")
  void earlierMomentOfARunningClusterSaysThatItHasLaterHistory() throws Exception {
    String good;
    try (TestNode source = new TestNode(directory.resolve("source"))) {
      source.run("SET a good");
      good = source.now();
      source.run("SET a bad");
    } // The stop makes a checkpoint, so the copied state is later than the moment.

    try (TestNode source = new TestNode(directory.resolve("source"));
        Running sandbox = new Running("redis://127.0.0.1:" + source.port(), "--at", good)) {
      assertThat(sandbox.call("GET", "a")).isEqualTo("good");
      assertThat(sandbox.text.toString()).contains("also has the history after that moment");
    }
  }

  @Test
  @Tag("long")
  void clusterWithoutHistoryStillShowsARehearsal() throws Exception {
    try (TestNode source = new TestNode(directory.resolve("source"), "--history-retention", "0")) {
      source.run("SET a before");

      try (Running sandbox = new Running("redis://127.0.0.1:" + source.port())) {
        sandbox.call("SET", "a", "after");

        assertThat(sandbox.runPrinted("diff")).contains("before", "after");
      }
    }
  }

  @Test
  @Tag("long")
  void interruptedCopyContinuesOnlyFromASandboxOfTheSameMoment() throws Exception {
    try (TestNode source = new TestNode(directory.resolve("source"));
        TestNode target = new TestNode(directory.resolve("target"))) {
      source.run("ACL SETUSER reader on >p ~* +@all +@history -watch", "SET a early");
      source.run("SETRANGE large 2000000 x");
      String early = source.now();
      source.run("MSET a late b late");
      String url = "redis://127.0.0.1:" + source.port();
      int port;
      Object[] copy;
      try (Running sandbox = new Running(url, "--at", early)) {
        port = sandbox.port;
        String from = "redis://reader:p@127.0.0.1:" + port;
        copy = new Object[] {"copy", from, "-p", target.port(), "--match", "*", "--yes"};
        assertThat(failing(copy)).contains("NOT COPIED: 1 key");
      }

      try (Running sandbox = new Running(port, List.of(url))) {
        sandbox.call("ACL", "SETUSER", "reader", "+watch");
        assertThat(failing(copy)).contains("has read a sandbox of " + early, "To begin again");
      }

      try (Running sandbox = new Running(port, List.of(url, "--at", early))) {
        sandbox.call("ACL", "SETUSER", "reader", "+watch");
        assertThat(succeeding(copy)).contains("written by the interrupted run: 1 key");
      }
      assertThat(target.call("KEYS", "*").split(" ", -1)).containsExactlyInAnyOrder("a", "large");
    }
  }

  @Test
  void failedRunDeletesItsOwnFolderAndThatOfAKilledOne() throws IOException {
    Path killed = Files.createDirectory(temporary.resolve("heartwood-sandbox-123"));
    Files.writeString(killed.resolve("backup"), "production data");
    Path foreign = Files.createDirectory(temporary.resolve("heartwood-sandbox-notes"));

    try (SandboxFolder running =
        SandboxFolder.createIn(Files.createDirectory(directory.resolve("other")))) {
      assertThat(failing("sandbox", directory.resolve("missing"), "--tmp-dir", temporary))
          .contains("no backup");
      failing("sandbox", directory.resolve("missing"), "--tmp-dir", directory.resolve("other"));

      assertThat(Directories.list(temporary)).containsExactly(foreign);
      assertThat(running.path()).exists();
    }
  }

  /** The command on a thread of its own. SHUTDOWN ends it. */
  private final class Running implements AutoCloseable {
    final Printed text = new Printed();
    private final CompletableFuture<Integer> exitCode;
    private final int port;
    private final String password;

    Running(Object... options) {
      this(0, List.of(options));
    }

    Running(int wantedPort, List<?> options) {
      String[] words =
          Stream.concat(
                  Stream.of("sandbox", "--port", wantedPort, "--tmp-dir", temporary),
                  options.stream())
              .map(String::valueOf)
              .toArray(String[]::new);
      exitCode =
          CompletableFuture.supplyAsync(
              () -> Stdio.redirect(text, () -> Main.execute(words)),
              task -> Daemons.start("sandbox", task));
      Await.until(text::toString, () -> exitCode.isDone() || text.toString().contains("is ready"));
      port = Integer.parseInt(find("redis://127.0.0.1:(\\d+) "));
      password = find("REDISCLI_AUTH=(\\w+)");
    }

    private String find(String pattern) {
      Matcher found = Pattern.compile(pattern).matcher(text.toString());
      assertThat(found.find()).as(text.toString()).isTrue();
      return found.group(1);
    }

    String call(String... words) {
      return callAs("", password, words);
    }

    String callAs(String user, String secret, String... words) {
      try (RedisClient client =
          new RedisClient(ClientOptions.of("127.0.0.1", port).withLogin(user, secret))) {
        return TestNode.text(Unchecked.get(() -> client.call(words)));
      }
    }

    String runPrinted(String subcommand) {
      String line = find("heartwood (" + subcommand + " .*')").replace("'", "");
      return succeeding((Object[]) (line + " -a " + password).split(" ", -1));
    }

    @Override
    public void close() {
      try (RedisClient client =
          new RedisClient(ClientOptions.of("127.0.0.1", port).withLogin("", password))) {
        client.call("SHUTDOWN");
      } catch (IOException closedWithoutReply) {
        // The exit code shows whether the node has stopped.
      }
      assertThat(exitCode).as(text.toString()).succeedsWithin(Await.BOUND).isEqualTo(ExitCode.OK);
    }
  }
}
