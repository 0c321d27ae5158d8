package heartwood.tests.simulation;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which reads need the log, and what goes on while no node can write it. */
class StalledDiskReadsTest {
  private boolean isStalled = true;

  @ParameterizedTest
  @CsvSource({"1, leader", "3, leader", "3, forwarded", "3, read-index"})
  void readOfAnExpiredKeyHoldsBackOnlyItsConnection(int voterCount, String route) {
    Zones.run(
        voterCount,
        0,
        zones -> {
          KeyspaceProcess node = route.equals("leader") ? zones.leader() : zones.follower();
          node.setReads(route.equals("read-index"));
          Zones.Client other = zones.connect(node);
          other.call("SET plain 1");
          other.call("SET brief 1 PX 50");
          for (int number = 1; number <= voterCount; number++) {
            zones.node(number).threads().log().holdWhile(waitedMicros -> isStalled);
          }
          List<String> written = new ArrayList<>();
          zones.connect(node).send("SET written 1", written::addAll);
          zones.simulation.runFor(60_000);
          List<String> held = new ArrayList<>();
          Zones.Client reader = zones.connect(node);
          reader.send("GET brief", held::addAll);
          reader.send("GET plain", held::addAll);

          assertThat(other.call("GET plain")).isEqualTo("$1 1");
          assertThat(other.call("GET written")).isEqualTo("$-1");
          assertThat(held).isEmpty();
          assertThat(written).isEmpty();

          isStalled = false;
          zones.simulation.runFor(500_000);
          assertThat(held).containsExactly("$-1", "$1 1");
          assertThat(written).containsExactly("+OK");
        });
  }

  @Test
  void scriptOfANodeAloneTellsNoTimeBeyondAWriteInFlight() {
    Zones.run(
        1,
        0,
        zones -> {
          Zones.Client client = zones.connect(zones.leader());
          client.call("SET first 1");
          zones.leader().threads().log().holdWhile(waitedMicros -> isStalled);
          zones.connect(zones.leader()).send("SET written 1", replies -> {});
          zones.simulation.runFor(60_000);
          List<String> told = new ArrayList<>();

          client.send(
              "EVAL_RO redis.call('TIME')return(redis.call('GET','written')) 0", told::addAll);
          zones.simulation.runFor(60_000);
          isStalled = false;
          zones.simulation.runFor(500_000);

          assertThat(told).containsExactly("$1 1");
        });
  }

  @Test
  void nodeAloneReadsLiveKeysWithoutAnEntry() {
    Zones.run(
        1,
        0,
        zones -> {
          Zones.Client client = zones.connect(zones.leader());
          String fields = IntStream.range(0, 2000).mapToObj(i -> i + " x").collect(joining(" "));
          client.call("HSET session " + fields);
          client.call("EXPIRE session 100");
          client.call("HEXPIRE session 50 FIELDS 1 7");
          zones.simulation.runFor(3_000_000);
          long lastIndex = zones.leader().raft().core().lastIndex();

          assertThat(client.call("TTL session")).isEqualTo(":97");
          assertThat(client.call("HTTL session FIELDS 1 7")).isEqualTo("*1 :47");
          assertThat(client.call("HVALS session")).startsWith("*2000 ");

          assertThat(zones.leader().raft().core().lastIndex()).isEqualTo(lastIndex);

          assertThat(client.call("TIMELINE DIFF -1s now"))
              .as("a moment after the last entry")
              .startsWith("*");
        });
  }
}
