package heartwood.server;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortGuideTest {
  private static final String MEMBER = "--cluster-members 1@127.0.0.1:6379:0:6381:0";

  @Test
  void aSingleNodeHasOnePortForAllClients() {
    assertThat(PortGuide.lines(ServerConfig.defaults(), true, 6379, 0, 0, 0))
        .singleElement()
        .asString()
        .startsWith("port 6379 is for plain clients")
        .contains("and cluster clients");
  }

  @Test
  void aMemberNamesTheClientsOfEachPort() throws ConfigException {
    assertThat(PortGuide.lines(config(MEMBER), false, 6379, 6380, 26_379, 6382))
        .containsExactly(
            "port 6379 is for cluster clients (redis-cli -c, JedisCluster)",
            "port 6380 is for plain clients (redis-cli, Jedis, redis-py, BullMQ)",
            "port 26379 is for Sentinel clients, with the master name mymaster",
            "port 6382 is for Sentinel clients that ask for a replica");
  }

  @Test
  void aMemberWithoutAReplicaPortSaysWhichClientsNeedOne() throws ConfigException {
    assertThat(PortGuide.lines(config(MEMBER), false, 6379, 6380, 26_379, 0))
        .last()
        .asString()
        .startsWith("ioredis and redis-rb need sentinel-replica-port");
  }

  @Test
  void aMemberWithoutAProxyPortSaysWhatPlainClientsNeed() throws ConfigException {
    assertThat(PortGuide.lines(config(MEMBER), false, 6379, 0, 0, 0).get(0))
        .endsWith("plain clients need proxy-port or cluster-enabled no");
    assertThat(PortGuide.lines(config(MEMBER + " --cluster-enabled no"), false, 6379, 0, 0, 0))
        .containsExactly("port 6379 is for plain clients (redis-cli, Jedis, redis-py, BullMQ)");
  }

  private static ServerConfig config(String flags) throws ConfigException {
    return ConfigReader.read(List.of(flags.split(" ", -1)));
  }
}
