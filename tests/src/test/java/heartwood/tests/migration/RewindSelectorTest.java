package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code heartwood rewind} with --address, --connection and --command, for unnamed clients. */
@Tag("slow")
@NullMarked
@Tag("long")
class RewindSelectorTest extends MigrationRig {
  @AutoClose private static final LocalCluster cluster = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return cluster;
  }

  @Test
  void connectionIsUndoneAndOtherWritersStay() throws IOException {
    heartwood.run("HSET p1 price 10 stock 5", "HSET p2 price 20 stock 5");
    String before = now(heartwood);
    try (Client script = new Client(heartwood.port)) {
      script.run("HSET p1 price 0", "HSET p2 price 0", "SELECT 3", "SET junk 1");
    }
    String selector = senderOf(heartwood, "p1");
    heartwood.run("HSET p1 stock 4");

    assertThat(rewind(heartwood, "--all --dry-run --to " + before).expect(0))
        .contains("the busiest with 3 writes, and 1 other writer with 1 write")
        .containsPattern("heartwood writers .*--since " + before + " --until @");
    String output = rewind(heartwood, selector + " --fail-on-conflict --to " + before).expect(0);

    assertThat(output)
        .contains("Changed 3 keys", " --address '127.0.0.1' --connection '")
        .doesNotContain("WARNING", "other writer");
    assertThat(Replied.texts(heartwood.call("HMGET", "p1", "price", "stock")))
        .containsExactly("10", "4");
  }

  @Test
  void resumedUndoThatFindsNothingLeftRemovesItsHold() throws IOException {
    String to = now(heartwood);
    try (Client script = new Client(heartwood.port)) {
      script.run("SET bad 1");
    }
    String selector = senderOf(heartwood, "bad");
    heartwood.run("SET a 1", "SET b 1", "SET c 1", "SET d 1");
    String until = now(heartwood);
    heartwood.run(
        "REWIND MATCH * TO %s UNTIL %s %s COUNT 2"
            .formatted(to, until, selector.replace("--", "")));
    String options = selector + " --to " + to + " --until " + until;

    assertThat(rewind(heartwood, options + " --dry-run").expect(0)).contains("Nothing to undo");
    assertThat(Replied.elements(heartwood.call("TIMELINE", "PINS"))).hasSize(1);
    assertThat(rewind(heartwood, options).expect(0)).contains("Nothing to undo");
    assertThat(Replied.elements(heartwood.call("TIMELINE", "PINS"))).isEmpty();
  }

  @Test
  void keyCountThatIncludesOtherConnectionsIsMarked() throws IOException {
    heartwood.run("SET a 1");
    String to = " --dry-run --to " + now(heartwood);
    try (Client script = new Client(heartwood.port)) {
      for (int i = 0; i < 600; i++) {
        script.run("HSET product:" + i + " name x price 0 stock 0");
      }
    }
    String options = senderOf(heartwood, "product:0") + to;
    assertThat(rewind(heartwood, options).expect(0))
        .contains(" 600  if selected")
        .doesNotContain("upper bound");

    heartwood.run("MSET b 1 c 1");

    assertThat(rewind(heartwood, options).expect(0))
        .containsSubsequence(
            " 602  if selected", "KEYS WRITTEN above is an upper bound", "would change 600 keys");
  }

  @Test
  void previewCountsTheRevisionsThatItUndoesInPart() {
    heartwood.run("MSET a 1 b 1 c 1");
    String before = now(heartwood);
    heartwood.run("MULTI", "SET a 2", "INCR b", "EXEC", "UNLINK c");

    assertThat(rewind(heartwood, "--command SET --command unlink --to " + before).expect(0))
        .contains("This undoes 1 revision only in part", "Changed 2 keys");
    assertThat(Replied.texts(heartwood.call("MGET", "a", "b", "c"))).containsExactly("1", "2", "1");
  }

  @Test
  void connectionThatAlsoWroteLaterIsReported() {
    heartwood.run("SET a 1");
    String before = now(heartwood);
    heartwood.run("SET a 2");
    String interval = " --dry-run --to " + before + " --until " + now(heartwood);
    heartwood.run("SET b 2");

    assertThat(rewind(heartwood, senderOf(heartwood, "a") + interval).expect(0))
        .contains("this writer also wrote");
    assertThat(rewind(heartwood, "--command set" + interval).expect(0))
        .doesNotContain("also wrote");
  }

  @Test
  void applicationThatAlwaysWritesAFieldGetsNoWiderCommand() {
    heartwood.run("HSET a price 1");
    String before = now(heartwood);
    heartwood.run("HSET a price 2");
    String interval = " --dry-run --to " + before + " --until " + now(heartwood);
    heartwood.run("HSET b price 2");

    assertThat(rewind(heartwood, senderOf(heartwood, "a") + " --field price" + interval).expect(0))
        .doesNotContain("also wrote");
  }

  @Test
  void mistypedSelectorsAreReported() {
    heartwood.run("SET a 1");
    String to = " --to " + now(heartwood);
    heartwood.run("SET a 2");

    assertThat(rewind(heartwood, "--address 10.9.9.9 --fail-on-conflict" + to).expect(1))
        .contains("No write in the interval matches --address '10.9.9.9'");
    assertThat(rewind(heartwood, "--address 127.0.0.1:6379" + to).expect(2))
        .contains("without a port");
    assertThat(rewind(heartwood, "--connection 17" + to).expect(2)).contains("--connection takes");
    assertThat(rewind(heartwood, "--command eval" + to).expect(2))
        .contains("--command takes the commands inside a script");
    assertThat(Replied.elements(heartwood.call("TIMELINE", "PINS"))).isEmpty();
  }

  @Test
  void onlyAddressesNeedTheRightForClientList() throws IOException {
    heartwood.run("ACL SETUSER operator on >pw ~* +@all +@history -client|list", "SET a 1");
    String before = now(heartwood);
    heartwood.run("SET a 2");
    String options = " --user operator --pass pw --to " + before;

    assertThat(rewind(heartwood, "--address 127.0.0.1" + options).expect(1))
        .contains("+client|list");
    try (Client operator = new Client(heartwood.port)) {
      operator.run("AUTH operator pw");
      for (String line :
          List.of(
              "REWIND a TO %s UNTIL now",
              "REWIND MATCH * TO %s UNTIL now",
              "TIMELINE CONFLICTS a %s now",
              "TIMELINE AUTHORS %s now SUMMARY")) {
        String[] words = (line.formatted(before) + " ADDRESS 127.0.0.1").split(" ", -1);
        assertThat(operator.tryCall(words).toString()).as(line).contains("NOPERM");
      }
    }
    String connection = senderOf(heartwood, "a").replace("--address 127.0.0.1 ", "");
    assertThat(rewind(heartwood, connection + options).expect(0)).contains("Changed 1 key");
  }

  @Test
  void writesWithoutAnAddressHaveOnlyTheirCommand() throws IOException {
    try (LocalCluster own = LocalCluster.of(1);
        Client client = new Client(own.address(1).proxyPort())) {
      client.run("MSET a 1 b 1");
      String to = " --to " + now(client);
      client.run("SET b 2", "CONFIG SET history-addresses no", "SET a 2");

      assertThat(rewind(client, senderOf(client, "b") + to).expect(4))
          .contains("Changed 1 key", "lacks the address or connection of 1 write", "the warnings");
      assertThat(Replied.texts(client.call("MGET", "a", "b"))).containsExactly("2", "1");
      rewind(client, "--command set" + to).expect(0);
      assertThat(Replied.texts(client.call("MGET", "a", "b"))).containsExactly("1", "1");
    }
  }

  /** The options that select the connection that wrote a key last. */
  private static String senderOf(Client client, String key) {
    Reply history = client.call("HISTORY", key, "COUNT", "1", "WITHCONNECTION");
    List<Reply> event = Replied.elements(Replied.elements(history).get(0));
    return "--address %s --connection %s"
        .formatted(
            Replied.text(event.get(event.size() - 2)), Replied.text(event.get(event.size() - 1)));
  }

  private static ToolRun rewind(Client client, String options) {
    String line = "rewind --yes -p " + client.port + " " + options;
    return new ToolRun((Object[]) line.split(" ", -1));
  }

  private static String now(Client client) {
    return "@" + Replied.number(Replied.elements(client.call("TIMELINE", "NOW")).get(0));
  }
}
