package heartwood.server.config;

import static heartwood.server.config.Directive.Change.AT_START;
import static heartwood.server.config.Directive.Change.FIXED;
import static heartwood.server.config.Directive.Change.LIVE;
import static heartwood.server.config.Directive.Scope.CLUSTER;
import static heartwood.server.config.Directive.Scope.NODE;

import heartwood.server.keyspace.KeyEventFlags;
import heartwood.server.version.ClusterVersion;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The list of all directives, in the order of the documentation. Immutable. */
public final class Directives {
  private static final Map<String, Directive<?>> ALL = new LinkedHashMap<>();
  private static final long NO_LIMIT = Long.MAX_VALUE;

  /** Values of directives. */
  public static final String LINEARIZABLE = "linearizable";

  public static final String LEASE = "lease";
  public static final String READ_INDEX = "read-index";

  /** The value of {@code node-id auto}. */
  public static final int AUTO = 0;

  private Directives() {}

  // Addresses and clients.

  public static final Directive<Integer> PORT =
      add(
          "port",
          port(),
          "6379",
          AT_START,
          NODE,
          "Port for Redis Cluster clients, which follow redirects. On a single node, or with"
              + " cluster-enabled no, it serves plain clients. 0: the system chooses a free port.");
  public static final Directive<Integer> PROXY_PORT =
      add(
          "proxy-port",
          port(),
          "0",
          AT_START,
          NODE,
          "Port for plain Redis clients: the node forwards their commands to the leader; 0: none.");
  public static final Directive<Integer> SENTINEL_PORT =
      add(
          "sentinel-port",
          port(),
          "0",
          AT_START,
          NODE,
          "Port that answers like Redis Sentinel, for plain clients that move to another node by"
              + " themselves; 0: none. Sentinel's usual port is 26379.");
  public static final Directive<Integer> SENTINEL_REPLICA_PORT =
      add(
          "sentinel-replica-port",
          port(),
          "0",
          AT_START,
          NODE,
          "Port that Sentinel names for this node as a replica: a proxy port that reports the role"
              + " slave. 0: a node that listens only on loopback chooses one; others are named"
              + " with their proxy port.");
  public static final Directive<String> SENTINEL_MASTER_NAME =
      add(
          "sentinel-master-name",
          text("NAME"),
          "mymaster",
          AT_START,
          CLUSTER,
          "Name under which Sentinel clients ask for this cluster.");
  public static final Directive<List<String>> BIND =
      add(
          "bind",
          ValueType.words("ADDRESS …"),
          "127.0.0.1 -::1",
          AT_START,
          NODE,
          "Addresses to listen on. * means all IPv4 addresses, and ::* all IPv6 addresses. An"
              + " address with a leading minus is skipped if it does not exist.");
  public static final Directive<String> UNIXSOCKET =
      add(
          "unixsocket",
          text("PATH"),
          "",
          AT_START,
          NODE,
          "Unix socket for plain Redis clients, which works like proxy-port; empty: none.");
  public static final Directive<Integer> UNIXSOCKETPERM =
      add(
          "unixsocketperm",
          ValueType.permissions(),
          "0",
          AT_START,
          NODE,
          "Permissions of the Unix socket, such as 770; 0: as the umask allows.");
  public static final Directive<Integer> TCP_BACKLOG =
      add(
          "tcp-backlog",
          integer(1, 65_535),
          "511",
          AT_START,
          NODE,
          "Maximum number of connections that wait to be accepted.");
  public static final Directive<Integer> TCP_KEEPALIVE =
      add(
          "tcp-keepalive",
          integer(0, Integer.MAX_VALUE),
          "300",
          LIVE,
          NODE,
          "TCP keepalive interval in seconds, for new clients; 0: none.");
  public static final Directive<Integer> TIMEOUT =
      add(
          "timeout",
          integer(0, Integer.MAX_VALUE),
          "0",
          LIVE,
          NODE,
          "Seconds after which the node disconnects an idle client; 0: never.");
  public static final Directive<Integer> MAXCLIENTS =
      add(
          "maxclients",
          integer(1, 1_000_000),
          "10000",
          LIVE,
          NODE,
          "Maximum number of clients. The node also keeps 256 of its file descriptors for itself.");

