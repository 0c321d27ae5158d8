package heartwood.tests.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.XReadParams;
import redis.clients.jedis.resps.StreamEntry;

/**
 * Keeps a copy of database 0 from the change feed with Jedis. It compares the copy with AT whenever
 * the key "mark" is set, and ends at the value "end". Confined to one thread.
 */
final class JedisFeedCopy implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 120_000;
  private static final long RETRY_NANOS = 50_000_000;

  private record Held(String value, long expiry) {}

  private final List<Integer> ports;
  private final Map<String, Integer> counts = new TreeMap<>();
  private Map<String, Held> copy = new HashMap<>();
  private @Nullable Jedis jedis;
  private int connectionCount;

  /** The last value of "mark" at which the copy was compared. Any thread. */
  volatile String compared = "";

  JedisFeedCopy(List<Integer> ports) {
    this.ports = ports;
  }

  /** Returns the number of entries of each event. */
  Map<String, Integer> follow() {
    StreamEntryID cursor = new StreamEntryID();
    XReadParams params = XReadParams.xReadParams().count(50).block(1000);
    while (!compared.equals("end")) {
      Map<String, StreamEntryID> streams = Map.of("__changes__:*", cursor);
      var reply = call(node -> node.xread(params, streams));
      for (StreamEntry entry : reply == null ? List.<StreamEntry>of() : reply.get(0).getValue()) {
        assertThat(entry.getID()).isGreaterThan(cursor);
        cursor = entry.getID();
        apply(cursor.getTime(), entry.getFields());
      }
    }
    return counts;
  }

  private void apply(long revision, Map<String, String> fields) {
    String event = fields.getOrDefault("event", "");
    String key = fields.getOrDefault("key", "");
    String value = fields.get("value");
    counts.merge(event, 1, Integer::sum);
    switch (event) {
      case "reset" ->
          copy = "swapdb".equals(fields.get("command")) ? readAll(revision) : new HashMap<>();
      case "del", "expired" -> copy.remove(key);
      case "set" ->
          copy.put(
              key,
              value == null
                  ? read(revision, key)
                  : new Held(value, Long.parseLong(fields.getOrDefault("expires", "-1"))));
      default -> assertThat(event).isEqualTo("progress");
    }
    if (key.equals("mark") && value != null) {
      long now = Long.parseLong(fields.get("time"));
      Map<String, Held> live = new HashMap<>(copy);
      live.values().removeIf(held -> held.expiry() >= 0 && held.expiry() <= now);
      assertThat(live).as("the copy at @%d", revision).isEqualTo(readAll(revision));
      compared = value;
    }
  }

  private Map<String, Held> readAll(long revision) {
    Map<String, Held> all = new HashMap<>();
    for (Object key : (List<?>) at(revision, "KEYS", "*")) {
      all.put(text(key), read(revision, text(key)));
    }
    return all;
  }

  private Held read(long revision, String key) {
    boolean isHash = text(at(revision, "TYPE", key)).equals("hash");
    return new Held(
        text(at(revision, isHash ? "HGETALL" : "GET", key)),
        (Long) at(revision, "PEXPIRETIME", key));
  }

  private static String text(Object reply) {
    return reply instanceof List<?> list
        ? list.stream().map(JedisFeedCopy::text).toList().toString()
        : new String((byte[]) reply, UTF_8);
  }

  private Object at(long revision, String... command) {
    List<String> words = new ArrayList<>(List.of("@" + revision));
    words.addAll(List.of(command));
    return call(node -> node.sendCommand(() -> "AT".getBytes(UTF_8), words.toArray(String[]::new)));
  }

  /** Runs an action until a node answers it. */
  private <T> T call(Function<Jedis, T> action) {
    while (!Thread.currentThread().isInterrupted()) {
      try {
        if (jedis == null) {
          int port = ports.get(connectionCount++ % ports.size());
          jedis = new Jedis("127.0.0.1", port, TIMEOUT_MILLIS);
        }
        return action.apply(jedis);
      } catch (JedisConnectionException | JedisDataException e) {
        boolean isPassing =
            String.valueOf(e.getMessage()).matches("(CLUSTERDOWN|FUTURE|LOADING).*");
        if (e instanceof JedisDataException && !isPassing) {
          throw e;
        }
        close();
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
    throw new IllegalStateException("interrupted");
  }

  @Override
  public void close() {
    Jedis open = jedis;
    jedis = null;
    try {
      if (open != null) {
        open.close();
      }
    } catch (JedisConnectionException e) {
      // Closing flushes, which fails if the node was killed. The socket is closed all the same.
    }
  }
}
