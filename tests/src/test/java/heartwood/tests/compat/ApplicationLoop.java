package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.chaos.CheckedLoad;
import heartwood.tests.chaos.LoopingClient;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Await;
import io.lettuce.core.RedisException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import redis.clients.jedis.exceptions.JedisException;

/**
 * An application that counts with INCR through a client library, and notes what the library throws
 * at it. One thread of its own.
 *
 * <p>Allowed are: an error that says that nothing was executed, UNCERTAIN, and the loss of a
 * connection, which says as little. A library that sends a command again by itself after losing the
 * connection may count twice; so the count is bounded from below only where it does that.
 */
final class ApplicationLoop extends CheckedLoad {
  private static final String ALLOWED =
      "(?s).*(CLUSTERDOWN|UNCERTAIN).*|.*Connection reset by peer|RedisException: Connection.*"
          + "|(JedisConnection|JedisClusterOperation|RedisConnection|RedisCommandTimeout)Exception.*";

  private final Supplier<String> read;
  private long last;

  ApplicationLoop(LocalCluster cluster, LongSupplier increment, Supplier<String> read) {
    super(cluster, 5);
    this.read = read;
    add(1, true, client -> increment(client, increment));
  }

  private void increment(LoopingClient client, LongSupplier increment) {
    try {
      long value = increment.getAsLong();
      assertThat(value).as("counter").isGreaterThan(last);
      last = value;
      client.succeed();
    } catch (JedisException | RedisException e) {
      assertThat(e.getClass().getSimpleName() + ": " + e.getMessage()).matches(ALLOWED);
    }
  }

  @Override
  protected BooleanSupplier progress() {
    return more(50);
  }

  /** The application may know only that node. */
  @Override
  protected BooleanSupplier without(int node) {
    return () -> true;
  }

  /** Nothing acknowledged is missing. */
  @Override
  public void check() {
    long value = Await.value("a read", this::tryRead, got -> got >= 0);
    assertThat(value).as("counter").isGreaterThanOrEqualTo(successes());
  }

  private long tryRead() {
    try {
      return Long.parseLong(read.get());
    } catch (JedisException | RedisException e) {
      return -1;
    }
  }
}