  public static final Directive<Integer> ADMIN_PORT =
      add(
          "admin-port",
          port(),
          "0",
          AT_START,
          NODE,
          "HTTP port for status, metrics and the dashboard; 0: none. Default: the port in"
              + " cluster-members.");
  public static final Directive<List<String>> ADMIN_BIND =
      add(
          "admin-bind",
          ValueType.words("ADDRESS …"),
          "127.0.0.1 -::1",
          AT_START,
          NODE,
          "Addresses for the admin port. An address with a leading minus is skipped if it does"
              + " not exist. Addresses other than loopback need an admin-token.");
  public static final Directive<List<PublicHost>> ADMIN_HOSTS =
      add(
          "admin-hosts",
          ValueType.publicHosts(),
          "",
          AT_START,
          NODE,
          "Further host names under which the admin port is reached, through a proxy or a"
              + " Kubernetes Service. They need an admin-token.");
  public static final Directive<String> ADMIN_TOKEN =
      add(
          "admin-token",
          text("TOKEN"),
          "",
          AT_START,
          NODE,
          "Token that requests to the admin port must contain, or sha256: and its hash; empty:"
              + " none.");

  public static final Directive<Boolean> DEV =
      add(
          "dev",
          yesNo(),
          "no",
          AT_START,
          NODE,
          "Whether the admin port allows fault injection, to try out failures."
              + " Only allowed while the admin port listens on loopback.");

  // The cluster.

  public static final Directive<Boolean> CLUSTER_ENABLED =
      add(
          "cluster-enabled",
          yesNo(),
          "yes",
          AT_START,
          NODE,
          "Whether port answers like Redis Cluster; no: it is a proxy port. The node replicates"
              + " either way.");
  public static final String ALL_NODES = "all";
  public static final Directive<String> CLUSTER_PRIMARIES =
      add(
          "cluster-primaries",
          ValueType.choice("leader", ALL_NODES),
          "leader",
          AT_START,
          CLUSTER,
          "Which nodes have slots for cluster clients. With all, the live voters share the slots, and port forwards writes instead of redirecting.");
  public static final Directive<String> CLUSTER_ID =
      add(
          "cluster-id",
          text("NAME"),
          "",
          AT_START,
          CLUSTER,
          "Name of the cluster, needed with cluster-peers or cluster-members. Nodes of other clusters are refused.");
  public static final Directive<List<PeerAddress>> CLUSTER_PEERS =
      add(
          "cluster-peers",
          ValueType.peers(),
          "",
          AT_START,
          CLUSTER,
          "All nodes, each with its peer port. They found a cluster when all are empty, and an empty node joins an existing cluster by itself.");
  public static final Directive<String> CLUSTER_SELF =
      add(
          "cluster-self",
          text("NAME"),
          "",
          AT_START,
          NODE,
          "Which of the cluster-peers this node is: the entry, its host, or the first labels of the host's name; empty: the environment variable HOSTNAME.");
  public static final Directive<String> CLUSTER_EXPECT_ID =
      add(
          "cluster-expect-id",
          ValueType.clusterIdentity(),
          "",
          AT_START,
          CLUSTER,
          "Identity of an existing cluster, from its log. With it, the cluster-peers never found a new cluster, even if all are empty.");
  public static final Directive<Integer> NODE_ID =
      add(
          "node-id",
          ValueType.nodeNumber(),
          "1",
          AT_START,
          NODE,
          "This node's number among the members. With cluster-peers it is auto: the cluster chooses it.");
  public static final Directive<List<MemberAddress>> CLUSTER_MEMBERS =
      add(
          "cluster-members",
          ValueType.members(),
          "",
          AT_START,
          CLUSTER,
          "The first members of a new cluster and their addresses; empty: a single node. This"
              + " node listens on its address here, unless bind, port and proxy-port are set.");
  public static final Directive<Integer> CLUSTER_PORT =
      add(
          "cluster-port",
          port(),
          "0",
          AT_START,
          NODE,
          "Port to listen on for peers, if the network maps ports; 0: as in cluster-members.");
  public static final Directive<String> CLUSTER_ANNOUNCE_IP =
      add(
          "cluster-announce-ip",
          text("ADDRESS"),
          "",
          AT_START,
          NODE,
          "Address that a single node announces to clients; empty: the address they connected"
              + " to.");
  public static final Directive<Integer> CLUSTER_ANNOUNCE_PORT =
      add(
          "cluster-announce-port",
          port(),
          "0",
          AT_START,
          NODE,
          "Redirect port that a single node announces to clients; 0: the port it listens on.");
  public static final Directive<Boolean> CLUSTER_BOOTSTRAP =
      add(
          "cluster-bootstrap",
          yesNo(),
          "no",
          AT_START,
          NODE,
          "Whether a node with an empty directory may start a new cluster.");
  public static final Directive<Boolean> CLUSTER_JOIN =
      add(
          "cluster-join",
          yesNo(),
          "no",
          AT_START,
          NODE,
          "Whether a node with an empty directory waits until RAFT ADD makes it a member.");
  public static final Directive<Boolean> CLUSTER_ALLOW_CROSS_SLOT =
      add(
          "cluster-allow-cross-slot",
          yesNo(),
          "no",
          LIVE,
          NODE,
          "Whether the redirect port accepts commands whose keys are in several slots. Without"
              + " cluster-peers or cluster-members the default is yes.");
  public static final Directive<Integer> ELECTION_TIMEOUT_MS =
      add(
          "election-timeout-ms",
          integer(10, 600_000),
          "300",
          AT_START,
          CLUSTER,
          "Milliseconds without a leader before a follower starts an election.");
  public static final Directive<Integer> HEARTBEAT_MS =
      add(
          "heartbeat-ms",
          integer(1, 60_000),
          "50",
          AT_START,
          CLUSTER,
          "Milliseconds between two heartbeats of the leader.");
  public static final Directive<Integer> LEADER_WAIT_MS =
      add(
          "leader-wait-ms",
          integer(0, 600_000),
          "1500",
          LIVE,
          NODE,
          "Milliseconds that a request waits for a leader before it fails with CLUSTERDOWN.");

