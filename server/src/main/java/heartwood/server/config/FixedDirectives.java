package heartwood.server.config;

import static heartwood.server.config.ValueType.integer;
import static heartwood.server.config.ValueType.text;
import static heartwood.server.config.ValueType.yesNo;

/** Redis' directives that clients and tools read. Each has only one value here. */
public interface FixedDirectives {
  DirectiveGroup FIXED_GROUP = new DirectiveGroup();

  Directive<Integer> DATABASES =
      FIXED_GROUP
          .fixed("databases", integer(1, 1024), "16")
          .sameOnAllNodes()
          .help("Number of databases. It cannot be changed.");
  Directive<String> SAVE =
      FIXED_GROUP
          .fixed("save", text("RULES"), "")
          .help("The state is always on disk. Only a drop-in takes save points.");
  Directive<String> DBFILENAME =
      FIXED_GROUP
          .fixed("dbfilename", text("dump.rdb"), "dump.rdb")
          .help("The file in dir that SAVE writes. A drop-in can change it.");
  Directive<String> APPENDONLY =
      FIXED_GROUP
          .fixed("appendonly", text("yes"), "yes")
          .help("Every change is logged. A drop-in takes it as Redis does.");
  Directive<String> APPENDFSYNC =
      FIXED_GROUP
          .fixed("appendfsync", text("always"), "always")
          .help("Every change is on the disks of a majority before it is acknowledged.");
  Directive<String> MAXMEMORY =
      FIXED_GROUP
          .fixed("maxmemory", text("0"), "0")
          .help("Data is on disk and not limited by memory.");
  Directive<String> MAXMEMORY_POLICY =
      FIXED_GROUP
          .fixed("maxmemory-policy", text("noeviction"), "noeviction")
          .help("Only cache-max-bytes starts eviction, and only of cache keys.");
  Directive<String> REPLICA_READ_ONLY =
      FIXED_GROUP
          .fixed("replica-read-only", text("yes"), "yes")
          .help("Followers do not accept writes.");
  Directive<String> SLAVE_READ_ONLY =
      FIXED_GROUP
          .fixed("slave-read-only", text("yes"), "yes")
          .help("The old name of replica-read-only.");
  Directive<String> MIN_REPLICAS_TO_WRITE =
      FIXED_GROUP
          .fixed("min-replicas-to-write", text("0"), "0")
          .help("Every write needs a majority.");
  Directive<String> DAEMONIZE =
      FIXED_GROUP.fixed("daemonize", text("no"), "no").help("The node runs in the foreground.");
  Directive<String> LATENCY_TRACKING =
      FIXED_GROUP
          .fixed("latency-tracking", text("yes"), "yes")
          .help("Latencies are always measured.");
  Directive<Boolean> BITMAP_DEFAULT_ROARING =
      FIXED_GROUP
          .fixed("bitmap-default-roaring", yesNo(), "no")
          .help("A bitmap is an uncompressed string. Leave this directive out.");
}
