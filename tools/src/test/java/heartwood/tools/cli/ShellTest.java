package heartwood.tools.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.ClusterVersion;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.SingleNode;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ShellTest {
  private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT\\S+";

  @Test
  void historyIsATableOnlyAtATerminal(@TempDir Path directory) throws Exception {
    try (ServerNode node = start(directory);
        RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", node.port()))) {
      client.call("RPUSH", "old", "a", "b");
      client.call("RENAME", "old", "k");
      client.call("DEL", "k");
      client.call("SET", "k", "v", "EX", "3600");

      assertThat(shown(client, OutputForm.LABELLED, "HISTORY k").replaceAll(TIME, "T"))
          .matches(
              """
              REVISION +TIME +COMMAND +TYPE +EXPIRES +VALUE
              @\\d+ +T +set +string +T +"v"
              @\\d+ +T +del +none +\\(nil\\)
              @\\d+ +T +renamed-from "old" +list +2 elements
              """);
      assertThat(shown(client, OutputForm.LABELLED, "HISTORY k NOVALUES"))
          .contains("renamed-from \"old\"")
          .doesNotContain("VALUE");
      assertThat(shown(client, OutputForm.LABELLED, "HISTORY none")).isEqualTo("(empty array)\n");
      assertThat(shown(client, OutputForm.PRETTY, "HISTORY k")).startsWith("1) 1) (integer) ");
      assertThat(shown(client, OutputForm.LABELLED, "TIMELINE PURGE k*")).contains("erase --match");

      shown(client, OutputForm.LABELLED, "CLIENT SETNAME billing-v2");
      try (RedisClient reconnected = new RedisClient(client.options())) {
        reconnected.call("RENAME", "k", "new");
      }
      assertThat(
              shown(client, OutputForm.LABELLED, "HISTORY k COUNT 2 NOVALUES WITHAUTHOR")
                  .replaceAll(TIME, "T"))
          .matches(
              """
              REVISION +TIME +AUTHOR +COMMAND +TYPE +EXPIRES
              @\\d+ +T +default \\(billing-v2\\) +renamed-to "new" +none
              @\\d+ +T +default +set +string +T
              """);
      assertThat(
              shown(client, OutputForm.LABELLED, "HISTORY k COUNT 1 WITHCONNECTION NOVALUES")
                  .replaceAll(TIME, "T"))
          .matches(
              """
              REVISION +TIME +ADDRESS +CONNECTION +COMMAND +TYPE
              @\\d+ +T +127.0.0.1 +[0-9a-f]{9}-\\d+ +renamed-to "new" +none
              """);
      assertThat(shown(client, OutputForm.LABELLED, "TIMELINE SHOW now WITHCONNECTION"))
          .contains("(billing-v2) from 127.0.0.1 on connection ");
    }
  }

  @Test
  void cancelEndsASubscriptionAndTheShellGoesOnAsTheSameUser(@TempDir Path directory)
      throws Exception {
    CountDownLatch isListening = new CountDownLatch(1);
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    PrintStream out =
        new PrintStream(shown, false, UTF_8) {
          @Override
          public void println(String line) {
            super.println(line);
            isListening.countDown();
          }
        };
    try (ServerNode node = start(directory, "--requirepass", "secret");
        RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", node.port()))) {
      Shell shell = new Shell(client, OutputForm.LABELLED, out, true);
      shell.execute(Words.of("AUTH", "secret"), false);
      Thread subscriber = new Thread(() -> shell.execute(Words.of("SUBSCRIBE", "news"), false));
      subscriber.start();
      assertThat(isListening.await(2, TimeUnit.MINUTES)).isTrue();

      shell.cancel();
      subscriber.join();

      shell.execute(Words.of("ECHO", "again"), false);
      assertThat(shown.toString(UTF_8)).contains("Reading messages", "\"again\"");
    }
  }

  @Test
  @Timeout(120)
  void revisionIsADiffThatCannotControlTheTerminal(@TempDir Path directory) throws Exception {
    try (ServerNode node = start(directory);
        RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", node.port()))) {
      while (!Words.textOrEmpty(client.call("INFO"))
          .contains("cluster_version:" + ClusterVersion.LATEST)) {
        client.call("SET", "k", "v");
      }
      client.call("HSET", "h\r", "b\n+", "2");
      client.call("HSET", "h\r", "b\n+", "\u001b[2J\u009b");
      String show =
          "timeline show @"
              + Words.number(Words.list(client.call("TIMELINE", "REVISION", "h\r")).get(0));

      for (String protocol : List.of("2", "3")) {
        client.call("HELLO", protocol);
        assertThat(shown(client, OutputForm.LABELLED, show).replaceAll("@\\d+ " + TIME, "@R T"))
            .isEqualTo(
                """
        @R T by default

        db 0 hash "h\\r" (hset)
        - field "b\\n+" = 2
        + field "b\\n+" = "\\x1b[2J\\xc2\\x9b"
        """);
      }
      assertThat(shown(client, OutputForm.LABELLED, "TIMELINE SHOW @99999")).startsWith("(error)");
    }
  }

  @Test
  @Timeout(120)
  void historyOfAHashTheLastChangeAndARewindAreExplained(@TempDir Path directory) throws Exception {
    try (ServerNode node = start(directory);
        RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", node.port()))) {
      while (!Words.textOrEmpty(client.call("INFO"))
          .contains("cluster_version:" + ClusterVersion.LATEST)) {
        client.call("DEL", "h");
      }
      client.call("HSET", "h", "plan", "free", "coupon", "x");
      client.call("TIMELINE", "PIN", "good", "now");
      client.call("HSET", "h", "plan", "pro");
      client.call("HDEL", "h", "coupon");

      assertThat(shown(client, OutputForm.LABELLED, "HISTORY h"))
          .containsSubsequence("CHANGED", "-coupon\n", "plan=pro\n");
      assertThat(shown(client, OutputForm.LABELLED, "TIMELINE SHOW now"))
          .contains("- field coupon = x");
      assertThat(shown(client, OutputForm.LABELLED, "REWIND h TO #good UNTIL now BY default"))
          .matches(
              "KEY +RESULT +OLD REVISION +TYPE +CONFLICTS +LOSS +RECREATED\n\"h\" +restored +@\\d+ +hash +0 +0 +no\n");
    }
  }

  @Test
  void rewindToTheEmptyBeginningMustBeEnteredTwice(@TempDir Path directory) throws Exception {
    try (ServerNode node = start(directory);
        RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", node.port()))) {
      Shell shell =
          new Shell(
              client,
              OutputForm.LABELLED,
              new PrintStream(new ByteArrayOutputStream(), false, UTF_8),
              true);
      client.call("SET", "k", "v");

      for (int keyCount : List.of(1, 0)) {
        shell.execute(Words.of("REWIND", "k", "TO", "-2h"), false);
        assertThat(Words.number(client.call("DBSIZE"))).isEqualTo(keyCount);
      }
    }
  }

  private static String shown(RedisClient client, OutputForm form, String command) {
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    new Shell(client, form, new PrintStream(shown, false, UTF_8), false)
        .execute(Words.of((Object[]) command.split(" ", -1)), false);
    return shown.toString(UTF_8);
  }

  private static ServerNode start(Path directory, String... more) throws Exception {
    return ServerNode.start(
        ConfigReader.read(SingleNode.flags(directory.resolve("data"), more)), null);
  }

  @Test
  void commandsFromAFileKeepTheirBytes(@TempDir Path directory) throws Exception {
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    try (ServerNode node = start(directory);
        RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", node.port()))) {
      Shell shell = new Shell(client, OutputForm.RAW, new PrintStream(shown, false, UTF_8), false);

      // A byte order mark in UTF-8, then text that is not UTF-8.
      byte[] lines =
          "\u00ef\u00bb\u00bfset k gr\u00fc\u00df\r\nget k\r\nstrlen k".getBytes(ISO_8859_1);
      assertThat(shell.executeLines(new ByteArrayInputStream(lines), true)).isEqualTo(ExitCode.OK);

      assertThat(shown.toString(ISO_8859_1)).isEqualTo("OK\ngr\u00fc\u00df\n4\n");

      shown.reset();
      byte[] wide = "\ufeffset k gr\u00fc\u00df\r\nget k\r\nstrlen k".getBytes(UTF_16LE);
      assertThat(shell.executeLines(new ByteArrayInputStream(wide), true)).isEqualTo(ExitCode.OK);

      assertThat(shown.toString(UTF_8)).isEqualTo("OK\ngr\u00fc\u00df\n6\n");
    }
  }
}
