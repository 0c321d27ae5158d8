package heartwood.server.admin.status;

import heartwood.engine.command.script.Sha1;
import heartwood.raft.core.Quorum;
import heartwood.raft.core.Role;
import heartwood.raft.log.LogStore;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeStatus;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadCounters;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.config.Directives;
import heartwood.server.replication.LogClock;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.ClusterMember;
import heartwood.server.report.ClusterMember.Health;
import heartwood.server.report.ClusterMember.Vote;
import heartwood.server.report.ClusterView;
import heartwood.server.report.FailedMembers;
import heartwood.server.report.LeaderLink;
import heartwood.server.report.RaftStatus;
import heartwood.server.report.ReplicationProgress;
import heartwood.server.report.ReplicationProgress.Position;
import heartwood.server.report.Topology;
import heartwood.storage.Applied;
import heartwood.storage.Store;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as this node sees it. It uses the same {@link Leadership} as redirects, so both
 * always name the same leader. Thread-safe.
 */
public final class ClusterState implements ClusterView {
  /**
   * A member counts as failed after this many election timeouts without a message to its leader, or
   * without a connection to another node.
   */
  private static final int FAILED_TIMEOUTS = 10;

  private static final String IMPORT_NOTE =
      " An import is running, so clients cannot write: let it finish, or run heartwood import"
          + " --abort.";

  private final long clusterId;
  private final Member self;
  private final OwnAddress ownAddress;
  private final RaftNode node;
  private final LogStore log;
  private final ReplicatedKeyspace keyspace;
  private final LeadershipView leadership;
  private final PeerContacts contacts;
  private final Clock clock;
  private final LogClock logClock;
  private final long electionTimeoutNanos;
  private final int tickMillis;
  private final NodeParts parts;

  /** Those of present and former members, because each topology would hash them again. */
  private final Map<NodeId, String> redisIds = new ConcurrentHashMap<>();

  /** The failed members that a leader last reported; null before the first report. */
  private volatile @Nullable FailedMembers told;

  /** The progress that a leader last reported; null before the first report. */
  private volatile @Nullable ReplicationProgress reported;

  private final RecoveryPoint recoveryPoint = new RecoveryPoint();

  public ClusterState(NodeParts parts, long clusterId, OwnAddress ownAddress, int tickMillis) {
    this.parts = parts;
    this.clusterId = clusterId;
    this.ownAddress = ownAddress;
    this.tickMillis = tickMillis;
    self = parts.self();
    node = parts.node();
    log = parts.log();
    keyspace = parts.engine().state();
    leadership = parts.engine().leadership();
    contacts = parts.contacts();
    clock = parts.clock();
    logClock = parts.engine().logClock();
    electionTimeoutNanos =
        TimeUnit.MILLISECONDS.toNanos(parts.config().get(Directives.ELECTION_TIMEOUT_MS));
  }

  /** The id of a member for clients: 40 hex digits, which never change. */
  public static String redisId(long clusterId, String what) {
    byte[] text = (clusterId + " " + what).getBytes(StandardCharsets.UTF_8);
    return HexFormat.of().formatHex(Sha1.of(text, 0, text.length));
  }

  private String redisId(NodeId node) {
    return redisIds.computeIfAbsent(node, each -> redisId(clusterId, each.toString()));
  }

  /** The same on all members of the cluster, and on no other node. */
  public String shardId() {
    return redisId(clusterId, "shard");
  }

  private RaftStatus.Reads reads() {
    ReadCounters reads = node.readCounters();
    return new RaftStatus.Reads(
        parts.config().get(Directives.READ_MODE),
        reads.rounds(),
        reads.leaseReads(),
        reads.followerReads(),
        parts.engine().refusedStaleReads());
  }

  /** Records which members the leader considers failed. */
  public void heard(FailedMembers failed) {
    told = failed;
  }

  /** Records how far the members are according to a leader. Called on the raft loop. */
  public void heard(ReplicationProgress progress) {
    if (progress.term() >= node.status().term()) {
      reported = progress;
      recoveryPoint.heard(progress, keyspace.store().applied());
    }
  }

  /** How far the members are, for the followers; null if this node does not lead. */
  public @Nullable ReplicationProgress ownProgress() {
    long nowMillis = clock.millis(); // Before the indexes, which must cover all earlier writes.
    NodeStatus status = node.status();
    if (status.role() != Role.LEADER) {
      return null;
    }
    Leadership present = leadership.present();
    Map<NodeId, Position> positions = new HashMap<>();
    for (Member member : status.configuration().members()) {
      NodeId id = member.id();
      // A new leader has not been waiting for the others, unless their connection is broken.
      long silentNanos =
          contacts.isConnected(id) ? silentNanos(member, present) : contacts.silentNanos(id);
      long matchIndex = status.matchIndexes().getOrDefault(id, 0L);
      positions.put(id, new Position(matchIndex, TimeUnit.NANOSECONDS.toMillis(silentNanos)));
    }
    // Raft publishes its indexes a moment after an entry was applied.
    long lastIndex = Math.max(status.lastIndex(), keyspace.store().applied().index());
    return new ReplicationProgress(status.term(), nowMillis, lastIndex, positions);
  }

