package heartwood.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.PortKind;
import heartwood.resp.RespVersion;
import heartwood.server.config.Directives;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionCommandsTest {
  private static final String JSON_MODULE =
      "$4 name $6 ReJSON $3 ver :80800 $4 path $0  $4 args *0";
  private static final String SEARCH_MODULE =
      "$4 name $6 search $3 ver :21020 $4 path $0  $4 args *0";

  @Test
  void rescueLogsInOnlyFromTheNodesOwnAddress() throws Exception {
    FakeNode node = new FakeNode("--rescue-password", "last");
    FakeConnection client = node.connect(PortKind.PROXY);
    client.localAddress = "192.0.2.1:6379";

    client.host = "192.0.2.11";
    assertThat(node.send(client, "AUTH rescue last")).startsWith("-WRONGPASS");
    client.host = "192.0.2.1";
    assertThat(node.send(client, "AUTH rescue last")).startsWith("+OK");
  }

  @Test
  void clientsFindTheModules() throws Exception {
    FakeNode node = new FakeNode();
    FakeConnection client = node.connect(PortKind.PROXY);

    assertThat(node.send(client, "MODULE LIST"))
        .isEqualTo(lines("*2 *8 " + JSON_MODULE + " *8 " + SEARCH_MODULE));
    assertThat(node.send(client, "INFO")).contains("# Modules\r\nmodule:name=ReJSON,ver=80800,");
  }

  @Test
  void helloAnswersInTheProtocolThatItAsksFor() throws Exception {
    FakeNode node = new FakeNode();
    FakeConnection client = node.connect(PortKind.REDIRECT);

    assertThat(node.send(client, "HELLO"))
        .isEqualTo(
            lines("*14 $6 server $5 redis $7 version $5 7.4.0 $5 proto :2 $2 id :1 $4 mode")
                + lines("$7 cluster $4 role $6 master $7 modules *2 *8")
                + lines(JSON_MODULE + " *8 " + SEARCH_MODULE));
    assertThat(node.send(client, "hello 3 SETNAME me"))
        .isEqualTo(
            lines("%7 $6 server $5 redis $7 version $5 7.4.0 $5 proto :3 $2 id :1 $4 mode")
                + lines("$7 cluster $4 role $6 master $7 modules *2 %4")
                + lines(JSON_MODULE + " %4 " + SEARCH_MODULE));
    assertThat(client.state().version()).isEqualTo(RespVersion.RESP3);
    assertThat(client.state().name()).isEqualTo("me");
  }

  @Test
  void helloOfAFollowerSaysReplicaButAProxyIsAMaster() throws Exception {
    FakeNode node = new FakeNode();
    node.topology = FakeNode.topology(FakeNode.FIRST, FakeNode.SECOND);

    assertThat(node.send(node.connect(PortKind.REDIRECT), "HELLO"))
        .contains(lines("$7 cluster $4 role $7 replica"));
    assertThat(node.send(node.connect(PortKind.PROXY), "HELLO"))
        .contains(lines("$10 standalone $4 role $6 master"));
  }

  @Test
  void aRefusedHelloChangesNothing() throws Exception {
    FakeNode node = new FakeNode("--requirepass", "secret");
    FakeConnection client = node.connect(PortKind.PROXY);

    assertThat(node.send(client, "HELLO 3 SETNAME me"))
        .startsWith("-NOAUTH HELLO must be called with the client already authenticated");
    assertThat(node.send(client, "HELLO", "3", "AUTH", "default", "secret", "SETNAME", "a b"))
        .startsWith("-ERR Client names cannot contain");

    assertThat(client.state().version()).isEqualTo(RespVersion.RESP2);
    assertThat(client.state().isAuthenticated()).isFalse();
    assertThat(client.state().name()).isEmpty();
  }

  @Test
  void helloCanLogIn() throws Exception {
    FakeNode node = new FakeNode("--requirepass", "secret");
    FakeConnection client = node.connect(PortKind.PROXY);

    assertThat(node.send(client, "HELLO 3 AUTH default secret")).startsWith("%7");
    assertThat(node.send(client, "PING")).isEqualTo("+PONG\r\n");
  }

  @Test
  void selectIsAllowedOnRedirectAndProxyPorts() throws Exception {
    FakeNode node = new FakeNode();
    int last = node.config.get(Directives.DATABASES) - 1; // What clients are told.
    for (PortKind portKind : List.of(PortKind.REDIRECT, PortKind.PROXY)) {
      FakeConnection client = node.connect(portKind);

      assertThat(node.send(client, "SELECT " + last)).isEqualTo("+OK\r\n");
      assertThat(node.send(client, "SELECT " + (last + 1)))
          .isEqualTo("-ERR DB index is out of range\r\n");
      assertThat(client.state().database()).isEqualTo(last);
    }
  }

  @Test
  void quitSaysOkAndCloses() throws Exception {
    FakeNode node = new FakeNode();
    FakeConnection client = node.connect(PortKind.REDIRECT);

    assertThat(node.send(client, "QUIT")).isEqualTo("+OK\r\n");
    assertThat(client.closesAfterReply).isTrue();
  }

  @Test
  void resetClearsEverythingButTheLibraryInfo() throws Exception {
    FakeNode node = new FakeNode("--requirepass", "secret");
    FakeConnection client = node.connect(PortKind.REDIRECT);
    node.send(client, "HELLO 3 AUTH default secret SETNAME me");
    node.send(client, "SELECT 2");
    node.send(client, "READONLY");
    node.send(client, "CLIENT SETINFO LIB-NAME jedis");

    assertThat(node.send(client, "RESET")).isEqualTo("+RESET\r\n");

    assertThat(client.hasLeftModes).isTrue();
    assertThat(client.state().version()).isEqualTo(RespVersion.RESP2);
    assertThat(client.state().database()).isZero();
    assertThat(client.state().isReadonly()).isFalse();
    assertThat(client.state().name()).isEmpty();
    assertThat(client.state().libraryName()).isEqualTo("jedis");
    assertThat(node.send(client, "PING")).isEqualTo("-NOAUTH Authentication required.\r\n");
  }

  @Test
  void passwordSetAtRuntimeIsRequiredOfNewConnections() throws Exception {
    FakeNode node = new FakeNode();
    FakeConnection old = node.connect(PortKind.REDIRECT);

    assertThat(node.send(old, "CONFIG SET requirepass secret")).isEqualTo("+OK\r\n");

    assertThat(node.send(old, "PING")).isEqualTo("+PONG\r\n");
    assertThat(node.send(node.connect(PortKind.REDIRECT), "PING")).startsWith("-NOAUTH");
  }

  @Test
  void checksRunInTheOrderArityAuthenticationPortKind() throws Exception {
    FakeNode node = new FakeNode("--requirepass", "secret");
    FakeConnection client = node.connect(PortKind.PROXY);

    assertThat(node.send(client, "READONLY x")).startsWith("-ERR wrong number");
    assertThat(node.send(client, "READONLY")).startsWith("-NOAUTH");
    node.send(client, "AUTH secret");
    assertThat(node.send(client, "READONLY"))
        .isEqualTo("-ERR This instance has cluster support disabled\r\n");
  }

  @Test
  void sentinelIsUnknown() throws Exception {
    FakeNode node = new FakeNode();

    assertThat(node.send(node.connect(PortKind.PROXY), "SENTINEL MASTERS"))
        .isEqualTo("-ERR unknown command 'SENTINEL', with args beginning with: 'MASTERS' \r\n");
  }

  static String lines(String words) {
    return words.replace(" ", "\r\n") + "\r\n";
  }
}
