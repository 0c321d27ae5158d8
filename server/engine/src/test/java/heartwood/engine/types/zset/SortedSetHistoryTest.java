package heartwood.engine.types.zset;

import static heartwood.testsupport.Texts.joined;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The history of a sorted set that lost most of its members, and so moved to a new object. */
class SortedSetHistoryTest extends SteppedServer {
  private long filled;

  @BeforeEach
  void removeMostMembers() {
    String members = joined(1500, "", i -> " " + i + " m" + i);
    filled = run("ZADD z 700 secret" + members);
    run("ZREMRANGEBYSCORE z 2 1497");
    quiet();
  }

  @Test
  void historyKeepsRemovedMembers() {
    assertThat(at(filled, "ZRANGE z 700 701")).isEqualTo("[\"m700\", \"secret\"]");
    assertThat(call("ZRANGE z 0 -1")).isEqualTo("[\"m0\", \"m1\", \"m1498\", \"m1499\"]");
  }

  @Test
  void onlyRemovedMembersHaveAnEvent() {
    assertThat(call("HISTORY z FIELD m2")).contains("zadd", "zremrangebyscore");
    assertThat(call("HISTORY z FIELD m1")).contains("zadd").doesNotContain("zremrangebyscore");
  }

  @Test
  void aPurgeRemovesTheOldObject() {
    assertThat(isOnDisk("secret")).isTrue();

    server.sweepRows = 1000;
    run("TIMELINE PURGE z");
    quiet();

    assertThat(isOnDisk("secret")).isFalse();
    assertThat(call("ZCARD z")).isEqualTo("4");
  }
}
