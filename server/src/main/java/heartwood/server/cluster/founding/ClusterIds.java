package heartwood.server.cluster.founding;

import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import java.util.OptionalLong;

/**
 * The identity of a cluster that its peers have founded. The high half is random, so that two
 * foundings under one name refuse each other. The low half is that of the name's id, so that a node
 * recognizes a cluster of its name, however that was founded. Stateless.
 */
public final class ClusterIds {
  private static final long NAME_BITS = 0xFFFF_FFFFL;

  private ClusterIds() {}

  public static long founded(long nameId, long random) {
    return (random & ~NAME_BITS) | (nameId & NAME_BITS);
  }

  public static boolean haveSameName(long id, long otherId) {
    return (id & NAME_BITS) == (otherId & NAME_BITS);
  }

  /** The value of {@code cluster-expect-id}. */
  public static OptionalLong expected(ServerConfig config) {
    String text = config.get(Directives.CLUSTER_EXPECT_ID);
    return text.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(Long.parseUnsignedLong(text, 16));
  }

  /** The form of logs and of {@code cluster-expect-id}. */
  public static String text(long id) {
    return String.format("%016x", id);
  }
}
