package heartwood.server.config;

import static heartwood.server.config.Directive.Change.LIVE;
import static heartwood.server.config.Directive.Scope.NODE;

/** The directive for compression between peers. Immutable. */
public final class CompressionDirectives {
  public static final String LZ4 = "lz4";

  public static final Directive<String> PEER_COMPRESSION =
      new Directive<>(
          "peer-compression",
          ValueType.choice("off", LZ4),
          "off",
          LIVE,
          NODE,
          "Compresses the entries and snapshots that this node sends to its peers, from cluster"
              + " version 3 on.");

  private CompressionDirectives() {}
}
