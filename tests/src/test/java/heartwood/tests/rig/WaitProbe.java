package heartwood.tests.rig;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.chaos.CheckedLoad;
import heartwood.tests.chaos.LoopingClient;
import heartwood.tests.cluster.LocalCluster;
import java.io.IOException;

/** A client that sets and gets one key without a pause. Each reply is a success. */
public final class WaitProbe extends CheckedLoad {
  public WaitProbe(LocalCluster cluster, int node) {
    super(cluster, 0);
    add(node, false, WaitProbe::setAndGet);
  }

  private static void setAndGet(LoopingClient client) throws IOException {
    String value = "" + client.successes();
    assertThat(client.connection().ask("SET", "probe", value))
        .isEqualTo(new Reply.SimpleString("OK"));
    client.succeed();
    assertThat(client.connection().ask("GET", "probe"))
        .isIn(Reply.BulkString.utf8(value), Reply.Null.BULK);
    client.succeed();
  }
}
