package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.process.RawConnection;
import heartwood.tests.rig.LocalCluster;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code heartwood changes}. */
@Tag("slow")
class ChangesToolTest {
  @AutoClose private final LocalCluster cluster = LocalCluster.of(3);

  /** One test, because starting the cluster takes most of the time. */
  @Test
  void printsEachChangeOnceOnAnyNodeAlthoughItsNodeStops() throws IOException {
    cluster.awaitVersion();
    int follower = cluster.follower();
    int other = follower % 3 + 1;
    try (RawConnection client = cluster.connect(other)) {
      printsExactBytes(client, follower);
      limitedUserSeesItsKeys(client, follower);
      followsThroughAStop(client, follower);
    }
  }

  private void printsExactBytes(RawConnection client, int node) throws IOException {
    client.call("CLIENT", "SETNAME", "billing");
    client.sendBytes("*3\r\n$3\r\nSET\r\n$4\r\nb:\0\u00ff\r\n$2\r\n\u00c3\u00a9\r\n");
    client.flush();
    client.receive();
    client.call("HSET", "a:1", "f", "v");

    List<String> lines = changes(node, "").expect(0).lines().toList();

    assertThat(lines).hasSize(2);
    assertThat(lines.get(0).replaceAll("\\d+(?=[-,])", "N"))
        .isEqualTo(
            "{'id':'N-1','revision':N,'event':'set','key_base64':'YjoA/w==','type':'string',"
                    .replace('\'', '"')
                + "'command':'set','time':N,'value':'\\u00E9',".replace('\'', '"')
                + "'user':'default','client':'billing','last':true}".replace('\'', '"'));
    String id = lines.get(0).split("\"", -1)[3];
    assertThat(changes(node % 3 + 1, "--after " + id).expect(0).lines())
        .containsExactly(lines.get(1));
    assertThat(changes(node, "--db 1").expect(0)).isEmpty();
    assertThat(changes(node, "--after 999999999-1").expect(1)).contains("FUTURE");
    assertThat(changes(node, "--after soon").expect(2)).contains("--after");
  }

  private void limitedUserSeesItsKeys(RawConnection client, int node) throws IOException {
    client.call("ACL", "SETUSER", "alice", "on", ">wonder", "%R~a:*", "+xread", "+@history");
    cluster.call(node, "AUTH", "alice", "wonder");

    assertThat(changes(node, "--user alice -a wonder").expect(0).lines())
        .singleElement()
        .asString()
        .contains("\"key\":\"a:1\"");
  }

  private void followsThroughAStop(RawConnection client, int node) throws IOException {
    ToolRun run = changes(node, "--follow --match n:* --from @1");
    try (run) {
      for (int i = 1; i <= 40; i++) {
        // Repeating this write after an error changes nothing.
        cluster.call(node % 3 + 1, "SET", "n:" + i, "v", "NX");
        if (i == 20) {
          run.awaitOutput("n:20");
          cluster.stop(node);
        }
      }
      client.call("SET", "unrelated", "v");
      run.awaitOutput("n:40");
    }

    assertThat(run.expect(0).lines().map(line -> line.replaceAll(".*\"key\":\"([^\"]*).*", "$1")))
        .containsExactlyElementsOf(IntStream.rangeClosed(1, 40).mapToObj(i -> "n:" + i).toList());
  }

  /** The redirect port would answer other commands with MOVED. */
  private ToolRun changes(int node, String options) {
    String line = "changes -p " + cluster.address(node).redirectPort() + " " + options;
    return new ToolRun((Object[]) line.strip().split(" ", -1));
  }
}
