package heartwood.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.PortKind;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SentinelCommandsTest {
  private FakeNode node;
  private FakeConnection client;

  @BeforeEach
  void connect() throws Exception {
    node = new FakeNode();
    client = node.connect(PortKind.SENTINEL);
    client.localAddress = "127.0.0.1:26379";
  }

  private static String lines(String words) {
    return ConnectionCommandsTest.lines(words);
  }

  @Test
  void theMasterIsAProxyPort() {
    assertThat(node.send(client, "SENTINEL get-master-addr-by-name mymaster"))
        .isEqualTo(lines("*2 $9 127.0.0.1 $4 7101"));

    node.master = 3;

    assertThat(node.send(client, "sentinel get-master-addr-by-name mymaster"))
        .isEqualTo(lines("*2 $9 127.0.0.3 $4 7103"));
  }

  /** A client that asks for the master of another application must not write here. */
  @Test
  void anotherNameIsUnknown() {
    assertThat(node.send(client, "SENTINEL GET-MASTER-ADDR-BY-NAME orders")).isEqualTo("*-1\r\n");
    for (String command :
        new String[] {"MASTER", "REPLICAS", "SLAVES", "SENTINELS", "CKQUORUM", "FAILOVER"}) {
      assertThat(node.send(client, "SENTINEL " + command + " orders"))
          .isEqualTo("-ERR No such master with that name\r\n");
    }
  }

  @Test
  void beforeTheFirstLeaderThereIsNoMaster() {
    node.master = 0;

    assertThat(node.send(client, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")).isEqualTo("*-1\r\n");
    assertThat(node.send(client, "SENTINEL MASTERS")).isEqualTo("*0\r\n");
    assertThat(node.send(client, "INFO sentinel")).contains("sentinel_masters:0\r\n");
  }

  @Test
  void theMasterIsDescribedAsClientsExpectIt() {
    String master = node.send(client, "SENTINEL MASTERS");

    assertThat(master)
        .startsWith("*1\r\n")
        .contains(lines("$4 name $8 mymaster $2 ip $9 127.0.0.1 $4 port $4 7101"))
        .contains(lines("$5 flags $6 master"))
        .contains(lines("$10 num-slaves $1 2 $19 num-other-sentinels $1 1 $6 quorum $1 2"));
    assertThat(node.send(client, "SENTINEL MASTER mymaster")).isEqualTo(master.substring(4));
  }

  @Test
  void otherMembersAreListedAsReplicasAndSentinels() {
    assertThat(node.send(client, "SENTINEL REPLICAS mymaster"))
        .startsWith("*2\r\n")
        .contains(lines("$4 name $14 127.0.0.2:7102 $2 ip $9 127.0.0.2 $4 port $4 7102"))
        .contains(lines("$5 flags $5 slave"))
        .contains(lines("$18 master-link-status $2 ok"));
    assertThat(node.send(client, "SENTINEL SENTINELS mymaster")) // The third node has no such port.
        .startsWith("*1\r\n")
        .contains(lines("$2 ip $9 127.0.0.2 $4 port $5 26380"))
        .contains(lines("$5 flags $8 sentinel"));
    assertThat(node.send(client, "SENTINEL CKQUORUM mymaster"))
        .isEqualTo("+OK 3 usable Sentinels. Quorum and failover authorization can be reached\r\n");
    assertThat(node.send(client, "SENTINEL IS-MASTER-DOWN-BY-ADDR 127.0.0.1 7101 0 *"))
        .isEqualTo(lines("*3 :0 $1 * :0"));
  }

  @Test
  void aMemberWithAReplicaPortIsNamedWithThatPort() {
    assertThat(node.send(client, "SENTINEL REPLICAS mymaster"))
        .contains(lines("$4 name $14 127.0.0.3:7503 $2 ip $9 127.0.0.3 $4 port $4 7503"));
  }

  @Test
  void theReplicaPortSaysSlaveEvenOnTheLeader() {
    FakeConnection reader = node.connect(PortKind.REPLICA);

    assertThat(node.send(reader, "ROLE"))
        .startsWith(lines("*5 $5 slave $9 127.0.0.1 :7101 $9 connected"));
    assertThat(node.send(reader, "INFO"))
        .contains("role:slave", "master_link_status:up", "connected_slaves:0")
        .contains("redis_mode:standalone", "cluster_enabled:0");
    assertThat(node.send(reader, "HELLO 3")).contains(lines("$4 role $7 replica"));
  }

  @Test
  void portIdentifiesItselfAsASentinel() {
    assertThat(node.send(client, "PING")).isEqualTo("+PONG\r\n");
    assertThat(node.send(client, "ROLE")).isEqualTo(lines("*2 $8 sentinel *1 $8 mymaster"));
    assertThat(node.send(client, "HELLO 3"))
        .startsWith("%6\r\n")
        .contains(lines("$4 mode $8 sentinel"))
        .doesNotContain("role");
    assertThat(node.send(client, "INFO"))
        .contains("redis_mode:sentinel\r\n")
        .contains("tcp_port:26379\r\n")
        .contains(
            "master0:name=mymaster,status=ok,address=127.0.0.1:7101,slaves=2,sentinels=2\r\n");
    assertThat(node.send(client, "CLIENT SETNAME app")).isEqualTo("+OK\r\n");
    assertThat(node.send(client, "SUBSCRIBE +switch-master"))
        .isEqualTo(lines(">3 $9 subscribe $14 +switch-master :1"));
  }

  @Test
  void aSecondFailoverIsRefusedWhileTheFirstIsInProgress() {
    assertThat(node.send(client, "SENTINEL FAILOVER mymaster")).isEqualTo("+OK\r\n");
    assertThat(node.send(client, "SENTINEL FAILOVER mymaster"))
        .isEqualTo("-INPROG Failover already in progress\r\n");
  }

  @Test
  void dataCommandsAreRefused() {
    assertThat(node.send(client, "GET k"))
        .isEqualTo("-ERR unknown command 'GET', with args beginning with: 'k' \r\n");
    assertThat(node.send(client, "SENTINEL REMOVE mymaster"))
        .isEqualTo("-ERR unknown subcommand 'REMOVE'. Try SENTINEL HELP.\r\n");
    assertThat(node.send(client, "SENTINEL HELP")).contains("GET-MASTER-ADDR-BY-NAME master-name");
  }

  @Test
  void sentinelPortRequiresThePassword() throws Exception {
    FakeNode guarded = new FakeNode("--requirepass", "secret", "--sentinel-master-name", "orders");
    FakeConnection stranger = guarded.connect(PortKind.SENTINEL);

    assertThat(guarded.send(stranger, "SENTINEL MASTERS")).startsWith("-NOAUTH");
    assertThat(guarded.send(stranger, "AUTH secret")).isEqualTo("+OK\r\n");
    assertThat(guarded.send(stranger, "SENTINEL MASTER orders")).contains("127.0.0.1");
  }

  @Test
  void isolatedNodeSendsClientsToAnotherSentinel() {
    node.isCutOff = true;

    assertThat(node.send(client, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")).isEqualTo("*-1\r\n");
    assertThat(node.send(client, "SENTINEL MASTERS")).contains("s_down,master");
  }
}
