package heartwood.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node does with the commands that have waited for it while its process stood still. */
class FrozenNodeTest {
  private static final long SECOND_MICROS = 1_000_000;

  /** The script of Redisson's lock. Its owner may take the lock again, which counts. */
  private static final String LOCK =
      "EVAL if(redis.call('exists',KEYS[1])==0)or(redis.call('hexists',KEYS[1],ARGV[1])==1)"
          + "then(redis.call)('hincrby',KEYS[1],ARGV[1],1)end 1 lock owner";

  private final List<String> replies = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({"leader, 1", "leader, 2", "leader, 10", "follower, 1", "follower, 10"})
  void writeOfAClientThatTimedOutOverwritesNothing(String role, int seconds) {
    Zones.run(
        3,
        0,
        zones -> {
          KeyspaceProcess frozen = role.equals("leader") ? zones.leader() : zones.follower();
          Zones.Client old = zones.connect(frozen);
          Zones.Client other = zones.connect(zones.find(each -> each != frozen));
          freeze(zones, frozen, seconds * SECOND_MICROS);
          old.send("SET order paid", replies::addAll);
          zones.simulation.runFor(100_000);
          old.abandon();

          assertThat(other.call("SET order shipped")).isEqualTo("+OK");
          zones.simulation.runFor((seconds + 2) * SECOND_MICROS);

          assertThat(other.call("GET order")).isEqualTo("$7 shipped");
        });
  }

  @Test
  void lockIsNotTakenForAClientThatTimedOutAndKeptItsConnection() {
    Zones.run(
        3,
        0,
        zones -> {
          Zones.Client old = zones.connect(zones.leader());
          Zones.Client other = zones.connect(zones.follower());
          freeze(zones, zones.leader(), 5 * SECOND_MICROS);
          old.send(LOCK, replies::addAll);
          zones.simulation.runFor(3 * SECOND_MICROS);

          other.call(LOCK);
          assertThat(other.call("HDEL lock owner")).isEqualTo(":1");
          zones.simulation.runFor(4 * SECOND_MICROS);

          assertThat(other.call("EXISTS lock")).isEqualTo(":0");
          assertThat(old.isClosed()).isTrue();
        });
  }

  @Test
  void writeThatOnlyTheFrozenLeaderHasLoggedIsNotSentToTheNextOne() {
    Zones.run(
        3,
        0,
        zones -> {
          KeyspaceProcess frozen = zones.leader();
          Zones.Client other = zones.connect(zones.follower());
          zones.simulation.split(Set.of(frozen.id()));
          zones.connect(frozen).send("SET order paid", replies::addAll);
          zones.simulation.runFor(20_000);
          freeze(zones, frozen, 2 * SECOND_MICROS);

          assertThat(other.call("SET order shipped")).isEqualTo("+OK");
          zones.simulation.rejoin();
          zones.simulation.runFor(4 * SECOND_MICROS);

          assertThat(other.call("GET order")).isEqualTo("$7 shipped");
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"MULTI;SET k v;EXEC", "GET k;SET k v", "PUBLISH news x", "BLPOP jobs 0"})
  void connectionEndsAtItsFirstOldCommandWithAnEffect(String pipeline) {
    Zones.run(
        3,
        0,
        zones -> {
          Zones.Client other = zones.connect(zones.leader());
          other.call("LPUSH jobs job");
          freeze(zones, zones.follower(), SECOND_MICROS);
          Zones.Client old = zones.connect(zones.follower());
          old.send(pipeline, replies::addAll);

          zones.simulation.runFor(2 * SECOND_MICROS);

          assertThat(old.isClosed()).isTrue();
          assertThat(other.call("EXISTS k")).isEqualTo(":0");
          assertThat(other.call("LLEN jobs")).isEqualTo(":1");
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"leader", "follower"})
  void idleReadingAndBlockedClientsKeepTheirConnections(String role) {
    Zones.run(
        3,
        0,
        zones -> {
          KeyspaceProcess frozen = role.equals("leader") ? zones.leader() : zones.follower();
          Zones.Client idle = zones.connect(frozen);
          Zones.Client reader = zones.connect(frozen);
          List<String> popped = new ArrayList<>();
          zones.connect(frozen).send("BLPOP jobs 0", popped::addAll);
          zones.simulation.runFor(100_000);
          freeze(zones, frozen, 2 * SECOND_MICROS);
          reader.send("GET k", read -> reader.send("SET k v", replies::addAll));

          zones.simulation.runFor(3 * SECOND_MICROS);

          assertThat(replies).containsExactly("+OK");
          assertThat(idle.call("LPUSH jobs job")).isEqualTo(":1");
          zones.simulation.runFor(100_000);
          assertThat(popped).containsExactly("*2 $4 jobs $3 job");
        });
  }

  @ParameterizedTest
  @CsvSource({"3, 790", "1, 10000"})
  void writeRunsIfTheMasterCannotHaveChanged(int voterCount, long freezeMillis) {
    Zones.run(
        voterCount,
        0,
        zones -> {
          freeze(zones, zones.leader(), freezeMillis * 1000);
          zones.connect(zones.leader()).send("SET k v", replies::addAll);

          zones.simulation.runFor(freezeMillis * 1000 + 2 * SECOND_MICROS);

          assertThat(replies).containsExactly("+OK");
        });
  }

  private static void freeze(Zones zones, KeyspaceProcess process, long micros) {
    zones.simulation.nodes().get(process.nodeNumber() - 1).pause(micros);
  }
}
