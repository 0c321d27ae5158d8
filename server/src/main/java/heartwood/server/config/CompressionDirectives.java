package heartwood.server.config;

import static heartwood.server.config.ValueType.choice;

/** The directive for compression between peers. */
public interface CompressionDirectives {
  DirectiveGroup COMPRESSION_GROUP = new DirectiveGroup();

  String LZ4 = "lz4";

  Directive<String> PEER_COMPRESSION =
      COMPRESSION_GROUP
          .live("peer-compression", choice("off", LZ4), "off")
          .help("Compresses the entries and snapshots that this node sends to its peers.");
}
