package heartwood.server.report;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.keyspace.CacheHazards;
import heartwood.engine.keyspace.event.BusiestKeys;
import heartwood.engine.keyspace.script.FunctionLibraries;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.search.vector.VectorCopy;
import heartwood.server.space.SpaceStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The counters of this node. Thread-safe and never blocks. */
public interface NodeStatistics {
  Traffic traffic();

  LongReadCounts longReads();

  VectorCopy.Usage vectorCopy();

  Memory memory();

  /** The used part of {@link #memory}, without the cost of the others. */
  default long usedMemoryBytes() {
    return memory().used();
  }

  Storage storage();

  Disk disk();

  /** Whether this process found its state damaged or missing, and so began without one. */
  boolean startedWithoutState();

  boolean startedAfterCrash();

  /** See {@link Blockage#millis}. */
  long blockedMillis();

  History history();

  SharedLimit.Values sharedLimits();

  CacheStatus cache();

  CacheCounts cacheCounts();

  /**
   * Whether this node leads, and has too few evictable keys to bring the cache within its limit.
   */
  boolean isCacheExhausted();

  /** Null unless a client has blocked on a cache key in the last hour, while this node led. */
  @Nullable CacheQueue cacheQueue();

  CacheSigns cacheSigns();

  /** The requests that were refused as too large, with or without a disconnection. */
  long oversizedRequests();

  LimitCounts limitCounts();

  PushCounts pushCounts();

  ReplicationBytes replicationBytes();

  Scrub scrub();

  Repairs repairs();

  /** The flushes that can be undone, the newest first. */
  List<OpenFlush> openFlushes();

  /** The mass deletions that can be undone, the newest first. */
  List<MassDeletion> massDeletions();

  Defrag defrag();

  BackupStatus backups();

  Cpu cpu();

  /** The databases that have keys, by number. */
  List<DatabaseStatistics> databases();

  /** The commands that were called, by name. */
  List<CommandStatistics> commands();

  /** The number of error replies, by the first word of the error. */
  Map<String, Long> errors();

  /** The number of error replies, without those that libraries get in normal operation. */
  long failureCount();

  /** Like {@link #commands}, without those that this node has forwarded. */
  List<CommandStatistics> executedCommands();

  /** Like {@link #errors}, without the errors that the leader has sent. */
  Map<String, Long> executedErrors();

  /** How many commands have failed on this node because of a bug, since its start. */
  long internalErrors();

  /** Connections that were closed because of a bug. */
  long connectionFaults();

  /** How often blocked clients were found waiting beside an element, because of a bug. */
  long missedWakeUps();

  /** Messages of this node's clients that may have reached only some subscribers. */
  long uncertainMessages();

  Blocking blocking();

  /** How many scripts the cluster knows. */
  long cachedScripts();

  FunctionLibraries.Counts functions();

  /** The memory that was in use when the node had opened its data. */
  long startupBytes();

  Listeners listeners();

  TlsStatus tls();

  /** Sets the counters of traffic, commands and errors to zero, for CONFIG RESETSTAT. */
  void reset();

  /** The traffic since the start or the last reset. Rates are averages over the last seconds. */
  record Traffic(
      long connectionsReceived,
      long rejectedConnections,
      long disconnectionsByOutputLimit,
      long disconnectionsByRequestLimit,
      long commandsProcessed,
      long commandsPerSecond,
      long netInputBytes,
      long netOutputBytes,
      double netInputKilobytesPerSecond,
      double netOutputKilobytesPerSecond,
      long keyspaceHits,
      long keyspaceMisses,
      long parallelReads,
      long expiredKeys,
      long expiredFields,
      long evictedScripts,
      long rollbacks,
      long unloggedWrites,
      int blockedClients) {}

