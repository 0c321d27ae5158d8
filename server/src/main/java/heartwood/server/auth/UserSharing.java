package heartwood.server.auth;

import heartwood.engine.command.Connection;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.acl.UserSpread;
import heartwood.engine.keyspace.settings.DataTraits;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.command.ClientRegistry;
import heartwood.server.config.FirstValues;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.dispatch.AccessCheck;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.report.UserProgress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Follows the changes of the users: reports this node's progress to its peers, keeps theirs, and
 * has the connections checked again. {@link #tick}, {@link #needsTicks} and {@link #heard} are
 * called on the raft loop, the other methods on any thread.
 *
 * <p>A change is confirmed when it is in a checkpoint. A node that restarts without a quorum cannot
 * replay its log, so it would otherwise accept the old passwords again.
 */
public final class UserSharing implements UserSpread {
  /**
   * A member that has sent no gossip for this long is unreachable. Members send it every second.
   */
  private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(3);

  private record Report(UserProgress progress, long atNanos) {}

  private final ReplicatedKeyspace state;
  private final Executor apply;
  private final LeadershipView leadership;
  private final Logins logins;
  private final Supplier<Set<NodeId>> members;
  private final List<ClientRegistry> clients;
  private final Runnable tellPeers;
  private final Consumer<Boolean> onChange;
  private final LastConfiguration lastConfiguration;
  private final LiveConfig config;
  private final Map<NodeId, Report> reports = new ConcurrentHashMap<>();

  /** The latest revision of the users that any peer has reported. */
  private volatile long latestRevision;

  /** The users that any peer agrees to delete, and those that this node does. */
  private volatile Set<Long> removableAtPeers = Set.of();

  private volatile Set<Long> removable = Set.of();

  /**
   * The users of the configuration as they are written: at the start, and as last read or saved.
   */
  private volatile Map<String, List<String>> firstLines = Map.of();

  private volatile Map<String, List<String>> lines = Map.of();

  private long lastRevision;
  private boolean wasDurable = true;

  /** The last revision of the users for whose confirmation the clients were woken. */
  private long confirmedRevision;

  private Standing lastStanding = Standing.UNKNOWN;

  /**
   * @param members all members except this node
   * @param onChange is told whether the users are current, when they change or become so
   */
  public UserSharing(
      ReplicatedKeyspace state,
      Executor apply,
      LeadershipView leadership,
      Logins logins,
      Supplier<Set<NodeId>> members,
      List<ClientRegistry> clients,
      Runnable tellPeers,
      Consumer<Boolean> onChange,
      LastConfiguration lastConfiguration,
      LiveConfig config) {
    this.config = config;
    this.lastConfiguration = lastConfiguration;
    this.onChange = onChange;
    this.state = state;
    this.apply = apply;
    this.leadership = leadership;
    this.logins = logins;
    this.members = members;
    this.clients = clients;
    this.tellPeers = tellPeers;
  }

  /** To be called before clients connect. */
  public void configure(Map<String, List<String>> users) {
    firstLines = users;
    lines = users;
  }

  @Override
  public Map<String, List<String>> configuredUsers() {
    return granted(firstLines);
  }

  /** The users in this node's configuration as they are written. Changes with ACL LOAD and SAVE. */
  public Map<String, List<String>> lines() {
    return lines;
  }

  @Override
  public boolean guardsHistory() {
    ServerConfig now = config.current();
    DataTraits traits = FirstValues.traits(now);
    return traits.guardsHistory() || (now.isDropIn() && traits.hasRedisUsers());
  }

  @Override
  public void onFileRead(Map<String, List<String>> users) {
    lines = users;
    lastConfiguration.markEdited(LastConfiguration.USER, LastConfiguration.ofUsers(users));
  }

  @Override
  public void onFileSaved(Map<String, List<String>> users) {
    lines = users;
    lastConfiguration.onSaved(users);
  }

  public UserProgress progress() {
    return new UserProgress(revision(), state.store().durable().revision(), removable);
  }

  /** Tells the peers which users this node agrees to delete. */
  public void setRemovable(Set<Long> fingerprints) {
    if (!fingerprints.equals(removable)) {
      removable = Set.copyOf(fingerprints);
      tellPeers.run();
    }
  }

  public Set<Long> removableAtAnyPeer() {
    return removableAtPeers;
  }

  /** The users that all members agree to delete. A silent member agrees to nothing. */
  public Set<Long> removableEverywhere() {
    Set<Long> agreed = new HashSet<>(removable);
    long now = System.nanoTime();
    for (NodeId member : members.get()) {
      Report report = reports.get(member);
      if (report == null || now - report.atNanos() >= SILENT_NANOS) {
        return Set.of();
      }
      agreed.retainAll(report.progress().removable());
    }
    return agreed;
  }

  private long revision() {
    return logins.users().table().revision();
  }

  public void heard(NodeId from, UserProgress progress) {
    reports.put(from, new Report(progress, System.nanoTime()));
    latestRevision =
        reports.values().stream().mapToLong(each -> each.progress().revision()).max().orElse(0);
    removableAtPeers =
        reports.values().stream()
            .flatMap(each -> each.progress().removable().stream())
            .collect(Collectors.toUnmodifiableSet());
    maybeWakeClients();
  }

  /** Whether a change waits for this node's checkpoint, whose end only a tick notices. */
  public boolean needsTicks() {
    return revision() != lastRevision || !wasDurable;
  }

  /** To be called once a tick. */
  public void tick() {
    UserProgress progress = progress();
    Standing standing = standing();
    boolean isChanged = progress.revision() != lastRevision;
    boolean isDurable = progress.durableRevision() >= progress.revision();
    if (isChanged || isDurable != wasDurable) {
      tellPeers.run();
    }
    if (isChanged || (standing == Standing.CURRENT && lastStanding != standing)) {
      onChange.accept(standing == Standing.CURRENT);
      clients.forEach(registry -> registry.forEach(this::checkAgain));
    }
    lastRevision = progress.revision();
    wasDurable = isDurable;
    lastStanding = standing;
    maybeWakeClients();
  }

  /** Without this, the client of a confirmed change would wait for a tick of its event loop. */
  private void maybeWakeClients() {
    if (confirmedRevision != lastRevision && isConfirmed(lastRevision)) {
      confirmedRevision = lastRevision;
      apply.execute(state.applied()::announce);
    }
  }

  private void checkAgain(Connection connection) {
    if (connection instanceof DispatchedClient client) {
      client.loop().execute(() -> AccessCheck.maybeDisconnect(client, logins));
    }
  }

  /** A peer sends its gossip before any message of Raft, so the leader's progress is known. */
  @Override
  public Standing standing() {
    long revision = revision();
    if (revision == 0 && !firstLines.isEmpty()) {
      return Standing.UNINITIALIZED;
    }
    if (!leadership.present().isKnown()) {
      return Standing.UNKNOWN;
    }
    return latestRevision > revision ? Standing.BEHIND : Standing.CURRENT;
  }

  @Override
  public boolean lacksUsers() {
    boolean isBlank = state.appliedIndex() == 0 && reports.isEmpty();
    return isBlank || latestRevision > revision();
  }

  @Override
  public boolean lacksAllUsers() {
    boolean mayHaveLostThem = reports.isEmpty() && state.store().applied().isLost();
    return revision() == 0 && (latestRevision > 0 || mayHaveLostThem);
  }

  @Override
  public boolean isConfirmed(long revision) {
    long now = System.nanoTime();
    for (NodeId member : members.get()) {
      Report report = reports.get(member);
      if (report != null
          && now - report.atNanos() < SILENT_NANOS
          && report.progress().durableRevision() < revision) {
        return false;
      }
    }
    return progress().durableRevision() >= revision;
  }
}
