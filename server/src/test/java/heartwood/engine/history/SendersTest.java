package heartwood.engine.history;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.version.ClusterVersion;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.FeedRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each way to write gives its revision an address and a connection, for those who may see them. */
class SendersTest {
  private static final String ADDRESS = "127.0.0.1";
  private static final String UNKNOWN = "$-1 $-1";

  private final FeedRig rig = new FeedRig();
  private final ScriptedClient shop = rig.node.proxiedClient();
  private final ScriptedClient worker = rig.node.proxiedClient();

  @Test
  void senderIsAddedOnlyIfItIsAskedFor() {
    rig.call(shop, "SET old 1", "RENAME old k");
    String plain = rig.call("HISTORY k WITHAUTHOR");

    assertThat(rig.call("HISTORY k WITHCONNECTION WITHAUTHOR"))
        .isEqualTo(plain.replace("*9", "*11") + "  $9 " + ADDRESS + " $11 " + connection(shop));
    assertThat(rig.call(showLastWrite() + " WITHCONNECTION"))
        .contains("address $9 " + ADDRESS + " $10 connection $11 " + connection(shop));
    for (String read :
        List.of(showLastWrite(), "XREAD STREAMS __changes__:* 0", "XREAD STREAMS __diffs__:* 0")) {
      assertThat(rig.call(read)).contains("rename").doesNotContain(ADDRESS, "connection");
    }
    assertThat(rig.call("XRANGE __diffs+connection__:k - +"))
        .contains(ADDRESS, connection(shop), "0.new");
  }

  @Test
  void writesInOneEntryKeepTheirSenders() {
    shop.send("MULTI", "SET a 1", "HSET b f v", "EXEC");
    worker.send("EVAL redis.call('set','c',1) 0", "ONCE " + rig.node.clockMillis + "-a INCR d");
    rig.node.settle();

    assertThat(feed()).containsExactly(from(shop), from(shop), from(worker), from(worker));
  }

  @Test
  void popOfABlockedClientHasThatClient() {
    worker.send("BLMOVE jobs taken LEFT LEFT 0");
    rig.node.settle();

    rig.call(shop, "RPUSH jobs 1", "SET later 1");

    assertThat(feed()).containsExactly(from(shop), from(worker), from(worker), from(shop));
  }

  @Test
  void rewindInSlicesHasTheClientThatBeganIt() {
    rig.node.engine.limitJobs(new JobLimits(1000, 60_000));
    for (int i = 0; i < 20; i++) {
      rig.call("RPUSH k " + "x".repeat(300));
    }
    long full = rig.node.state.revision();
    rig.call("DEL k");

    rig.call(worker, "REWIND k TO @" + full);

    assertThat(lastOf("k")).contains("rewind").endsWith(connection(worker));
  }

  @Test
  void expiryHasNoSender() {
    rig.call(shop, "SET k 1 PX 10");

    rig.passAndSweep(100);

    assertThat(lastOf("k")).contains("expired").endsWith(UNKNOWN);
    assertThat(feed()).containsExactly(from(shop), "null null");
  }

  @Test
  void purgeHidesTheSender() {
    rig.call(shop, "SET k secret");
    String showSecret = showLastWrite() + " WITHCONNECTION";
    assertThat(rig.call(showSecret)).contains(ADDRESS, connection(shop));

    rig.call(worker, "TIMELINE PURGE k", "SET k public");

    assertThat(feed()).containsExactly("null null", from(worker));
    assertThat(rig.call("HISTORY k WITHCONNECTION"))
        .contains("public")
        .doesNotContain(connection(shop));
    assertThat(rig.call(showSecret)).contains("address $-1 $10 connection $-1");
  }

