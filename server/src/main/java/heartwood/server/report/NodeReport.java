package heartwood.server.report;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's report about itself and, as far as it knows, about the other nodes. The admin port sends
 * it as JSON with the same field names. Immutable.
 *
 * <p>Nodes are named {@code n1}, {@code n2} and so on. Times are in milliseconds. Points in time
 * are those of the node's wall clock.
 *
 * @param atMillis the time of the report
 * @param node the node that reports
 * @param cluster the cluster's configured name; empty if it has none
 * @param replicationId the same on all members of one cluster, as {@code master_replid} in INFO
 * @param members all members in the order of their numbers, including the node itself
 * @param cache null unless the settings name cache keys
 * @param warnings what an operator should do, the most urgent first. Null in the first second of a
 *     node, unless one of them makes the cluster unhealthy
 * @param entries a sample of the newest entries of the log, the newest last
 * @param events the recent events, the newest last
 * @param faults the failures that the node can cause on request; null without the directive dev
 */
public record NodeReport(
    long atMillis,
    String node,
    String cluster,
    String replicationId,
    String version,
    Health health,
    Raft raft,
    Log log,
    List<Member> members,
    Load load,
    History history,
    Data data,
    @Nullable Cache cache,
    Upkeep upkeep,
    @Nullable List<Warning> warnings,
    List<Entry> entries,
    List<Event> events,
    @Nullable Faults faults) {

  /**
   * The health of the cluster, in readable sentences.
   *
   * @param mayFail how many more voters may fail before writes stop
   */
  public record Health(State state, String title, String cause, String advice, int mayFail) {
    /** The states of health, from best to worst. */
    public enum State {
      HEALTHY,
      /** The cluster works, but an operator should do something. */
      ATTENTION,
      /** Writes must wait. */
      WAITING
    }
  }

  /**
   * The state of Raft on this node.
   *
   * @param role follower, pre-candidate, candidate or leader
   * @param leader the leader that this node knows; null if it knows none
   * @param votedFor the node that has its vote in this term; null if it has not voted
   * @param sinceMillis when this leader took over, or when the period without a leader began
   * @param heardMillis the time since the last message from the leader; 0 if the node leads or
   *     knows no leader
   * @param electionTimeoutMillis the time without a leader after which the node starts an election
   * @param problem why the node is not fit, or "none"; null if its release does not say
   */
  public record Raft(
      String role,
      long term,
      @Nullable String leader,
      @Nullable String votedFor,
      long sinceMillis,
      long heardMillis,
      long electionTimeoutMillis,
      @Nullable String problem) {}

  /**
   * The node's own log. The numbers are indexes of entries.
   *
   * @param first the first entry that the log still has
   * @param stored the last entry on the node's disk
   * @param committed the last entry that the node knows to be committed
   * @param applied the last entry that its reads see
   * @param terms the first entries of the newest terms in the log, the oldest term first
   */
  public record Log(
      long first,
      long last,
      long stored,
      long committed,
      long applied,
      long bytes,
      List<TermStart> terms) {}

  /**
   * The place of a term in the log. Its entries end where those of the next term begin.
   *
   * @param first the first entry of the term that the log still has
   */
  public record TermStart(long term, long first) {}

  /**
   * A member as the reporting node sees it.
   *
   * @param vote voter, leaving, joining, learner or none
   * @param host the host for clients; empty if none is configured
   * @param adminPort 0 if none is known
   * @param health online, suspect or failed
   * @param heardMillis the time since its last message; 0 for the node itself; -1 if there was
   *     none, or if the two nodes exchange no regular messages
   * @param stored the last entry that it is known to have; -1 if unknown. A follower has this from
   *     its leader's last report
   * @param behind the number of entries that it lacked at that time; -1 if unknown
   * @param roundTripMillis the time between the leader's last heartbeat and its reply; -1 if it was
   *     not measured
   */
  public record Member(
      String node,
      String vote,
      String host,
      int redirectPort,
      int proxyPort,
      int peerPort,
      int adminPort,
      boolean isConnected,
      String health,
      long heardMillis,
      long stored,
      long behind,
      double roundTripMillis) {}

  /**
   * The node's load in the last second.
   *
   * @param commands the commands per second of this node's clients
   * @param writes the writes per second that this node applied
   * @param writeMillis the time from a leader's proposal of a write to its reply; -1 if there was
   *     none
   * @param syncMillis the durations of writes to the log's disk; -1 if there were none
   * @param behind the number of entries that the slowest member lacks, or, on a follower, the node
   *     itself
   * @param applyQueue the number of entries that are committed but not applied
   * @param memoryBytes the used heap and buffers
   * @param diskBytes the size of log and state
   * @param historyBytes what history takes on disk
   * @param errors the error replies per second, without routine ones
   * @param readP99Millis the time from the arrival of a read to its reply; -1 if there was none
   * @param cpuPercent the CPU time of the process; 100 is one core
   * @param cacheBytes the stored size of the cache's keys; -1 without a cache
   * @param cacheHits this node's reads of existing cache keys per second; -1 without a cache
   * @param cacheMisses likewise, the reads of missing cache keys
   */
  public record Load(
      long commands,
      long writes,
      Percentiles writeMillis,
      Percentiles syncMillis,
      long behind,
      long applyQueue,
      int clients,
      long memoryBytes,
      long diskBytes,
      long historyBytes,
      long errors,
      double readP99Millis,
      double cpuPercent,
      long cacheBytes,
      long cacheHits,
      long cacheMisses) {}

  /**
   * The last 15 minutes, for charts. Each list has one value per second, the newest last. The value
   * after the last is that of {@link Load}, a second later.
   *
   * @param endMillis the time of the last values
   * @param led the leaders, oldest first
   */
  public record Past(
      long endMillis,
      long stepMillis,
      List<Led> led,
      List<Long> commands,
      List<Long> writes,
      List<Double> writeP50Millis,
      List<Double> writeP99Millis,
      List<Double> syncP99Millis,
      List<Long> behind,
      List<Long> applyQueue,
      List<Long> memoryBytes,
      List<Long> diskBytes,
      List<Long> historyBytes,
      List<Long> errors,
      List<Double> readP99Millis,
      List<Double> cpuPercent,
      List<Long> cacheBytes,
      List<Long> cacheHits,
      List<Long> cacheMisses) {}

  /**
   * A period with one leader, or with none.
   *
   * @param leader null if none was known
   * @param toMillis the end, or 0 if the period has not ended
   */
  public record Led(@Nullable String leader, long term, long fromMillis, long toMillis) {}

  /** The 50th, 99th and 99.9th percentiles of a duration, or -1 if there were no samples. */
  public record Percentiles(double p50, double p99, double p999) {
    public static final Percentiles NONE = new Percentiles(-1, -1, -1);
  }

  /**
   * The history that can be read.
   *
   * @param revision the newest revision
   * @param horizonRevision the oldest revision
   * @param horizonMillis the time of the oldest revision; 0 if the whole history is kept
   * @param retentionMillis how long history is kept
   * @param oldestMillis the time of the oldest write that can be read; 0 if there is none
   * @param limitedBy a constant of {@link SpaceStatus}
   */
  public record History(
      long revision,
      long horizonRevision,
      long horizonMillis,
      long retentionMillis,
      long oldestMillis,
      String limitedBy) {}

  /**
   * The node's data and the space for it.
   *
   * @param keys the number of keys in all databases, with expired ones that are not deleted yet
   * @param freeDiskBytes the free space of the data directory's file system
   * @param isDiskLow whether the node would refuse commands that add data, as a leader
   * @param hits the reads of existing keys, since the start or CONFIG RESETSTAT
   * @param misses likewise, the reads of missing keys
   * @param vectorCopyBytes the memory of the node's copy of vectors
   * @param vectorCopyMissingBytes about how much of that copy does not fit
   */
  public record Data(
      long keys,
      long freeDiskBytes,
      boolean isDiskLow,
      long hits,
      long misses,
      long vectorCopyBytes,
      long vectorCopyMissingBytes) {}

  /**
   * The cache, as this node estimates it.
   *
   * @param bytes the stored size of its keys
   * @param maxBytes 0 for no limit
   * @param isCounted false while the node still counts, so that the size and the keys are too low
   * @param hits this node's reads of existing cache keys, since the start or CONFIG RESETSTAT
   * @param misses likewise, the reads of missing cache keys
   * @param evictedKeys likewise, the evictions that it has applied
   */
  public record Cache(
      long bytes,
      long maxBytes,
      long keys,
      boolean isCounted,
      long hits,
      long misses,
      long evictedKeys) {}

  /**
   * What runs out or gets old unless an operator takes care of it.
   *
   * @param diskHeadroomBytes how much can be written before disk-min-free is reached
   * @param diskForecast null for 15 minutes after the start, and after the disk has got more room
   * @param backupMillis when the cluster's last backup was completed; 0 if there was none
   * @param archiveMillis when the cluster's archive was last up to date; 0 if there is none
   * @param certificateExpiresMillis when the node's certificate or its CA expires; 0 while TLS is
   *     off
   */
  public record Upkeep(
      long diskHeadroomBytes,
      @Nullable DiskForecast diskForecast,
      long backupMillis,
      long archiveMillis,
      long certificateExpiresMillis) {}

  /**
   * When the disk's headroom is used up, if its trend goes on.
   *
   * @param measuredMillis the length of the trend, which is a day at most
   * @param fullInMillis -1 if the headroom does not shrink
   */
  public record DiskForecast(long measuredMillis, long fullInMillis) {
    public boolean isFullWithin(long millis) {
      return fullInMillis >= 0 && fullInMillis <= millis;
    }
  }

  /**
   * A problem and its remedy.
   *
   * @param name the kind of problem, such as BackupOld. A Prometheus alert for it has this name
   *     after "Heartwood"
   * @param node the member that has the problem; null if it is the whole cluster's
   */
  public record Warning(
      String name, Severity severity, @Nullable String node, String text, String remedy) {
    /** A command keeps all others waiting. This makes a cluster unhealthy. */
    public static final String NODE_BLOCKED = "NodeBlocked";

    /** Another cluster claims the same nodes. This makes a cluster unhealthy too. */
    public static final String RIVAL_CLUSTER = "RivalCluster";

    /** Another cluster answers at a voter's address, but does not claim this cluster's nodes. */
    public static final String FOREIGN_VOTER = "ForeignVoter";

    /** The cache is over its limit, and too few of its keys may be evicted. */
    public static final String CACHE_OVER_LIMIT = "CacheOverLimit";

    /** The node serves no data, because the cluster's version is too old. */
    public static final String BELOW_FLOOR = "BelowFloor";

    /** A peer is too old, is held at a lower version, or has too small a heap. */
    public static final String PEER_REFUSED = "PeerRefused";

    /** A stored pattern matches every key by mistake. This makes a cluster unhealthy. */
    public static final String PATTERN_MISREAD = "PatternMisread";

    /** A stored pattern has a sign of a mistake, such as a comma. */
    public static final String PATTERN_DOUBTFUL = "PatternDoubtful";

    /** A client has blocked on a cache key, or has popped from it. */
    public static final String CACHE_HAS_QUEUE = "CacheHasQueue";

    /** The standing warnings that make a cluster unhealthy. */
    public static final List<String> UNHEALTHY =
        List.of(RIVAL_CLUSTER, FOREIGN_VOTER, BELOW_FLOOR, PEER_REFUSED, PATTERN_MISREAD);

    /** From the most urgent to the least. */
    public enum Severity {
      CRITICAL,
      WARNING,
      /** This may be intended. */
      NOTICE
    }
  }

  /**
   * The replication of one entry, as the leader saw it.
   *
   * @param kind commands, noop (the first entry of a leader) or configuration
   * @param bytes the size of its payload
   * @param steps what happened to the entry, in the order of time
   */
  public record Entry(
      long index, long term, String kind, long bytes, long atMillis, List<Step> steps) {}

  /**
   * A step in the replication of an entry.
   *
   * @param what sent, stored, committed or applied
   * @param node the node that received it, or where it happened
   * @param afterMillis the time since the leader proposed the entry
   */
  public record Step(String what, String node, double afterMillis) {}

  /**
   * An event that an operator may want to know about later.
   *
   * @param id an increasing number, which starts again when the node is restarted
   * @param kind started, stopped, down, elected, leaderless, voters, silent, back, snapshot, slow,
   *     stall, admin, refused, crash, disk, repair, fault, password, flush, deletion, rewind or
   *     purge
   * @param text the event in a sentence
   * @param change the details of a flush, mass deletion, rewind or purge; null for the other kinds
   */
  public record Event(long id, long atMillis, String kind, String text, @Nullable Change change) {}

  /**
   * A flush, a mass deletion, or a series of rewinds or purges by one user.
   *
   * @param user empty for a reader who may not run CLIENT LIST
   * @param keys the number of keys that were deleted, rewound or purged
   * @param revision the last revision of the series
   * @param isUndone whether this is a flush or a mass deletion, and its keys were rewound past it
   * @param hasOtherWrites whether a flush's transaction or script, or a mass deletion's
   *     connections, also wrote keys
   * @param connection the first one of a mass deletion; otherwise null
   * @param commands see {@link MassDeletion#commands}; null for the other kinds
   * @param leftKeys the keys of a flush that its undo has left in conflict; otherwise null
   */
  public record Change(
      String user,
      List<Integer> databases,
      long keys,
      long firstRevision,
      long revision,
      boolean isUndone,
      boolean hasOtherWrites,
      @Nullable String connection,
      @Nullable List<String> commands,
      @Nullable Long leftKeys) {
    /** A change that has none of the optional members. */
    public Change(
        String user,
        List<Integer> databases,
        long keys,
        long firstRevision,
        long revision,
        boolean isUndone,
        boolean hasOtherWrites) {
      this(
          user,
          databases,
          keys,
          firstRevision,
          revision,
          isUndone,
          hasOtherWrites,
          null,
          null,
          null);
    }
  }

  /**
   * The state of fault injection on this node.
   *
   * @param offered the names that {@code POST /v1/fault} takes
   * @param isCut whether the node is cut off from its peers
   * @param delayMillis the delay added to the node's messages to its peers
   */
  public record Faults(List<String> offered, boolean isCut, int delayMillis) {}

  /**
   * A message between nodes, as its sender or its receiver saw it.
   *
   * @param kind append, stored, refused, vote, granted, denied, hand-over or snapshot
   * @param isPreVote whether this belongs to a pre-vote, which only finds out if an election would
   *     succeed
   * @param index the last entry that it carries or confirms; 0 if there is none
   * @param entries the number of entries that it carries
   */
  public record Message(
      long atMillis,
      String from,
      String to,
      String kind,
      boolean isPreVote,
      long term,
      long index,
      int entries) {}
}
