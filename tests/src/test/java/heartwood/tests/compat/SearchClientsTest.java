package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.args.SortingOrder;
import redis.clients.jedis.search.Document;
import redis.clients.jedis.search.FTCreateParams;
import redis.clients.jedis.search.FTSearchParams;
import redis.clients.jedis.search.Query;
import redis.clients.jedis.search.SearchResult;
import redis.clients.jedis.search.aggr.AggregationBuilder;
import redis.clients.jedis.search.aggr.Reducers;
import redis.clients.jedis.search.schemafields.NumericField;
import redis.clients.jedis.search.schemafields.TagField;
import redis.clients.jedis.search.schemafields.TextField;

/** Jedis' search API at a follower. {@code tests/check search-clients} runs other libraries. */
@Tag("slow")
@Tag("long")
class SearchClientsTest {
  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.of(3);

  @ParameterizedTest
  @EnumSource
  void jedisCreatesSearchesAggregatesAndDrops(RedisProtocol protocol) {
    CLUSTER.awaitVersion();
    var follower = new HostAndPort("127.0.0.1", CLUSTER.address(CLUSTER.follower()).proxyPort());
    var config =
        DefaultJedisClientConfig.builder().protocol(protocol).timeoutMillis(60_000).build();
    try (var jedis = RedisClient.builder().hostAndPort(follower).clientConfig(config).build()) {
      jedis.hset("tree:1", Map.of("name", "Growing oak", "kind", "leaf", "height", "30"));
      jedis.ftCreate(
          "trees",
          FTCreateParams.createParams().prefix("tree:"),
          TextField.of("name"),
          TagField.of("kind"));
      jedis.ftAlter("trees", NumericField.of("height").sortable());
      jedis.hset("tree:2", Map.of("name", "Ash", "kind", "leaf", "height", "15"));

      Document oak =
          jedis.ftSearch("trees", "grows", new FTSearchParams().withScores()).getDocuments().get(0);
      assertThat(oak.getString("name")).isEqualTo("Growing oak");
      assertThat(oak.getScore()).isPositive();
      var lowest = new FTSearchParams().noContent().sortBy("height", SortingOrder.ASC).limit(0, 1);
      SearchResult page = jedis.ftSearch("trees", "@kind:{$k}", lowest.addParam("k", "leaf"));
      assertThat(page.getTotalResults()).isEqualTo(2);
      assertThat(page.getDocuments()).extracting(Document::getId).containsExactly("tree:2");
      var byKind =
          new AggregationBuilder()
              .groupBy(
                  "@kind", Reducers.avg("@height").as("mean"), Reducers.to_list("@kind").as("all"));
      assertThat(jedis.ftAggregate("trees", byKind).getResults())
          .containsExactly(Map.of("kind", "leaf", "mean", "22.5", "all", List.of("leaf")));
      assertThat(jedis.ftTagVals("trees", "kind")).containsExactly("leaf");
      assertThat(jedis.ftExplain("trees", new Query("ash"))).contains("ash");
      assertThat(jedis.ftInfo("trees").get("num_docs")).hasToString("2");
      assertThat(jedis.ftList()).containsExactly("trees");

      jedis.ftDropIndexDD("trees");
      assertThat(jedis.dbSize()).isZero();
    }
  }
}
