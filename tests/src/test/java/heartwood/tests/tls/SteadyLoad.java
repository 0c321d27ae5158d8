package heartwood.tests.tls;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.Certificates;
import heartwood.testsupport.Await;
import heartwood.tools.client.ClientTls;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A client that pipelines writes, reads and PUBLISH, and pops what it pushes with a blocking
 * command, until it is closed. It never retries, and checks every reply and every message.
 */
final class SteadyLoad implements AutoCloseable {

  private final String name;
  private final AtomicLong rounds = new AtomicLong();
  private final CompletableFuture<Void> run;
  private volatile boolean isStopped;

  /**
   * @param listenerPort the port of another node, which receives the messages and pops the elements
   */
  SteadyLoad(String name, int port, int listenerPort, @Nullable ClientTls tls) {
    this.name = name;
    run =
        CompletableFuture.runAsync(
            () -> run(port, listenerPort, tls), task -> new Thread(task, name).start());
  }

  private void run(int port, int listenerPort, @Nullable ClientTls tls) {
    try (RawConnection writer = Certificates.connect(port, tls);
        RawConnection subscriber = Certificates.connect(listenerPort, tls);
        RawConnection worker = Certificates.connect(listenerPort, tls)) {
      subscriber.call("SUBSCRIBE", name);
      while (!isStopped) {
        round(String.valueOf(rounds.get() + 1), writer, subscriber, worker);
        rounds.incrementAndGet();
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

  void awaitMoreRounds(int count) {
    long wanted = rounds.get() + count;
    Await.until(name + " goes on", () -> rounds.get() >= wanted || run.isDone());
    run.getNow(null);
  }

  void stop() {
    isStopped = true;
  }

  long rounds() {
    return rounds.get();
  }

  @Override
  public void close() {
    stop();
    run.join();
  }
}
