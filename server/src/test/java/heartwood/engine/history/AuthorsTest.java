package heartwood.engine.history;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.server.dispatch.FeedRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each way to write gives its revision an author, which HISTORY and the feed show. */
class AuthorsTest {
  private static final String BILLING = "$7 billing $2 v2";
  private static final String NOBODY = "$-1 $-1";

  private final FeedRig rig = new FeedRig();
  private final ScriptedClient billing = rig.node.proxiedClient();

  @BeforeEach
  void logIn() {
    rig.call("ACL SETUSER billing on nopass ~* +@all");
    rig.call(billing, "AUTH billing x", "CLIENT SETNAME v2");
  }

  @Test
  void authorIsAddedOnlyIfItIsAskedFor() {
    rig.call(billing, "SET old 1", "RENAME old k");

    String plain = rig.call("HISTORY k");

    assertThat(plain).startsWith("*1 *7 ").endsWith(" $3 old");
    assertThat(rig.call("HISTORY k WITHAUTHOR"))
        .isEqualTo(plain.replace("*7", "*9") + " " + BILLING);
  }

  @Test
  void eachWriteHasTheNameThatItsClientHadThen() {
    billing.send("SET k 1", "CLIENT SETNAME v3", "SET k 2", "CLIENT SETNAME v2", "SET k 3");

    rig.call("SET k 4");

    assertThat(feed()).containsExactly("billing v2", "default ", "billing v3", "billing v2");
  }

  @Test
  void transactionScriptAndOnceHaveTheirSender() {
    rig.call(billing, "MULTI", "SET a 1", "HSET b f v", "EXEC");
    rig.call(
        billing, "EVAL redis.call('set','c',1) 0", "ONCE " + rig.node.clockMillis + "-a INCR d");

    assertThat(feed()).hasSize(4).containsOnly("billing v2");
  }

  @Test
  void popOfABlockedClientIsItsOwnRevision() {
    billing.send("BLMOVE jobs taken LEFT LEFT 0");
    rig.node.settle();

    rig.call("CLIENT SETNAME shop", "RPUSH jobs 1", "SET later 1");

    assertThat(feed()).containsExactly("default shop", "billing v2", "billing v2", "default shop");
  }

  @Test
  void rewindInSlicesHasTheClientThatBeganIt() {
    rig.node.engine.limitJobs(new JobLimits(1000, 60_000));
    for (int i = 0; i < 20; i++) {
      rig.call("RPUSH k " + "x".repeat(300));
    }
    long full = rig.node.state.revision();
    rig.call("DEL k");
    long index = rig.node.state.appliedIndex();

    rig.call(billing, "REWIND k TO @" + full);

    assertThat(rig.node.state.appliedIndex() - index).isGreaterThan(2);
    assertThat(lastOf("k")).contains("rewind").endsWith(BILLING);
  }

  @Test
  void flushHasAnAuthorInTheHistoryOfEachKey() {
    rig.call("HSET k f v");

    rig.call(billing, "FLUSHALL");

    assertThat(lastOf("k")).contains("flushall").endsWith(BILLING);
    assertThat(lastOf("k FIELD f")).endsWith(BILLING);
    assertThat(feed()).containsExactly("default ", "billing v2");
  }

  @Test
  void expiryHasNoAuthor() {
    rig.call(billing, "SET k 1 PX 10");

    rig.passAndSweep(100);

    assertThat(lastOf("k")).contains("expired").endsWith(NOBODY);
    assertThat(feed()).containsExactly("billing v2", "null null");
  }

  @Test
  void nameOfADeletedUserStays() {
    rig.call(billing, "SET k 1");

    rig.call("ACL DELUSER billing", "ACL SETUSER next on nopass ~* +@all");

    assertThat(lastOf("k")).endsWith(BILLING);
  }

  @Test
  void longNameIsCut() {
    String kept = "n".repeat(Author.MAX_CLIENT_BYTES);

    rig.call(billing, "CLIENT SETNAME " + kept + "x".repeat(1000), "SET k 1");

    assertThat(feed()).containsExactly("billing " + kept);
  }

  @Test
  void authorsAreAsSecretAsTheKeysHistory() {
    rig.call("ACL SETUSER guest on nopass ~public +@all", "SET public 1");
    rig.call(billing, "SET secret 1");
    ScriptedClient guest = rig.node.proxiedClient();

    assertThat(rig.call(guest, "AUTH guest x", "HISTORY secret WITHAUTHOR")).startsWith("-NOPERM");
    assertThat(rig.call(guest, "XREAD STREAMS __changes__:* 0"))
        .contains("default")
        .doesNotContain("billing");
  }

  @Test
  void purgeHidesWhoWroteTheKey() {
    rig.call(billing, "SET k secret", "SET other 1");

    rig.call("TIMELINE PURGE k", "SET k public");

    assertThat(rig.call("HISTORY k WITHAUTHOR")).contains("public").doesNotContain("billing");
    assertThat(feed()).containsExactly("null null", "billing v2", "default ");
  }

  @Test
  void writesThatHistoryDoesNotListAddNoAuthor() {
    rig.call(billing, "LINSERT none BEFORE a b", "SCRIPT LOAD return", "TIMELINE PIN here now");

    assertThat(rig.node.state.statistics().authorCount()).isZero();
  }

  @Test
  void authorsBeginWithClusterVersion4() {
    OldCluster old = new OldCluster(3);

    assertThat(old.ask("MULTI", "HISTORY k WITHAUTHOR", "SET k 1", "EXEC"))
        .isEqualTo("*2 -ERR syntax error +OK");

    ScriptedClient client = old.upgrade().proxiedClient();
    assertThat(client.run("CLIENT SETNAME v1", "SET k 2", "HISTORY k WITHAUTHOR").lastHeard())
        .contains("$1 2 :-1 $7 default $2 v1")
        .endsWith("$1 1 :-1 " + NOBODY);
  }

  private String lastOf(String key) {
    return rig.call("HISTORY " + key + " COUNT 1 WITHAUTHOR");
  }

  private List<String> feed() {
    return rig.read("XREAD STREAMS __changes__:* 0").stream()
        .map(entry -> entry.fields().get("user") + " " + entry.fields().get("client"))
        .toList();
  }
}
