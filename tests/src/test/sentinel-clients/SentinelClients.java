import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.RedisSentinelClient;

/** Lettuce, Jedis and Redisson for sentinel_clients.py, which describes arguments and output. */
public final class SentinelClients {
  private static final String HOST = "127.0.0.1";
  private static final String MASTER = "check";
  private static final String CHANNEL = "news";
  private static final int PAUSE_MILLIS = 50;

  public static void main(String[] args) throws IOException {
    List<Integer> ports = List.of(args).stream().map(Integer::valueOf).toList();
    lettuce(ports);
    jedis(ports);
    redisson(ports);
    System.in.read();
    System.exit(0);
  }

  private static void lettuce(List<Integer> ports) {
    RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(MASTER);
    ports.forEach(port -> uri.withSentinel(HOST, port));
    RedisClient client = RedisClient.create(uri.build());
    var subscriber = client.connectPubSub();
    subscriber.addListener(
        new RedisPubSubAdapter<>() {
          @Override
          public void message(String channel, String message) {
            System.out.println("Lettuce message " + message);
          }
        });
    subscriber.sync().subscribe(CHANNEL);
    var commands = client.connect().sync();
    write("Lettuce", number -> commands.rpush("Lettuce", number));
  }

  private static void jedis(List<Integer> ports) {
    Set<HostAndPort> sentinels = new LinkedHashSet<>();
    ports.forEach(port -> sentinels.add(new HostAndPort(HOST, port)));
    RedisSentinelClient client =
        RedisSentinelClient.builder().masterName(MASTER).sentinels(sentinels).build();
    // Jedis leaves it to the application to subscribe again.
    repeat(
        number -> {
          try {
            client.subscribe(
                new JedisPubSub() {
                  @Override
                  public void onMessage(String channel, String message) {
                    System.out.println("Jedis message " + message);
                  }
                },
                CHANNEL);
          } catch (RuntimeException e) {
            System.out.println("Jedis unsubscribed " + e.getMessage());
          }
        });
    write("Jedis", number -> client.rpush("Jedis", number));
  }

  private static void redisson(List<Integer> ports) {
    Config config = new Config();
    var servers = config.useSentinelServers().setMasterName(MASTER);
    ports.forEach(port -> servers.addSentinelAddress("redis://" + HOST + ":" + port));
    RedissonClient client = Redisson.create(config);
    client
        .getTopic(CHANNEL, StringCodec.INSTANCE)
        .addListener(
            String.class, (channel, message) -> System.out.println("Redisson message " + message));
    write("Redisson", client.<String>getList("Redisson", StringCodec.INSTANCE)::add);
  }

  private static void write(String library, Consumer<String> append) {
    repeat(
        number -> {
          try {
            append.accept(number);
            System.out.println(library + " acknowledged " + number);
          } catch (RuntimeException e) {
            System.out.println(library + " failed " + number + " " + e.getMessage());
          }
        });
  }

  private static void repeat(Consumer<String> step) {
    Runnable loop =
        () -> {
          try {
            for (long number = 1; ; number++) {
              step.accept(Long.toString(number));
              Thread.sleep(PAUSE_MILLIS);
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        };
    new Thread(loop).start();
  }
}
