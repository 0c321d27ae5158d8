import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import org.redisson.Redisson;
import org.redisson.api.RAtomicLong;
import org.redisson.api.RLock;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Counts under a lock, and publishes, until the input closes. Arguments: PORT [cluster]. */
public final class LockedCounter {
  private static final int PAUSE_MILLIS = 50;

  public static void main(String[] args) throws InterruptedException {
    Config config = new Config();
    String address = "redis://127.0.0.1:" + args[0];
    if (args.length > 1) {
      config.useClusterServers().addNodeAddress(address);
    } else {
      config.useSingleServer().setAddress(address);
    }
    RedissonClient client = Redisson.create(config);
    try {
      count(client.getLock("lock"), client.getAtomicLong("count"), client.getTopic("counts"));
    } finally {
      client.shutdown();
    }
  }

  private static void count(RLock lock, RAtomicLong counter, RTopic topic)
      throws InterruptedException {
    topic.addListener(Long.class, (channel, count) -> System.out.println("step"));
    Future<Integer> input = ForkJoinPool.commonPool().submit(() -> System.in.read());
    for (long count = counter.get() + 1; !input.isDone(); count++) {
      lock.lock();
      if (counter.incrementAndGet() != count) {
        throw new AssertionError("an increment is lost or repeated");
      }
      lock.unlock();
      topic.publish(count);
      Thread.sleep(PAUSE_MILLIS);
    }
    if (topic.countSubscribers() != 1) {
      throw new AssertionError("the listener is not counted once");
    }
  }
}