  /**
   * How far the members are according to the leader. A follower has that from the last second. Null
   * if there is no leader, or it has not reported yet.
   */
  @Nullable ReplicationProgress progress() {
    Leadership present = leadership.present();
    ReplicationProgress last = reported;
    return present.isKnown() && last != null && last.term() == present.term()
        ? last
        : ownProgress();
  }

  /** The failed members, for the followers; null if this node does not lead. */
  public @Nullable FailedMembers failedMembers() {
    Leadership present = leadership.present();
    return present.isSelf() ? new FailedMembers(present.term(), failed()) : null;
  }

  private Set<NodeId> failed() {
    return topology().members().stream()
        .filter(member -> member.health() == Health.FAILED)
        .map(member -> new NodeId(member.number()))
        .collect(Collectors.toSet());
  }

  @Override
  public Topology topology() {
    Leadership present = leadership.present();
    NodeStatus status = node.status();
    Configuration configuration = status.configuration();
    ReplicationProgress progress = progress();
    List<ClusterMember> members = new ArrayList<>();
    List<Member> shown = new ArrayList<>(configuration.members());
    if (!configuration.isMember(self.id())) {
      shown.add(self); // This node is not a member yet, or no longer one.
    }
    for (Member each : shown) {
      Member member = each.id().equals(self.id()) ? ownAddress.told(each) : each;
      long silentNanos = silentNanos(member, present);
      members.add(
          new ClusterMember(
              redisId(member.id()),
              member.id().number(),
              vote(member.id(), configuration),
              member.host(),
              "",
              member.redirectPort(),
              member.proxyPort(),
              member.peerPort(),
              health(member.id(), silentNanos, present, configuration),
              contacts.isConnected(member.id()),
              appliedIndex(member.id(), progress),
              TimeUnit.NANOSECONDS.toSeconds(silentNanos),
              0,
              lastHeardMillis(member.id())));
    }
    Member last = present.lastLeader();
    Member leader = last != null && configuration.isMember(last.id()) ? last : null;
    long leaderWaitNanos = TimeUnit.MILLISECONDS.toNanos(parts.engine().leaderWait().maxMillis());
    boolean isServing =
        present.isKnown() || System.nanoTime() - present.sinceNanos() < leaderWaitNanos;
    return new Topology(
        redisId(self.id()),
        leader == null ? null : redisId(leader.id()),
        leader != null && present.isKnown(),
        isServing,
        present.term(),
        members);
  }

  @Override
  public LeaderLink leaderLink() {
    long endedNanos = leadership.lostNanos(); // First, so that no loss is counted twice.
    Leadership present = leadership.present();
    long nanos = System.nanoTime() - present.sinceNanos();
    boolean wasKnown = present.lastLeader() != null;
    return new LeaderLink(
        present.isKnown(),
        wasKnown,
        TimeUnit.NANOSECONDS.toSeconds(nanos),
        TimeUnit.NANOSECONDS.toSeconds(endedNanos + (wasKnown && !present.isKnown() ? nanos : 0)));
  }

  static Vote vote(NodeId node, Configuration configuration) {
    if (configuration.voters().contains(node)) {
      // Until the change is complete, the old voters alone can still decide whether there is a
      // leader.
      boolean isNew = configuration.isJoint() && !configuration.outgoing().contains(node);
      return isNew ? Vote.JOINING : Vote.VOTER;
    }
    if (configuration.outgoing().contains(node)) {
      return Vote.LEAVING;
    }
    if (configuration.joining().contains(node)) {
      return Vote.JOINING;
    }
    return configuration.isMember(node) ? Vote.LEARNER : Vote.NONE;
  }

  /**
   * How long an expected message has been missing. A leader and its followers exchange messages all
   * the time, but followers send each other none.
   */
  private long silentNanos(Member member, Leadership present) {
    boolean isDue = present.isSelf() || member.equals(present.leader());
    long sinceNanos = System.nanoTime() - present.sinceNanos();
    return isDue ? Math.min(contacts.silentNanos(member.id()), sinceNanos) : 0;
  }

  private Health health(
      NodeId member, long silentNanos, Leadership present, Configuration configuration) {
    if (isFailed(member, silentNanos, present, configuration)) {
      return Health.FAILED;
    }
    boolean isReached = contacts.isConnected(member) && silentNanos <= electionTimeoutNanos;
    return isReached ? Health.ONLINE : Health.SUSPECT;
  }

  /**
   * Whether a member counts as failed. A follower adopts its leader's view, so that all nodes send
   * clients to the same members.
   */
  private boolean isFailed(
      NodeId member, long silentNanos, Leadership present, Configuration configuration) {
    FailedMembers last = told;
    if (!present.isSelf() && present.isKnown() && last != null && last.term() == present.term()) {
      return last.nodes().contains(member);
    }
    long patienceNanos = FAILED_TIMEOUTS * electionTimeoutNanos;
    boolean isSilent = present.isSelf() && silentNanos > patienceNanos;
    return isSilent || (isGone(member, patienceNanos) && reachesMajority(configuration));
  }