  public static final Directive<String> READ_MODE =
      add(
          "read-mode",
          ValueType.choice(LINEARIZABLE, LEASE),
          LINEARIZABLE,
          LIVE,
          NODE,
          "How this node confirms reads while it leads: linearizable asks a majority for each"
              + " read; lease relies on an earlier answer of the majority for a short time.");
  public static final Directive<String> FOLLOWER_READS =
      add(
          "follower-reads",
          ValueType.choice("forward", READ_INDEX),
          "forward",
          LIVE,
          NODE,
          "How a follower handles reads on its proxy port: forward sends them to the leader;"
              + " read-index gets the leader's index, applies the log up to it and answers.");
  public static final Directive<Integer> READ_STALENESS_MAX =
      add(
          "read-staleness-max",
          integer(0, 86_400_000),
          "0",
          LIVE,
          NODE,
          "Maximum age in milliseconds of the data that a follower returns after READONLY; 0: no"
              + " limit.");

  public static final Directive<Integer> ASOF_MAX_WAIT =
      add(
          "asof-max-wait",
          integer(0, 600_000),
          "1000",
          LIVE,
          NODE,
          "Milliseconds that a read waits for a moment that this node has not reached yet.");

  public static final Directive<Integer> LONG_READ_MAX_MS =
      add(
          "long-read-max-ms",
          integer(1, 3_600_000),
          "30000",
          LIVE,
          NODE,
          "Milliseconds after which a read of very many rows ends with an error.");

  public static final Directive<Integer> CLUSTER_VERSION_MAX =
      add(
          "cluster-version-max",
          integer(0, ClusterVersion.LATEST),
          String.valueOf(ClusterVersion.LATEST),
          LIVE,
          NODE,
          "Highest cluster version that this node accepts. A lower number than the default allows a"
              + " rollback to an earlier release after an upgrade, but disables the new commands.");

  // Security.

  public static final Directive<Boolean> PROTECTED_MODE =
      add(
          "protected-mode",
          yesNo(),
          "yes",
          LIVE,
          NODE,
          "Whether clients from other machines are refused while no password is set.");
  public static final Directive<String> REQUIREPASS =
      add(
          "requirepass",
          text("PASSWORD"),
          "",
          LIVE,
          NODE,
          "Password of the default user, or sha256: and its hash; empty: none.");

  static {
    AccessDirectives.ALL.forEach(directive -> ALL.put(directive.name(), directive));
  }

  public static final Directive<Boolean> PEER_INSECURE =
      add(
          "peer-insecure",
          yesNo(),
          "no",
          AT_START,
          NODE,
          "Whether members may connect to other machines without tls-peers require.");

