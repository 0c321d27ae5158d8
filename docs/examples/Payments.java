package examples;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.util.SafeEncoder;

/** Charges an account exactly once across a failover, and prints its audit trail. One thread. */
@NullMarked
public final class Payments implements AutoCloseable {
  private static final List<Integer> PROXY_PORTS = List.of(7101, 7102, 7103);

  /** History records the client's name with each write. */
  private static final JedisClientConfig CONFIG =
      DefaultJedisClientConfig.builder().resp2().clientName("billing").timeoutMillis(5000).build();

  private @Nullable Jedis connection;
  private int node;

  public static void main(String[] args) throws InterruptedException {
    try (Payments client = new Payments()) {
      client.call("ONCE", newToken(), "SET", "balance:7", "500");

      String[] charge = {newToken(), "DECRBY", "balance:7", "120"};
      System.out.println("charged 120: the balance is " + client.call("ONCE", charge));
      stopFirstNode();
      // Suppose that the reply was lost with the node. The same token gets it from another one.
      System.out.println("sent it again: the balance is " + client.call("ONCE", charge));

      client.call("ONCE", newToken(), "DECRBY", "balance:7", "30");
      client.printAuditTrail("balance:7");
    }
  }

  private static String newToken() {
    return System.currentTimeMillis() + "-" + UUID.randomUUID();
  }

  private void printAuditTrail(String key) throws InterruptedException {
    Object versions = call("HISTORY", key, "COUNT", "3", "WITHAUTHOR");
    for (Object each : (List<?>) Objects.requireNonNull(versions)) {
      List<?> version = (List<?>) each; // revision, time, command, type, value, ..., user, client
      long revision = (Long) version.get(0);
      Instant time = Instant.ofEpochMilli((Long) version.get(1));
      Object author = version.get(version.size() - 1);
      Object before = call("AT", "@" + (revision - 1), "GET", key);
      System.out.printf("@%d %s %s: %s -> %s%n", revision, time, author, before, version.get(4));
    }
  }

  /** Tries the nodes in turn for up to a minute. That is safe for a read, and for ONCE. */
  private @Nullable Object call(String command, String... arguments) throws InterruptedException {
    Instant deadline = Instant.now().plusSeconds(60);
    while (true) {
      try {
        if (connection == null) {
          connection = new Jedis("127.0.0.1", PROXY_PORTS.get(node), CONFIG);
        }
        Object reply = connection.sendCommand(() -> SafeEncoder.encode(command), arguments);
        return SafeEncoder.encodeObject(reply); // Turns bytes into strings.
      } catch (JedisException e) {
        if (!isTemporary(e) || Instant.now().isAfter(deadline)) {
          throw e;
        }
        close();
        node = (node + 1) % PROXY_PORTS.size();
        Thread.sleep(100);
      }
    }
  }

  private static boolean isTemporary(JedisException e) {
    return e instanceof JedisConnectionException
        || String.valueOf(e.getMessage()).matches("(CLUSTERDOWN|UNCERTAIN|LOADING|FUTURE) .*");
  }

  @Override
  public void close() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (JedisConnectionException e) {
      // Jedis could not flush a broken connection, but has closed its socket.
    }
    connection = null;
  }

  /** Stages the failover. An application would not do this. */
  private static void stopFirstNode() {
    try (Jedis first = new Jedis("127.0.0.1", PROXY_PORTS.get(0), 60_000)) {
      first.shutdown();
      System.out.println("stopped node 1");
    } catch (JedisConnectionException e) {
      System.out.println("node 1 is not running");
    }
  }
}
