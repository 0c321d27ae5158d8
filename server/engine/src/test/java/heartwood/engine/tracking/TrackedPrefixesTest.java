package heartwood.engine.tracking;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import heartwood.engine.keyspace.event.KeyspaceChanges;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.engine.tracking.TrackingOptions.Mode;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which clients a change reaches through their prefixes, and what many prefixes cost. */
class TrackedPrefixesTest {
  private static final int PREFIX_COUNT = 20_000;
  private static final TrackingOptions MANY =
      broadcast(IntStream.range(0, PREFIX_COUNT).mapToObj(i -> i + ":").toArray(String[]::new));

  private final TrackingTable table = new TrackingTable(() -> 0, () -> 0, new KeptMemory(1 << 30));
  private final List<String> notified = new ArrayList<>();

  @Test
  void changeDoesNotVisitItsKeysForEachPrefix() {
    table.start(client("many"), MANY);
    int[] passCount = {0};
    Set<ByteBuffer> keys =
        new HashSet<>(Set.of(UTF_8.encode("77:k"))) {
          @Override
          public Iterator<ByteBuffer> iterator() {
            passCount[0]++;
            return super.iterator();
          }
        };

    table.onChanged(keys, KeyspaceChanges.NO_AUTHOR);

    assertThat(notified).containsExactly("many");
    assertThat(passCount[0]).as("one for readers, and one for prefixes").isEqualTo(2);
  }

  @Test
  void prefixAllocatesLittleMoreThanItsMapEntry() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    table.start(client("loads the classes"), broadcast("a"));
    long before = threads.getCurrentThreadAllocatedBytes();

    table.start(client("many"), MANY);

    assertThat((threads.getCurrentThreadAllocatedBytes() - before) / PREFIX_COUNT).isLessThan(150);
  }

  @Test
  void changeReachesEachRemainingClientOfItsPrefixesOnce() {
    Tracking leaving = client("leaving");
    Tracking extended = client("extended");
    table.start(client("all"), broadcast(""));
    table.start(client("exact"), broadcast("abc"));
    table.start(client("longer"), broadcast("abcd"));
    table.start(leaving, broadcast("ab"));
    table.start(extended, broadcast("ab"));
    table.start(extended, broadcast("ab", "x"));
    table.stop(leaving);

    table.onChanged(Set.of(UTF_8.encode("abc")), KeyspaceChanges.NO_AUTHOR);

    assertThat(notified).containsExactlyInAnyOrder("all", "extended", "exact");
  }

  @Test
  void longKeyFindsItsPrefixAmongThoseOfEveryLength() {
    table.start(
        client("ladder"),
        broadcast(
            IntStream.range(0, 500).mapToObj(i -> "a".repeat(i) + "b").toArray(String[]::new)));

    table.onChanged(
        Set.of(UTF_8.encode("a".repeat(300) + "b"), UTF_8.encode("a".repeat(400))),
        KeyspaceChanges.NO_AUTHOR);

    assertThat(notified).containsExactly("ladder");
  }

  private Tracking client(String name) {
    Tracking client = new Tracking();
    client.receiver(invalidation -> notified.add(name));
    return client;
  }

  private static TrackingOptions broadcast(String... prefixes) {
    return new TrackingOptions(
        Mode.BROADCAST, false, 0, Stream.of(prefixes).map(UTF_8::encode).toList());
  }
}