  // Limits.

  public static final Directive<Long> PROTO_MAX_BULK_LEN =
      add(
          "proto-max-bulk-len",
          ValueType.memory(1024 * 1024, Integer.MAX_VALUE),
          "512mb",
          LIVE,
          NODE,
          "Maximum bytes of one argument.");
  public static final Directive<Long> CLIENT_QUERY_BUFFER_LIMIT =
      add(
          "client-query-buffer-limit",
          ValueType.memory(1024 * 1024, NO_LIMIT),
          "1gb",
          LIVE,
          NODE,
          "Maximum bytes of pending requests from one client.");
  public static final Directive<OutputLimits> CLIENT_OUTPUT_BUFFER_LIMIT =
      add(
          "client-output-buffer-limit",
          ValueType.outputLimits(),
          "normal 0 0 0 slave 256mb 64mb 60 pubsub 32mb 8mb 60",
          LIVE,
          NODE,
          "Maximum bytes of pending replies to one client, by class.");
  public static final Directive<KeyEventFlags> NOTIFY_KEYSPACE_EVENTS =
      add(
          KeyEventFlags.NAME,
          ValueType.keyEvents(),
          "",
          LIVE,
          CLUSTER,
          "Keyspace notifications to publish, as letters; CONFIG SET changes them on all nodes.");
  public static final Directive<Integer> TRACKING_TABLE_MAX_KEYS =
      add(
          "tracking-table-max-keys",
          integer(0, Integer.MAX_VALUE),
          "1000000",
          LIVE,
          NODE,
          "Maximum number of keys that the node remembers for client-side caching; 0: no limit.");
  public static final Directive<Integer> IO_THREADS =
      add(
          "io-threads",
          integer(0, 128),
          "0",
          AT_START,
          NODE,
          "Number of event loops for clients; 0: depends on the number of CPUs.");

  public static final Directive<Integer> BUSY_POLL_US =
      add(
          "busy-poll-us",
          integer(0, 1000),
          "200",
          AT_START,
          NODE,
          "Microseconds for which a busy event loop polls for the next message before it sleeps."
              + " This trades CPU time for latency; 0: off. Only on Linux, and only with several CPUs."
              + " Under a CPU quota the default is 0.");

  public static final Directive<Integer> WARM_UP_SECONDS =
      add(
          "warm-up-seconds",
          integer(0, 120),
          "0",
          AT_START,
          NODE,
          "Seconds for which heartwood server runs commands on a temporary cluster before the node starts, so that the first clients find its code compiled by the JIT; 0: off.");

  // Storage.

  public static final Directive<String> DIR =
      add("dir", text("PATH"), "./data", AT_START, NODE, "Directory of the log and the state.");
  public static final Directive<Long> LOG_MAX_BYTES =
      add(
          "log-max-bytes",
          ValueType.memory(1024 * 1024, NO_LIMIT),
          "256mb",
          AT_START,
          NODE,
          "Bytes of log that the node keeps for slow followers. A follower that lacks more needs"
              + " a snapshot. Unless this is set, the log grows with the overlay.");
  public static final Directive<Long> ARCHIVE_HOLD_BYTES =
      add(
          "archive-hold-bytes",
          ValueType.memory(0, NO_LIMIT),
          "4gb",
          LIVE,
          NODE,
          "Bytes by which the log may exceed log-max-bytes, to keep entries that heartwood archive has not saved yet.");
  public static final Directive<Long> REPLICATION_HOLD_BYTES =
      add(
          "replication-hold-bytes",
          ValueType.memory(0, 8 << 20),
          "256kb",
          AT_START,
          NODE,
          "Bytes of entries that a busy leader collects, for up to 10 ms, for followers outside its quorum; 0: all followers get each entry at once.");
  public static final Directive<Long> SNAPSHOT_MAX_RATE =
      add(
          "snapshot-max-rate",
          ValueType.memory(0, NO_LIMIT),
          "100mb",
          AT_START,
          NODE,
          "Maximum rate of snapshots to peers, in bytes per second; 0: no limit.");
  public static final Directive<Long> LOG_MAP_SIZE =
      add(
          "log-map-size",
          ValueType.memory(16 * 1024 * 1024, NO_LIMIT),
          "16gb",
          AT_START,
          NODE,
          "Address space for the log's file. If the disk is larger, its size is used.");
  public static final Directive<Long> STATE_MAP_SIZE =
      add(
          "state-map-size",
          ValueType.memory(16 * 1024 * 1024, NO_LIMIT),
          "64gb",
          AT_START,
          NODE,
          "Address space for the state's file. If the disk is larger, its size is used.");
  public static final Directive<Long> COMMAND_BUDGET =
      add(
          "command-budget",
          ValueType.memory(1024 * 1024, 1L << 30),
          "1gb",
          LIVE,
          NODE,
          "Maximum memory that one command, transaction or script may hold. A quarter of the heap at"
              + " most. The smallest value of all members applies to the cluster.");