  /**
   * Counts of the subscriptions, watches and key tracking of this node's clients.
   *
   * @param subscribers clients with subscriptions
   * @param watching clients that watch keys
   * @param tracking clients that are notified when their cached keys change
   * @param trackedKeys keys that clients have cached
   * @param trackedReaders cached copies of those keys, assuming that each client caches what it
   *     reads
   * @param trackedPrefixes key prefixes that clients track
   */
  record Listeners(
      int subscribers,
      int watching,
      int tracking,
      int channels,
      int patterns,
      int shardChannels,
      long trackedKeys,
      long trackedReaders,
      int trackedPrefixes) {}

  /**
   * Reads of very many rows, which run on separate threads.
   *
   * @param begun the number of them since the start
   */
  record LongReadCounts(int running, int waiting, long begun) {}

  /**
   * The memory of the process, in bytes.
   *
   * @param used the used heap and direct memory
   * @param peak the highest value of {@code used}
   * @param resident the memory of the process as the operating system reports it; 0 if unknown
   * @param heapMax the greatest size of the heap
   * @param overlay the part of {@code used} with writes that wait for a checkpoint
   */
  record Memory(
      long used, long peak, long resident, long heapMax, long overlay, long systemTotal) {}

  /**
   * The state on disk.
   *
   * @param isLoading whether the node has neither a state nor a leader to pass commands to, or its
   *     state is below the floor. A node replays its log before it opens its ports
   * @param lastCheckpointMillis the time of the last checkpoint, on this node's clock
   * @param changesSinceCheckpoint the number of writes that were applied after it
   * @param overlayLimitBytes the limit in force, which grows with the data
   * @param logLimitBytes the size above which the log is compacted at present
   * @param replayMillis how long it took to apply the entries after the last checkpoint
   */
  record Storage(
      boolean isLoading,
      boolean isCheckpointing,
      long lastCheckpointMillis,
      long changesSinceCheckpoint,
      long checkpoints,
      long stateBytes,
      long revision,
      long overlayLimitBytes,
      long logLimitBytes,
      long logFileBytes,
      long replayMillis) {}

  /**
   * The free pages of the state's file, and the work that gives them back to the disk.
   *
   * @param lastFreedBytes by how much the last defragmentation made the file smaller
   * @param lastError why it failed; empty if it did not
   */
  record Defrag(
      long freeBytes, boolean isRunning, int percent, long lastFreedBytes, String lastError) {}

  /**
   * The space for the node's data, as of the last check.
   *
   * @param freeBytes the free space of the data directory's file system
   * @param headroomBytes how much can still be written before {@code disk-min-free} is reached
   * @param isLow whether the node would refuse commands that add data, as a leader
   */
  record Disk(long freeBytes, long headroomBytes, boolean isLow) {}

  /**
   * @param dataBytes the size that {@code max-data-bytes} limits, as of the last check
   * @param loginDisconnections clients that exceeded {@code login-timeout} or {@code
   *     login-buffer-limit}
   * @param delayedCommands commands that waited because of {@code user-rate-limit}
   */
  record LimitCounts(
      long dataBytes,
      long loginDisconnections,
      long evictedClients,
      long delayedCommands,
      long cuts) {}

  /**
   * What became of messages, notifications and invalidations on this node.
   *
   * @param pendingBytes the memory of those that clients have not received
   * @param disconnections clients that were disconnected at one of the node's own limits
   * @param delayedPublishers how often a publisher has waited for the subscribers' nodes
   * @param missedMessages messages that this node has dropped, or has never got
   * @param unsentMessages messages that this node, as leader, could not send to a peer
   */
  record PushCounts(
      long pendingBytes,
      long disconnections,
      long delayedPublishers,
      long missedMessages,
      long unsentMessages) {}

  /**
   * What has happened to cache keys since the start or the last reset.
   *
   * @param hits lookups that found a cache key, in the reads that this node has answered
   * @param evictedKeys each node counts the evictions that it applies
   */
  record CacheCounts(long hits, long misses, long evictedKeys) {}

  /**
   * A cache key that a client has blocked on.
   *
   * @param name see {@link BusiestKeys#printable}
   */
  record CacheQueue(int database, String name) {}