  /**
   * Whether the connection to another follower has been broken for too long. Followers send each
   * other no messages, so nothing else shows a failure.
   */
  private boolean isGone(NodeId member, long patienceNanos) {
    return contacts.disconnectedNanos(member) > patienceNanos
        && contacts.silentNanos(member) > patienceNanos;
  }

  /**
   * Whether this node reaches a majority. Otherwise it may be cut off itself, and must not report
   * the others as failed.
   */
  private boolean reachesMajority(Configuration configuration) {
    return Quorum.agrees(configuration, contacts::isConnected);
  }

  /**
   * Whether a member is connected, and was heard in time if it exchanges heartbeats with this node.
   */
  boolean answers(NodeId member) {
    Leadership present = leadership.present();
    Member leader = present.leader();
    boolean hasHeartbeats = present.isSelf() || (leader != null && leader.id().equals(member));
    return contacts.isConnected(member)
        && (!hasHeartbeats || contacts.silentNanos(member) <= electionTimeoutNanos);
  }

  Diagnosis diagnosis() {
    NodeStatus status = node.status();
    return Diagnosis.of(
            status,
            self.id(),
            leadership.present(),
            this::answers,
            stalledMillis(status),
            parts.watchdog().problems())
        .with(parts.watchdog().links().broken());
  }

  private long lastHeardMillis(NodeId member) {
    return contacts.wasHeard(member)
        ? clock.millis() - TimeUnit.NANOSECONDS.toMillis(contacts.silentNanos(member))
        : 0;
  }

  private long appliedIndex(NodeId member, @Nullable ReplicationProgress progress) {
    if (member.equals(self.id())) {
      return Math.max(0, keyspace.store().applied().index());
    }
    Position position = progress == null ? null : progress.members().get(member);
    return position == null ? 0 : position.matchIndex();
  }

  @Override
  public String explain() {
    Diagnosis diagnosis = diagnosis();
    return new Explanation(diagnosis, contacts, logClock.offsets(), progress(), failed())
            .sentence(electionTimeoutNanos)
        + limpingNote()
        + (vote(self.id(), diagnosis.status().configuration()) == Vote.LEARNER
            ? standbyNote(diagnosis)
            : "")
        + (isImporting() ? IMPORT_NOTE : "");
  }

  @Override
  public boolean isImporting() {
    return keyspace.statistics().isImporting();
  }

  private String limpingNote() {
    StringBuilder note = new StringBuilder();
    parts
        .watchdog()
        .problems()
        .forEach(
            (member, problem) -> {
              if (problem.isLimping()) {
                note.append(' ').append(problem.describe(member)).append('.');
              }
            });
    return note.toString();
  }

  private String standbyNote(Diagnosis diagnosis) {
    RaftStatus raft = raft();
    if (raft.recoveryPointMillis() == 0) {
      return " It is a learner, and has no data yet.";
    }
    return " It is a learner, and has every write that was acknowledged before "
        + Instant.ofEpochMilli(raft.recoveryPointMillis())
        + ", "
        + TimeUnit.MILLISECONDS.toSeconds(raft.replicationLagMillis())
        + " s ago."
        + (leadership.present().isKnown() || diagnosis.reachesIntactMajority()
            ? ""
            : " If the voters are lost for good, stop it and run heartwood recover.");
  }

  private long stalledMillis(NodeStatus status) {
    return (long) status.diskStalledTicks() * tickMillis;
  }

  @Override
  public RaftStatus raft() {
    NodeStatus status = node.status();
    Store state = keyspace.store();
    Applied applied = state.applied(); // Read once, so index and digest belong to the same moment.
    long nowMillis = clock.millis();
    long recoveryMillis = status.role() == Role.LEADER ? nowMillis : recoveryPoint.millis(applied);
    return new RaftStatus(
        status.role().name().toLowerCase(Locale.ROOT).replace('_', '-'),
        status.term(),
        status.baseIndex() + 1,
        status.lastIndex(),
        status.commitIndex(),
        Math.max(0, applied.index()),
        applied.digest(),
        log.lastIndex(),
        state.durable().index(),
        log.sizeBytes(),
        status.lastIndex() - status.commitIndex(),
        parts.probe().elections(),
        parts.probe().leaderChanges(),
        stalledMillis(status),
        status.damagedEntries(),
        status.isStateLost(),
        status.isSuspect(),
        state.rules(),
        keyspace.applied().budgetBytes(),
        logClock.offsetMillis(),
        keyspace.applied().clockOffset().millis(),
        logClock.heldJumpMillis(),
        recoveryMillis,
        Math.max(0, nowMillis - recoveryMillis),
        parts.watchdog().vitals(),
        parts.watchdog().links().broken(),
        reads());
  }
}
