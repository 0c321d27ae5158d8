package heartwood.engine.history.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.job.JobLimits;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** REWIND key TO time AS newkey. */
class RewindAsTest {
  /** More elements than a packed collection has. */
  private static final int LARGE = 130;

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient admin = rig.proxiedClient();

  @ParameterizedTest
  @CsvSource({
    "SADD k m#, SMEMBERS %s",
    "ZADD k # m#, ZRANGE %s 0 -1 WITHSCORES",
    "HSETEX k EX 99 FIELDS 1 f# v#, HGETALL %s",
    "RPUSH k #~, LRANGE %s 0 -1",
    "XADD k 1-# f v#, XRANGE %s - +",
    "APPEND k #~, GET %s"
  })
  void oldValueOfEachTypeAndSizeStandsBesideTheCurrentOne(String add, String read) {
    for (int size : new int[] {1, LARGE}) {
      rig.ask(admin, "FLUSHALL");
      String moment = fill(add, size);
      String expiry = rig.ask(admin, "PEXPIRETIME k");
      String value = rig.ask(admin, read.formatted("k"));
      rig.ask(admin, "SET k new");

      assertThat(rig.ask(admin, "REWIND k TO " + moment + " AS old"))
          .startsWith("*1 *3 $3 old $8 restored :");

      assertThat(rig.ask(admin, read.formatted("old"))).isEqualTo(value);
      assertThat(rig.ask(admin, "PEXPIRETIME old")).isEqualTo(expiry);
      assertThat(rig.ask(admin, "GET k")).isEqualTo("$3 new");
    }
  }

  @Test
  void existingKeyIsNeverOverwritten() {
    rig.ask(admin, "SET k 1", "SET k 2", "SET other mine");

    assertThat(rig.ask(admin, "REWIND k TO ~1 AS other")).startsWith("-BUSYKEY");
    assertThat(rig.ask(admin, "REWIND k TO ~1 AS k")).startsWith("-BUSYKEY");
    assertThat(rig.ask(admin, "MGET k other")).isEqualTo("*2 $1 2 $4 mine");
  }

  @Test
  void keyThatIsCreatedDuringTheCopyStays() {
    ScriptedClient client = beginLargeCopy();

    rig.ask(admin, "SET old mine");

    assertThat(client.heard).singleElement().asString().startsWith("-BUSYKEY");
    assertThat(rig.ask(admin, "GET old")).isEqualTo("$4 mine");
  }

  @Test
  void purgeOfTheSourceEndsTheCopy() {
    ScriptedClient client = beginLargeCopy();

    rig.ask(admin, "TIMELINE PURGE k");

    assertThat(client.heard).singleElement().asString().startsWith("-PURGED");
    assertThat(rig.ask(admin, "EXISTS old")).isEqualTo(":0");
  }

  @Test
  void dryRunExpiredValueAndBadInputWriteNothing() {
    String moment = fill("SADD k m#", LARGE);
    assertThat(rig.ask(admin, "REWIND k TO " + moment + " AS old DRYRUN")).contains("restored");
    assertThat(rig.ask(admin, "REWIND k TO @0 AS old")).startsWith("-ERR no such key");
    assertThat(rig.ask(admin, "REWIND k TO 10s AS old")).startsWith("-ERR invalid time");
    assertThat(rig.ask(admin, "REWIND k j TO " + moment + " AS old")).startsWith("-ERR");
    assertThat(rig.ask(admin, "REWIND k TO " + moment + " AS old UNTIL now")).startsWith("-ERR");

    rig.clockMillis += 100_000;
    rig.monotonicNanos += 100_000_000_000L;

    assertThat(rig.ask(admin, "REWIND k TO " + moment + " AS old")).contains("expired");
    assertThat(rig.ask(admin, "EXISTS old")).isEqualTo(":0");
  }

  @Test
  void keysMayBeNamedLikeKeywords() {
    rig.ask(admin, "MSET DB 1 AS 1", "MSET DB 2 AS 2");

    assertThat(rig.ask(admin, "REWIND DB TO ~1 AS TO", "GET TO")).isEqualTo("$1 1");
    assertThat(rig.ask(admin, "REWIND AS TO AS AS TO ~1", "GET AS")).isEqualTo("$1 1");
  }

  @Test
  void userMustReadTheOldKeyAndWriteTheNewOne() {
    rig.ask(admin, "ACL SETUSER app on nopass %R~r* %W~w* +@write +@history", "MSET r 1 w 1");
    ScriptedClient app = rig.loggedIn("app");

    assertThat(rig.ask(app, "REWIND w TO now AS w2")).startsWith("-NOPERM");
    assertThat(rig.ask(app, "REWIND r TO now AS TO")).startsWith("-NOPERM");
    assertThat(rig.ask(app, "REWIND r TO now AS r2")).startsWith("-NOPERM");
    assertThat(rig.ask(app, "REWIND r TO now AS w2")).contains("restored");
  }

  @Test
  void clusterVersion3DoesNotKnowTheForm() {
    assertThat(new OldCluster(3).ask("SET k 1", "REWIND k TO now AS old"))
        .isEqualTo("-ERR syntax error");
  }

  /** Fills the key k, gives it an expiry, and returns the moment. */
  private String fill(String add, int size) {
    rig.engine.limitJobs(new JobLimits(1000, 5000));
    for (int i = 1; i <= size; i++) {
      admin.send(add.replace("#", Integer.toString(i)).replace("~", "x".repeat(300)));
    }
    rig.settle();
    assertThat(rig.ask(admin, "EXPIRE k 99")).isEqualTo(":1");
    return "@" + rig.state.revision();
  }

  private ScriptedClient beginLargeCopy() {
    String moment = fill("SADD k m#", LARGE);
    rig.ask(admin, "DEL k");
    ScriptedClient client = rig.proxiedClient().send("REWIND k TO " + moment + " AS old");
    rig.applyOnce();
    rig.applyOnce();
    assertThat(client.heard).isEmpty();
    rig.isApplyStuck = false;
    return client;
  }
}
