package heartwood.tests.rig;

import heartwood.testsupport.Await;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.csc.CacheConfig;

/** Opens Jedis with its client-side cache. Stateless. */
public final class CachingJedis {
  private CachingJedis() {}

  public static UnifiedJedis at(int port) {
    return redis.clients.jedis.RedisClient.builder()
        .hostAndPort(new HostAndPort("127.0.0.1", port))
        .clientConfig(
            DefaultJedisClientConfig.builder()
                .protocol(RedisProtocol.RESP3)
                .timeoutMillis((int) Await.BOUND.toMillis())
                .build())
        .cacheConfig(CacheConfig.builder().maxSize(100).build())
        .build();
  }
}