  /** What {@link CacheHazards} has now. Only the leader reports it, so that it shows once. */
  record CacheSigns(CacheHazards.@Nullable Sign popped, CacheHazards.@Nullable Sign evictedSet) {
    public static final CacheSigns NONE = new CacheSigns(null, null);
  }

  /** The entries and snapshots that this node has sent to peers, before and after compression. */
  record ReplicationBytes(long plain, long sent) {}

  /**
   * The history on this node. The counts differ between nodes, the horizon does not.
   *
   * @param horizonRevision the oldest revision that can be read
   * @param horizonMillis its time; 0 if the whole history is kept
   * @param runs the number of sorted tables with old versions
   * @param versions the number of versions in those tables
   * @param bytes what history takes on disk: those tables, the lists of changes and times, and
   *     deleted and replaced values
   * @param mergedBytes the bytes that were rewritten since the start, to keep the number of tables
   *     low
   * @param writtenBytes the bytes of keys and values that were written since the horizon
   * @param factor they may reach history-max-bytes times this
   * @param authors the number of different authors that history refers to
   * @param checkpointWaits how often the apply thread had to wait for a checkpoint
   * @param checkpointWaitMillis the total time of these waits
   * @param settings the history settings, which are the same on all nodes
   * @param busiestKeys the keys that have written the most bytes
   */
  record History(
      long horizonRevision,
      long horizonMillis,
      long runs,
      long versions,
      long bytes,
      long mergedBytes,
      long writtenBytes,
      double factor,
      SpaceStatus space,
      long authors,
      long checkpointWaits,
      long checkpointWaitMillis,
      HistorySettings settings,
      List<BusiestKeys.Key> busiestKeys,
      List<BusiestKeys.Key> busiestPrefixes) {}

  /**
   * The regular check of all rows of the state.
   *
   * @param rows the number of rows that the current pass has checked
   * @param bytes the approximate size of those rows
   * @param passes the number of complete passes since the start
   * @param lastRows the number of rows in the last complete pass
   * @param lastEndMillis when the last pass ended, on this node's clock; 0 if none has
   * @param lastMillis the duration of the last pass
   * @param damagedRows the number of damaged rows since the start. The first one stops the node
   */
  record Scrub(
      boolean isRunning,
      long rows,
      long bytes,
      long passes,
      long lastRows,
      long lastEndMillis,
      long lastMillis,
      long damagedRows) {
    public Scrub running(long rowsSoFar, long bytesSoFar) {
      return new Scrub(
          true, rowsSoFar, bytesSoFar, passes, lastRows, lastEndMillis, lastMillis, damagedRows);
    }

    public Scrub ended(long allRows, long endMillis, long millis) {
      return new Scrub(false, 0, 0, passes + 1, allRows, endMillis, millis, damagedRows);
    }

    public Scrub damaged() {
      return new Scrub(
          false, rows, bytes, passes, lastRows, lastEndMillis, lastMillis, damagedRows + 1);
    }
  }

  /** The CPU time that the process has used. */
  record Cpu(double userSeconds, double systemSeconds) {}

  /** The counts of a database's keys. */
  record DatabaseStatistics(
      int database, long keys, long expires, long averageTtlMillis, long withExpiringFields) {}

  /**
   * The statistics of one command.
   *
   * @param rejectedCalls calls that were refused before they ran, because of their arity, missing
   *     rights or a redirect
   * @param failedCalls calls that ran and replied with an error
   * @param percentileMicros durations that 50 %, 99 % and 99.9 % of the calls did not exceed
   * @param callsUpToMicros upper bounds, which are powers of two, each with the number of calls
   *     that did not exceed it, in ascending order
   */
  record CommandStatistics(
      String name,
      long calls,
      long micros,
      long rejectedCalls,
      long failedCalls,
      double[] percentileMicros,
      Map<Long, Long> callsUpToMicros) {}

  /**
   * The blocked clients, including forwarded and paused ones, and the distinct keys that they wait
   * for.
   *
   * @param groupKeys the keys of XREADGROUP, whose deletion ends a wait
   */
  record Blocking(int clients, int keys, int groupKeys) {}
}
