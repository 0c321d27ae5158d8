package heartwood.tests.rig;

import heartwood.resp.Reply;
import heartwood.server.threads.Daemons;
import heartwood.tests.chaos.CheckedLoad;
import heartwood.tests.chaos.LoopingClient;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One connection with thousands of commands in flight. They are executed and answered in the order
 * sent, whoever leads.
 */
public final class DeepPipeline extends CheckedLoad {
  private final String name = UUID.randomUUID().toString();
  private final Random random;
  private final int maxBurst;
  private final Session session = new Session();
  private final Set<String> errorWords = ConcurrentHashMap.newKeySet();
  private @Nullable RawConnection connection;
  private int counter;

  /**
   * @param maxBurst the most commands that are in flight
   */
  public DeepPipeline(LocalCluster cluster, int node, boolean isProxied, int maxBurst, long seed) {
    super(cluster, 2);
    this.maxBurst = maxBurst;
    random = new Random(seed);
    add(node, isProxied, this::burst);
  }

  @Override
  protected BooleanSupplier progress() {
    return more(maxBurst * 5 / 4);
  }

  /** The first word of each error that it got, and "lost" if its connection broke. */
  public Set<String> errorWords() {
    return errorWords;
  }

  private void burst(LoopingClient client) throws IOException {
    RawConnection open = client.connection();
    if (!open.equals(connection)) {
      connection = open;
      session.reconnect();
    }
    List<Step> steps = Stream.generate(this::step).limit(1 + random.nextInt(maxBurst)).toList();
    CompletableFuture<Void> sent =
        CompletableFuture.runAsync(() -> send(open, steps), task -> Daemons.start("sender", task));
    List<Reply> replies = new ArrayList<>();
    try {
      for (Step step : steps) {
        Reply reply = open.receive();
        replies.add(reply);
        checkReply(step, reply, replies.size());
        client.succeed();
      }
    } catch (IOException e) {
      errorWords.add("lost");
      steps.stream().skip(replies.size()).forEach(step -> step.onLost().run(session));
      throw e;
    }
    sent.join();
    client.follow(replies);
  }

  private void checkReply(Step step, Reply reply, int position) {
    try {
      step.onReply().accept(session, reply);
    } catch (AssertionError e) {
      throw new AssertionError(
          "reply " + position + " of a burst, to " + step.words() + ": " + reply, e);
    }
    String error = RawConnection.errorOf(reply);
    if (error != null) {
      errorWords.add(error.split(" ", 2)[0]);
    }
  }

  private Step step() {
    String key = name + ":" + random.nextInt(3);
    String value = "v" + counter++;
    int choice = random.nextInt(100);
    if (choice < 25) {
      return Step.set("s" + key, value);
    } else if (choice < 50) {
      return Step.get("s" + key);
    } else if (choice < 60) {
      return Step.hset("h" + key, value);
    } else if (choice < 70) {
      return Step.hgetall("h" + key);
    } else if (choice < 85) {
      return Step.incr("c" + key);
    } else if (choice < 94) {
      return Step.get("c" + key);
    } else if (choice < 96) {
      return Step.ping(value);
    } else if (choice < 98) {
      return Step.select(random.nextInt(3));
    }
    return Step.hello(2 + random.nextInt(2));
  }

  private static void send(RawConnection open, List<Step> steps) {
    try {
      for (Step step : steps) {
        open.send(step.words().toArray(String[]::new));
      }
      open.flush();
    } catch (IOException e) {
      // The receiver hears of it too.
    }
  }
}
