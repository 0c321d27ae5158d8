package heartwood.server.dispatch;

import heartwood.engine.command.CommandTable;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.engine.pubsub.MessageExchange;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeClock;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.dispatch.consensus.BatchCompletion;
import heartwood.server.dispatch.consensus.EngineThreads;
import heartwood.server.dispatch.consensus.LogTimeAdvancer;
import heartwood.server.replication.LogClock;
import heartwood.server.replication.Replies;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.replication.read.ReadClock;
import heartwood.server.replication.read.Readers;
import heartwood.server.report.CommandObserver;
import heartwood.server.threads.Relay;
import heartwood.storage.version.VersionedStore;
import java.util.function.Consumer;

/**
 * The parts of a {@link CommandEngine} that exist before Raft: the state machine, and what it needs
 * to run commands. Any thread may call the getters.
 */
public final class EngineState {
  final CommandTable table;
  final CommandObserver observer;
  final NodeClock clock;
  final EngineThreads threads;
  final DispatchSettings settings;
  final LogClock logClock;
  final KeptMemory kept = new KeptMemory(MemoryBounds.MAX_KEPT_BYTES);
  final MessageExchange exchange;
  final BatchCompletion completion;

  /** Connected later, because the advancer needs the Raft node, which needs this state. */
  final Relay<LogTimeAdvancer> timeAdvancer = new Relay<>();

  private final KeyspaceCounters counters = new KeyspaceCounters();
  private final LeadershipView leadership;
  private final ReplicatedKeyspace keyspace;

  /**
   * @param replies where answers go
   * @param onStateFailure gets the failure, on any thread, if the state cannot be read any more
   */
  public EngineState(
      NodeId self,
      CommandTable table,
      VersionedStore store,
      Replies replies,
      CommandObserver observer,
      NodeClock clock,
      EngineThreads threads,
      DispatchSettings settings,
      Consumer<Throwable> onStateFailure) {
    this.table = table;
    this.observer = observer;
    this.clock = clock;
    this.threads = threads;
    this.settings = settings;
    leadership = new LeadershipView(clock.monotonicNanos());
    logClock = new LogClock(self, clock);
    keyspace =
        new ReplicatedKeyspace(
            store,
            table,
            replies,
            new ReadClock(logClock::millis, clock::monotonicNanos, this::onTimeWanted),
            observer,
            counters,
            new Readers(
                threads.readers(),
                threads.searchers(),
                threads.batchReaders(),
                threads.apply(),
                settings.longReadMaxMillis(),
                settings.parallelReads(),
                onStateFailure));
    exchange =
        new MessageExchange(
            this::leaderTerm, kept, settings.repliesZeroIfUncertain(), clock::monotonicNanos);
    keyspace.attachTo(exchange);
    keyspace.vectors().limitTo(settings.maxVectorCopyBytes());
    followLogTime();
    keyspace.applied().onProgress(this::followLogTime);
    completion = new BatchCompletion(keyspace.reads(), replies, observer, leadership);
  }

  private void followLogTime() {
    logClock.reached(keyspace.applied().present().stampMillis());
    logClock.follow(keyspace.applied().clockOffset());
  }

  private long leaderTerm() {
    Leadership present = leadership.present();
    return present.isSelf() ? present.term() : 0;
  }

  /** Requests an entry with at least this timestamp, for reads that wait. Apply thread. */
  private void onTimeWanted(long atLeastMillis) {
    threads.raftLoop().execute(() -> timeAdvancer.get().want(atLeastMillis));
  }

  /** Raft's state machine. */
  public ReplicatedKeyspace keyspace() {
    return keyspace;
  }

  public LeadershipView leadership() {
    return leadership;
  }

  public KeyspaceCounters counters() {
    return counters;
  }
}
