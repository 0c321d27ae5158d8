package heartwood.tools.node;

import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * A client of the demo that writes and reads about a hundred times a second, so that there is
 * something to watch. Runs until its thread is interrupted.
 */
final class SampleLoad implements Runnable {
  private static final int MAX_PAUSE_MILLIS = 20;
  private static final int SHELF_COUNT = 40;
  private static final int ITEM_COUNT = 6;
  private static final int MAX_PIECES = 9;

  private final List<Integer> ports;
  private final Random random = new Random();

  /**
   * @param ports the nodes' proxy ports; if a node fails, the client picks a port again
   */
  SampleLoad(List<Integer> ports) {
    this.ports = ports;
  }

  @Override
  public void run() {
    try {
      while (true) {
        int port = ports.get(random.nextInt(ports.size()));
        try (RedisClient client = new RedisClient(ClientOptions.of("127.0.0.1", port))) {
          work(client);
        } catch (IOException e) {
          TimeUnit.SECONDS.sleep(1); // The next connection goes to any node.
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
      client.call("HSET", shelf, item, "" + (1 + random.nextInt(MAX_PIECES)));
      client.call("HGETALL", shelf);
      TimeUnit.MILLISECONDS.sleep(random.nextInt(MAX_PAUSE_MILLIS));
    }
  }
}