  public static final Directive<Long> OVERLAY_MAX_BYTES =
      add(
          "overlay-max-bytes",
          ValueType.memory(1024 * 1024, NO_LIMIT),
          "128mb",
          AT_START,
          NODE,
          "Maximum size of the memtable, which holds recent writes. Above this, writes wait for a checkpoint. Unless this is set, it grows with the data, to 1 GB at most. Always less than a third of the heap.");

  static {
    CheckpointDirectives.ALL.forEach(directive -> ALL.put(directive.name(), directive));
  }

  public static final Directive<Long> DISK_MIN_FREE =
      add(
          "disk-min-free",
          ValueType.memory(0, NO_LIMIT),
          "256mb",
          LIVE,
          NODE,
          "Minimum of free bytes on the disk and in the state's file. Below this, the leader"
              + " accepts only reads and deletes; 0: no limit.");
  public static final Directive<Integer> SCRUB_INTERVAL =
      add(
          "scrub-interval",
          integer(0, Integer.MAX_VALUE),
          "86400",
          LIVE,
          NODE,
          "Seconds between scrubs, which verify the checksum of every row; 0: no scrubs.");
  public static final Directive<Integer> DISK_STALL_MAX_MS =
      add(
          "disk-stall-max-ms",
          integer(10, 600_000),
          "1000",
          AT_START,
          NODE,
          "Milliseconds that a write to the log may take before the leader transfers leadership.");

  // The process.

  public static final Directive<String> PIDFILE =
      add(
          "pidfile",
          text("PATH"),
          "",
          AT_START,
          NODE,
          "File that holds the process id while heartwood server runs; empty: none.");
  public static final Directive<String> SUPERVISED =
      add(
          "supervised",
          ValueType.choice("no", "systemd", "auto", "upstart"),
          "no",
          AT_START,
          NODE,
          "Whether heartwood server notifies systemd when it is ready and when it stops; auto: if"
              + " NOTIFY_SOCKET is set. upstart is ignored.");

  // Logging.

  public static final Directive<String> LOGFILE =
      add("logfile", text("PATH"), "", AT_START, NODE, "Log file; empty: standard output.");
  public static final Directive<Long> LOGFILE_MAX_BYTES =
      add(
          "logfile-max-bytes",
          ValueType.memory(0, NO_LIMIT),
          "0",
          AT_START,
          NODE,
          "Size at which the node renames the logfile and begins a new one; 0: never.");
  public static final Directive<Integer> LOGFILE_BACKUPS =
      add(
          "logfile-backups",
          integer(1, 100),
          "5",
          AT_START,
          NODE,
          "Number of renamed log files that the node keeps.");
  public static final Directive<String> LOG_FORMAT =
      add(
          "log-format",
          ValueType.choice("text", "json"),
          "text",
          AT_START,
          NODE,
          "Format of the lines in the logfile or on standard output.");
  public static final Directive<String> LOGLEVEL =
      add(
          "loglevel",
          ValueType.choice("debug", "verbose", "notice", "warning"),
          "notice",
          LIVE,
          NODE,
          "Lowest level of messages in the log.");
  public static final Directive<String> TRACE_OTLP_ENDPOINT =
      add(
          "trace-otlp-endpoint",
          ValueType.httpUrl(),
          "",
          AT_START,
          NODE,
          "URL to which heartwood server sends the spans of writes, by OTLP over HTTP; empty: no tracing.");
  public static final Directive<Integer> TRACE_SAMPLE_ONE_IN =
      add(
          "trace-sample-one-in",
          integer(0, Integer.MAX_VALUE),
          "1000",
          LIVE,
          NODE,
          "One in this many writes of the node's clients is traced; 0: none.");
  public static final Directive<Integer> TRACE_SLOWER_THAN_MS =
      add(
          "trace-slower-than-ms",
          integer(-1, Integer.MAX_VALUE),
          "100",
          LIVE,
          NODE,
          "The leader also traces writes that take at least this many milliseconds; -1: none.");
  public static final Directive<Integer> SLOWLOG_LOG_SLOWER_THAN =
      add(
          "slowlog-log-slower-than",
          integer(-1, Integer.MAX_VALUE),
          "10000",
          LIVE,
          NODE,
          "SLOWLOG records commands that take at least this many microseconds; -1: none.");
  public static final Directive<Integer> SLOWLOG_MAX_LEN =
      add(
          "slowlog-max-len",
          integer(0, 100_000),
          "128",
          LIVE,
          NODE,
          "Maximum number of commands in SLOWLOG.");
  public static final Directive<String> LATENCY_MONITOR_THRESHOLD =
      add(
          "latency-monitor-threshold",
          ValueType.digits(),
          "0",
          LIVE,
          NODE,
          "LATENCY records events that take at least this many milliseconds; 0: none.");

