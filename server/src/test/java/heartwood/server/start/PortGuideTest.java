package heartwood.server.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortGuideTest {
  private static final String MEMBER = "--cluster-members 1@127.0.0.1:6379:0:6381:0";

  @Test
  void aSingleNodeHasOnePortForAllClients() {
    assertThat(PortGuide.clientsByPort(ServerConfig.defaults(), true, 6379, 0, 0, 0))
        .containsOnlyKeys(6379)
        .extractingByKey(6379)
        .asString()
        .startsWith("plain clients")
        .contains("and cluster clients");
  }

  @Test
  void aMemberNamesTheClientsOfEachPort() throws ConfigException {
    assertThat(PortGuide.clientsByPort(config(MEMBER), false, 6379, 6380, 26_379, 6382))
        .containsExactly(
            entry(6379, "cluster clients (redis-cli -c, JedisCluster)"),
            entry(6380, "plain clients (redis-cli, Jedis, redis-py, BullMQ)"),
            entry(26379, "Sentinel clients, with the master name mymaster"),
            entry(6382, "Sentinel clients that ask for a replica"));
  }

  @Test
  void aMemberWithoutAReplicaPortSaysWhichClientsNeedOne() throws ConfigException {
    assertThat(PortGuide.clientsByPort(config(MEMBER), false, 6379, 6380, 26_379, 0).get(26_379))
        .contains("ioredis and redis-rb need sentinel-replica-port");
  }

  @Test
  void aMemberWithoutAProxyPortSaysWhatPlainClientsNeed() throws ConfigException {
    assertThat(PortGuide.clientsByPort(config(MEMBER), false, 6379, 0, 0, 0).get(6379))
        .endsWith("plain clients need proxy-port or cluster-enabled no");
    assertThat(
            PortGuide.clientsByPort(config(MEMBER + " --cluster-enabled no"), false, 6379, 0, 0, 0))
        .containsExactly(entry(6379, "plain clients (redis-cli, Jedis, redis-py, BullMQ)"));
  }

  @Test
  void urlNamesAPortThatTakesEveryCommandOfPlainClients() throws ConfigException {
    Member single = new Member(new NodeId(1), "", 6379, 0, 0, 0);
    Member member = new Member(new NodeId(1), "db", 6379, 6380, 6381, 0);
    Member withoutProxy = new Member(new NodeId(1), "db", 6379, 0, 6381, 0);

    assertThat(PortGuide.plainUrl(config("--bind *"), single)).isEqualTo("redis://127.0.0.1:6379");
    assertThat(PortGuide.plainUrl(config("--bind ::1"), single)).isEqualTo("redis://[::1]:6379");
    assertThat(PortGuide.plainUrl(config(MEMBER + " --tls-clients require"), member))
        .isEqualTo("rediss://db:6380");
    assertThat(PortGuide.plainUrl(config(MEMBER), withoutProxy)).isNull();
  }

  private static ServerConfig config(String flags) throws ConfigException {
    return ConfigReader.read(List.of(flags.split(" ", -1)));
  }
}
