package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.ClusterPerClass;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** INFO names the most frequent errors with their commands and clients. */
@Tag("slow")
class FailingClientsTest extends ClusterPerClass {
  private static final int LEADER = 1;
  private static final int FOLLOWER = 2;
  private static final String UNNAMED = ",host=127.0.0.1,name=,user=default";

  @BeforeAll
  void start() {
    cluster = ClusterLayout.of(2).withSentinelPorts().start();
    cluster.awaitVersion();
    cluster.makeLeader(LEADER);
    cluster.call(FOLLOWER, "SET", "text", "secret-value");
  }

  @BeforeEach
  void resetCounts() {
    cluster.members().forEach(node -> cluster.call(node, "CONFIG", "RESETSTAT"));
  }

  @Test
  void connectionsOfAFollowersUnnamedClientAreOneLineOnBothNodes() throws IOException {
    for (int request = 0; request < 5; request++) {
      send(FOLLOWER, "LPUSH text x");
    }

    String line = "error=WRONGTYPE,command=lpush,count=5,forwarded=";
    assertThat(lines(LEADER)).containsExactly(line + 0 + UNNAMED);
    assertThat(lines(FOLLOWER)).containsExactly(line + 1 + UNNAMED);

    resetCounts();
    assertThat(lines(LEADER)).isEmpty();
  }

  @Test
  void errorInsideATransactionOrAScriptCountsOnceForItsOwnCommand() throws IOException {
    send(FOLLOWER, "MULTI", "SET other 1", "INCR text", "EXEC");
    send(FOLLOWER, "EVAL redis.call('SADD','text',1) 0", "EVAL redis.pcall('LLEN','text') 0");

    assertThat(lines(LEADER))
        .containsExactlyInAnyOrder(
            "error=ERR,command=incr,count=1,forwarded=0" + UNNAMED,
            "error=WRONGTYPE,command=sadd,count=1,forwarded=0" + UNNAMED,
            "error=WRONGTYPE,command=llen,count=1,forwarded=0" + UNNAMED);
  }

  @Test
  void linesHoldNoWordOfARequestAndNoSeparatorOfAName() throws IOException {
    send(LEADER, "CLIENT SETNAME a=b,c\\u", "secret-command", "AUTH secret-user secret", "GET");

    String client = ",count=1,forwarded=0,host=127.0.0.1,name=a\\x3db\\x2cc\\x5cu,user=default";
    assertThat(lines(LEADER))
        .containsExactlyInAnyOrder(
            "error=ERR,command=" + client,
            "error=WRONGPASS,command=auth" + client,
            "error=ERR,command=get" + client);
  }

  @ParameterizedTest
  @ValueSource(ints = {LEADER, FOLLOWER})
  void routineRefusalsCountOnlyInErrorstats(int node) throws IOException {
    cluster.call(node, "XGROUP", "CREATE", "stream" + node, "group", "$", "MKSTREAM");

    send(node, "CLIENT MAINT_NOTIFICATIONS ON", "COMMANDLOG LEN slow", "SENTINEL MASTERS");
    send(node, "EVALSHA " + "0".repeat(40) + " 0", "XGROUP CREATE stream" + node + " group $");
    try (RawConnection client = RawConnection.open(cluster.address(FOLLOWER).redirectPort())) {
      assertThat(RawConnection.errorOf(client.call("GET", "text"))).startsWith("MOVED");
    }

    assertThat(lines(LEADER)).isEmpty();
    assertThat(lines(FOLLOWER)).isEmpty();
    assertThat(cluster.info(node, "errorstats"))
        .containsEntry("errorstat_ERR", "count=3")
        .containsEntry("errorstat_NOSCRIPT", "count=1")
        .containsEntry("errorstat_BUSYGROUP", "count=1");
  }

  @Test
  void unknownCommandIsNamedIfItCannotBeAPassword() throws IOException {
    send(LEADER, "BF.ADD key secret", "module LOAD secret.so", "CLIENT secret", "secret bf.add");

    assertThat(lines(LEADER))
        .containsExactlyInAnyOrder(
            "error=ERR,command=bf.add,count=1,forwarded=0" + UNNAMED,
            "error=ERR,command=module|load,count=1,forwarded=0" + UNNAMED,
            "error=ERR,command=client,count=1,forwarded=0" + UNNAMED,
            "error=ERR,command=,count=1,forwarded=0" + UNNAMED);
  }

  @Test
  void commandAtTheWrongPortIsNamed() throws IOException {
    send(LEADER, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster");
    try (RawConnection client = RawConnection.open(cluster.layout().sentinelPort(LEADER))) {
      send(client, "CLIENT MAINT_NOTIFICATIONS ON", "GET text");
    }

    assertThat(lines(LEADER))
        .containsExactlyInAnyOrder(
            "error=ERR,command=sentinel,count=1,forwarded=0" + UNNAMED,
            "error=ERR,command=get,count=1,forwarded=0" + UNNAMED);
  }

  @Test
  void userWhoMayNotListClientsSeesOnlyTheirSum() throws IOException {
    cluster.call(LEADER, "ACL", "SETUSER", "monitor", "on", ">pw", "+info");
    send(LEADER, "CLIENT SETNAME one", "LLEN text", "CLIENT SETNAME other", "LLEN text");

    assertThat(lines(LEADER, "AUTH monitor pw"))
        .containsExactly("error=WRONGTYPE,command=llen,count=2,forwarded=0");
  }

  /** Sends commands on a new connection. */
  private void send(int node, String... commands) throws IOException {
    try (RawConnection client = cluster.connect(node)) {
      send(client, commands);
    }
  }

  private static void send(RawConnection client, String... commands) throws IOException {
    for (String command : commands) {
      client.call(command.split(" ", -1));
    }
  }

  /** The values of the section, without the fields that depend on the time. */
  private List<String> lines(int node, String... login) throws IOException {
    try (RawConnection client = cluster.connect(node)) {
      send(client, login);
      return Replied.text(client.call("INFO"))
          .lines()
          .filter(line -> line.startsWith("error_source"))
          .map(line -> line.replaceAll("^\\w+:|,last_minute=\\d+,last_time_ms=\\d{13}", ""))
          .toList();
    }
  }
}