  static {
    LimitDirectives.ALL.forEach(each -> ALL.put(each.name(), each));
    ALL.put(CompressionDirectives.PEER_COMPRESSION.name(), CompressionDirectives.PEER_COMPRESSION);
    TlsDirectives.all().forEach(directive -> ALL.put(directive.name(), directive));
  }

  // Redis directives that clients and tools read. Each has only one value here.

  public static final Directive<Integer> DATABASES =
      add(
          "databases",
          integer(1, 1024),
          "16",
          FIXED,
          CLUSTER,
          "Number of databases. It cannot be changed.");
  public static final Directive<String> SAVE =
      add(
          "save",
          text("RULES"),
          "",
          FIXED,
          NODE,
          "No save points: the state is always written to disk.");
  public static final Directive<String> APPENDONLY =
      add("appendonly", text("yes"), "yes", FIXED, NODE, "Every write is logged.");
  public static final Directive<String> APPENDFSYNC =
      add(
          "appendfsync",
          text("always"),
          "always",
          FIXED,
          NODE,
          "Every write is on the disks of a majority before it is acknowledged.");
  public static final Directive<String> MAXMEMORY =
      add("maxmemory", text("0"), "0", FIXED, NODE, "Data is on disk and not limited by memory.");
  public static final Directive<String> MAXMEMORY_POLICY =
      add("maxmemory-policy", text("noeviction"), "noeviction", FIXED, NODE, "Nothing is evicted.");
  public static final Directive<String> REPLICA_READ_ONLY =
      add("replica-read-only", text("yes"), "yes", FIXED, NODE, "Followers do not accept writes.");
  public static final Directive<String> SLAVE_READ_ONLY =
      add("slave-read-only", text("yes"), "yes", FIXED, NODE, "The old name of replica-read-only.");
  public static final Directive<String> MIN_REPLICAS_TO_WRITE =
      add("min-replicas-to-write", text("0"), "0", FIXED, NODE, "Every write needs a majority.");
  public static final Directive<String> DAEMONIZE =
      add("daemonize", text("no"), "no", FIXED, NODE, "The node runs in the foreground.");
  public static final Directive<String> LATENCY_TRACKING =
      add("latency-tracking", text("yes"), "yes", FIXED, NODE, "Latencies are always measured.");

  /** All directives in the order of the documentation. */
  public static Collection<Directive<?>> all() {
    return Collections.unmodifiableCollection(ALL.values());
  }

  /** Finds a directive by name, ignoring case. */
  public static @Nullable Directive<?> named(String name) {
    return ALL.get(name.toLowerCase(Locale.ROOT));
  }

  private static <T> Directive<T> add(
      String name,
      ValueType<T> type,
      String defaultWords,
      Directive.Change change,
      Directive.Scope scope,
      String help) {
    Directive<T> directive = new Directive<>(name, type, defaultWords, change, scope, help);
    ALL.put(name, directive);
    return directive;
  }

  private static ValueType<Integer> port() {
    return integer(0, 65_535);
  }

  private static ValueType<Integer> integer(int min, int max) {
    return ValueType.integer(min, max);
  }

  private static ValueType<Boolean> yesNo() {
    return ValueType.yesNo();
  }

  private static ValueType<String> text(String placeholder) {
    return ValueType.text(placeholder);
  }
}
