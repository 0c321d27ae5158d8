package heartwood.tools.node;

import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * A client of the demo that writes and reads about a hundred times a second, so that there is
 * something to watch. Runs until its thread is interrupted.
 */
final class SampleLoad implements Runnable {
  /** A node that is cut off holds a write for some seconds before it replies with an error. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final int RETRY_MILLIS = 100;
  private static final int MAX_PAUSE_MILLIS = 20;
  private static final int SHELF_COUNT = 40;
  private static final int ITEM_COUNT = 6;
  private static final int MAX_PIECES = 9;

  private final List<Integer> ports;
  private final Random random = new Random();

  /**
   * @param ports the nodes' proxy ports; if a node fails, the client moves to the next one
   */
  SampleLoad(List<Integer> ports) {
    this.ports = ports;
  }

  @Override
  public void run() {
    try {
      for (int next = 0; ; next = (next + 1) % ports.size()) {
        ClientOptions node = ClientOptions.of("127.0.0.1", ports.get(next)).withTimeout(TIMEOUT);
        try (RedisClient client = new RedisClient(node)) {
          work(client);
        } catch (IOException e) {
          TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void work(RedisClient client) throws IOException, InterruptedException {
    while (true) {
      String shelf = "stock:" + random.nextInt(SHELF_COUNT);
      String item = "item-" + random.nextInt(ITEM_COUNT);
      String pieces = "" + (1 + random.nextInt(MAX_PIECES));
      Words.requireNoError(client.call("HSET", shelf, item, pieces));
      client.call("HGETALL", shelf);
      TimeUnit.MILLISECONDS.sleep(random.nextInt(MAX_PAUSE_MILLIS));
    }
  }
}
