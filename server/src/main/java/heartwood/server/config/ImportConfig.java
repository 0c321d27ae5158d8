package heartwood.server.config;

import java.nio.file.Path;
import java.util.List;

/** Configures the private node that creates another node's data from Redis' files. */
public final class ImportConfig {
  private ImportConfig() {}

  /** The node listens on a free port of loopback, and has neither users nor limits for clients. */
  public static ServerConfig of(ServerConfig owner, Path directory, String password) {
    return withOwnersTraits(owner)
        .withDropIn(false)
        .withContainer(Container.NONE)
        .without(Directives.CLIENT_GROUP)
        .without(Directives.ADMIN_GROUP)
        .without(Directives.ACCESS_GROUP)
        .without(Directives.LIMIT_GROUP)
        .without(TlsDirectives.GROUP)
        .with(Directives.DIR, directory.toString())
        .with(Directives.PORT, 0)
        .with(Directives.BIND, List.of("127.0.0.1"))
        .with(Directives.CLUSTER_ENABLED, false)
        .with(Directives.REQUIREPASS, password);
  }

  /** The same without the owner's cluster. It keeps the limit on the cluster version. */
  public static ServerConfig withoutCluster(ServerConfig owner, Path directory, String password) {
    ServerConfig alone =
        withOwnersTraits(owner)
            .without(Directives.CLUSTER_GROUP)
            .with(Directives.CLUSTER_VERSION_MAX, owner.get(Directives.CLUSTER_VERSION_MAX));
    return of(alone, directory, password);
  }

  /** The private node founds the data for its owner. That data comes from a Redis. */
  private static ServerConfig withOwnersTraits(ServerConfig owner) {
    return owner.withTraits(FirstValues.traits(owner).withRedisUsers());
  }
}
