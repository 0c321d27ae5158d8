package heartwood.tests.chaos;

import heartwood.resp.Reply;
import heartwood.server.config.MemberAddress;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.history.Operation;
import heartwood.tests.history.Outcome;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * {@code tests/check lettuce}: a chaos run in which each node has one Lettuce connection that many
 * threads share. Each thread is a client of the history. No node is killed, so a connection must
 * last until its node has stood still.
 */
final class LettuceChaos extends LoadClient {
  private static final int FIRST_NUMBER = 200;
  private static final int THREADS_A_WRITER = 8;
  private static final int SHORT_REST_MILLIS = 40;

  /** So long that some readers still begin a command after a new leader is elected. */
  private static final int LONG_REST_MILLIS = 2000;

  /** The connection to one node. It is opened again at most once for each standstill there. */
  private static final class SharedConnection {
    private final RedisClient lettuce;
    private final LocalCluster cluster;
    private final MemberAddress node;
    private final Recorder recorder;
    private StatefulRedisConnection<String, String> connection;
    private int closedCount;

    SharedConnection(
        RedisClient lettuce, LocalCluster cluster, MemberAddress node, Recorder recorder) {
      this.lettuce = lettuce;
      this.cluster = cluster;
      this.node = node;
      this.recorder = recorder;
      connection = connect();
    }

    private StatefulRedisConnection<String, String> connect() {
      return lettuce.connect(RedisURI.create("127.0.0.1", node.proxyPort()));
    }

    synchronized RedisCommands<String, String> commands() {
      if (!connection.isOpen()) {
        connection = connect(); // Its handshake ends after the node has logged the standstill.
        long standstills =
            cluster.log(node.id()).lines().filter(line -> line.contains("stood still")).count();
        recorder.check(
            "a closed connection follows a standstill", ++closedCount <= standstills, node);
      }
      return connection.sync();
    }
  }

  private final SharedConnection shared;

  private LettuceChaos(
      int number, SharedConnection shared, Workload workload, Recorder recorder, long seed) {
    super(number, workload, recorder, seed);
    this.shared = shared;
  }

  /** Takes a directory, the seconds, the threads of a connection, the read setup and a seed. */
  public static void main(String[] args) throws IOException {
    int threadCount = Integer.parseInt(args[2]);
    ChaosOptions options =
        ChaosOptions.ofThreeNodes(
            Path.of(args[0]),
            Duration.ofSeconds(Long.parseLong(args[1])),
            Set.of(FaultKind.PAUSE, FaultKind.PARTITION),
            ReadSetup.valueOf(args[3].toUpperCase(Locale.ROOT)),
            Long.parseLong(args[4]));
    RedisClient lettuce = RedisClient.create();
    // After a reconnect, Lettuce would send pending writes a second time.
    lettuce.setOptions(ClientOptions.builder().autoReconnect(false).build());
    Source threads =
        (rig, workload, recorder) -> {
          List<LoadClient> clients = new ArrayList<>();
          for (MemberAddress node : rig.memberAddresses()) {
            SharedConnection shared = new SharedConnection(lettuce, rig, node, recorder);
            for (int i = 0; i < threadCount; i++) {
              clients.add(
                  new LettuceChaos(
                      FIRST_NUMBER + clients.size(), shared, workload, recorder, options.seed()));
            }
          }
          return clients;
        };
    System.exit(new ChaosRun(options, threads, System.out).run() ? 0 : 1);
  }

  @Override
  public void run() {
    boolean isWriter = number % THREADS_A_WRITER == 0;
    while (!isStopped) {
      Request request = workload.withoutQueues(number, random, isWriter);
      long invokeNanos = recorder.now();
      Operation operation =
          request.told(number, call(request.command()), invokeNanos, recorder.now());
      recorder.add(operation);
      recorder.count("Lettuce commands");
      if (operation.outcome() == Outcome.OK) {
        lastSuccessNanos = invokeNanos;
      }
      int restMillis =
          random.nextInt(isWriter || random.nextBoolean() ? SHORT_REST_MILLIS : LONG_REST_MILLIS);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(restMillis));
    }
  }

  private Reply call(String[] words) {
    try {
      RedisCommands<String, String> redis = shared.commands();
      return switch (words[0]) {
        case "SET" -> new Reply.SimpleString(redis.set(words[1], words[2]));
        case "GET" -> bulk(redis.get(words[1]));
        case "INCR" -> new Reply.IntegerReply(redis.incr(words[1]));
        case "APPEND" -> new Reply.IntegerReply(redis.append(words[1], words[2]));
        case "HSET" -> new Reply.IntegerReply(redis.hset(words[1], words[2], words[3]) ? 1 : 0);
        case "HDEL" -> new Reply.IntegerReply(redis.hdel(words[1], words[2]));
        case "HGET" -> bulk(redis.hget(words[1], words[2]));
        default -> throw new AssertionError(words[0]);
      };
    } catch (RedisException e) {
      String error =
          (e instanceof RedisCommandExecutionException ? "" : "UNCERTAIN ") + e.getMessage();
      recorder.onError(error);
      return new Reply.SimpleError(error);
    }
  }

  private static Reply bulk(@Nullable String text) {
    return text == null ? Reply.Null.BULK : Reply.BulkString.utf8(text);
  }
}