  @Test
  void addressesNeedTheRightForClientList() {
    rig.call("ACL SETUSER guest on nopass ~* +@all -client|list");
    rig.call(shop, "SET k 1");
    ScriptedClient guest = rig.node.proxiedClient();
    rig.call(guest, "AUTH guest x");
    List<String> reads =
        List.of(
            "HISTORY k WITHCONNECTION",
            showLastWrite() + " WITHCONNECTION",
            "XREAD STREAMS __changes+connection__:* 0",
            "XRANGE __diffs+connection__:* - +");

    for (String read : reads) {
      assertThat(rig.call(guest, read)).contains(connection(shop)).doesNotContain(ADDRESS);
    }
    rig.call("ACL SETUSER guest +client|list");
    for (String read : reads) {
      assertThat(rig.call(guest, read)).contains(connection(shop), ADDRESS);
    }
  }

  @Test
  void settingLeavesOnlyTheConnection() {
    rig.call(shop, "SET k 1", "TIMELINE SET history-addresses no", "SET k 2");
    rig.call(shop, "TIMELINE SET history-addresses YES");
    rig.call(shop, "SET k 3");

    assertThat(feed()).containsExactly(from(shop), "null " + connection(shop), from(shop));
    assertThat(rig.call("TIMELINE SET history-addresses 0")).endsWith("must be 'yes' or 'no'");
  }

  @Test
  void feedWithConnectionsIsNoOrdinaryStream() {
    assertThat(rig.call("XGROUP CREATE __changes+connection__:* g $ MKSTREAM"))
        .startsWith("-ERR the change feed has no consumer groups");
    assertThat(rig.call("XREAD STREAMS __diffs+connection__:* other 0 0"))
        .startsWith("-ERR the change feed is read with XREAD");
  }

  @Test
  void sendersBeginWithClusterVersion11() {
    OldCluster old = new OldCluster(10);
    old.ask("SET k 1");

    assertThat(
            old.ask(
                "MULTI", "HISTORY k WITHCONNECTION", "TIMELINE SHOW now WITHCONNECTION", "EXEC"))
        .isEqualTo("*2 -ERR syntax error -ERR syntax error");
    assertThat(old.ask("TIMELINE SET history-addresses no")).startsWith("-ERR unknown setting");
    assertThat(old.ask("XGROUP CREATE __changes+connection__:* g $ MKSTREAM")).isEqualTo("+OK");

    assertThat(old.upgrade().proxiedClient().run("SET k 2", "HISTORY k WITHCONNECTION").lastHeard())
        .contains("$1 2 :-1 $9 " + ADDRESS)
        .endsWith("$1 1 :-1 " + UNKNOWN);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void configuredSettingHoldsFromTheFirstWrite(boolean isUpgraded) {
    Map<SharedSetting, String> configured = Map.of(SharedSetting.HISTORY_ADDRESSES, "no");
    DispatchRig node =
        isUpgraded
            ? new OldCluster(10, configured).upgrade()
            : DispatchRig.atVersion(ClusterVersion.LATEST, configured).lead();
    ScriptedClient client = node.proxiedClient();

    assertThat(node.ask(client, "SET k 1", "HISTORY k WITHCONNECTION"))
        .endsWith("$-1 $11 " + connection(client));

    node.tick();
    assertThat(node.state.applied().sharedLimits().get(SharedLimit.HISTORY_ADDRESSES)).isZero();
  }

  /** The rig's node has the run 4711. */
  private static String connection(ScriptedClient client) {
    return "000001267-" + client.id();
  }

  private static String from(ScriptedClient client) {
    return ADDRESS + " " + connection(client);
  }

  private String showLastWrite() {
    return "TIMELINE SHOW @" + lastOf("k").split(" ", -1)[2].substring(1);
  }

  private String lastOf(String key) {
    return rig.call("HISTORY " + key + " COUNT 1 WITHCONNECTION");
  }

  private List<String> feed() {
    return rig.read("XREAD STREAMS __changes+connection__:* 0").stream()
        .map(entry -> entry.fields().get("address") + " " + entry.fields().get("connection"))
        .toList();
  }
}
