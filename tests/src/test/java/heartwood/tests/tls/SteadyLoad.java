package heartwood.tests.tls;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.chaos.CheckedLoad;
import heartwood.tests.chaos.LoopingClient;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.Certificates;
import heartwood.tools.client.ClientTls;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client that pipelines writes, reads and PUBLISH, and pops what it pushes with a blocking
 * command, until it is closed. It never retries, and checks every reply and every message.
 */
final class SteadyLoad extends CheckedLoad {

  private final String name;

  /**
   * @param listenerPort the port of another node, which receives the messages and pops the elements
   */
  SteadyLoad(
      LocalCluster cluster, String name, int port, int listenerPort, @Nullable ClientTls tls) {
    super(cluster, 0);
    this.name = name;
    add(1, true, client -> run(client, port, listenerPort, tls));
  }

  private void run(LoopingClient client, int port, int listenerPort, @Nullable ClientTls tls) {
    try (RawConnection writer = Certificates.connect(port, tls);
        RawConnection subscriber = Certificates.connect(listenerPort, tls);
        RawConnection worker = Certificates.connect(listenerPort, tls)) {
      subscriber.call("SUBSCRIBE", name);
      while (client.goesOn()) {
        round(String.valueOf(client.successes() + 1), writer, subscriber, worker);
        client.succeed();
      }
    } catch (IOException e) {
      throw new AssertionError(name + " lost a connection", e);
    }
  }

  private void round(
      String number, RawConnection writer, RawConnection subscriber, RawConnection worker)
      throws IOException {
    String jobs = name + ":jobs";
    worker.send("BLPOP", jobs, "0");
    worker.flush();
    List<Reply> replies =
        Replied.pipelined(
            writer,
            List.of(
                new String[] {"INCR", name},
                new String[] {"GET", name},
                new String[] {"PUBLISH", name, number},
                new String[] {"RPUSH", jobs, number}));
    assertThat(replies).map(TlsCalls::text).as(name).containsExactly(number, number, "1", "1");
    assertThat(Replied.texts(subscriber.receive())).containsExactly("message", name, number);
    assertThat(Replied.texts(worker.receive())).containsExactly(jobs, number);
  }
}
