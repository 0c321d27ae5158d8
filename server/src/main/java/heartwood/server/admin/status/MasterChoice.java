package heartwood.server.admin.status;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.cluster.leadership.LeadershipView;
import heartwood.server.report.NamedMaster;
import heartwood.server.report.ReplicationProgress;
import heartwood.server.report.ReplicationProgress.Position;
import heartwood.server.report.SentinelView;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the member that Sentinel clients use as the master. Changed on the raft loop, read by any
 * thread.
 *
 * <p>Any live member would do, since each forwards what it cannot answer. But clients drop their
 * connections when the master changes. So the leader keeps the present master, even one that no
 * longer leads, until that one limps, stops, cannot be reached, has a lower leader-priority, or a
 * {@link PendingFailover} names it. Then the leader names itself. The followers repeat what the
 * leader tells them, because some clients ask all nodes in turn and would switch back and forth
 * between two answers.
 */
public final class MasterChoice implements SentinelView {
  /**
   * How many election timeouts a master may stay silent. It may only be busy, and replacing it
   * makes its clients reconnect.
   */
  public static final int SILENT_TIMEOUTS = 3;

  /** A node's ports for Sentinel clients; 0: it has none. */
  public record Ports(int sentinel, int replica) {
    private static final Ports NONE = new Ports(0, 0);
  }

  private final NodeId self;
  private final Supplier<Ports> ownPorts;
  private final LeadershipView leadership;
  private final PeerContacts contacts;
  private final long patienceNanos;
  private final Map<Integer, Ports> ports = new ConcurrentHashMap<>();
  private volatile @Nullable NamedMaster present;

  /** The last report of a leader; null before the first one. */
  private volatile @Nullable ReplicationProgress progress;

  public MasterChoice(
      NodeId self,
      Supplier<Ports> ownPorts,
      LeadershipView leadership,
      PeerContacts contacts,
      long electionTimeoutMillis) {
    this.self = self;
    this.ownPorts = ownPorts;
    this.leadership = leadership;
    this.contacts = contacts;
    this.patienceNanos = TimeUnit.MILLISECONDS.toNanos(SILENT_TIMEOUTS * electionTimeoutMillis);
  }

  /**
   * To be called regularly on the raft loop.
   *
   * @return whether this node, as the leader, has chosen another master
   */
  public boolean refresh(Configuration configuration, Predicate<NodeId> mustYield) {
    Leadership now = leadership.present();
    NamedMaster last = present;
    if (!now.isSelf() || (last != null && last.node().equals(self) && last.term() == now.term())) {
      return false;
    }
    NodeId master =
        last != null && !mustYield.test(last.node()) && canStay(last.node(), now, configuration)
            ? last.node()
            : self;
    NamedMaster next = new NamedMaster(now.term(), master);
    if (next.equals(last)) {
      return false;
    }
    present = next;
    return true;
  }

  private boolean canStay(NodeId master, Leadership now, Configuration configuration) {
    if (master.equals(self)) {
      return true;
    }
    Member member = configuration.member(master);
    long silentNanos = Math.min(contacts.silentNanos(master), System.nanoTime() - now.sinceNanos());
    return member != null
        && member.proxyPort() != 0 // A follower's redirect port would refuse plain clients.
        && contacts.isConnected(master)
        && silentNanos <= patienceNanos;
  }

  /** The master to announce to the peers; null if this node is not the leader. */
  public @Nullable NamedMaster told() {
    return leadership.present().isSelf() ? present : null;
  }

  /** Records the master that a leader has chosen. Called on the raft loop. */
  public void heard(NamedMaster master) {
    NamedMaster last = present;
    if (last == null || master.term() >= last.term()) {
      present = master;
    }
  }

  /** Records how long each member has been silent for a leader. Called on the raft loop. */
  public void heard(ReplicationProgress reported) {
    ReplicationProgress last = progress;
    if (last == null || reported.term() >= last.term()) {
      progress = reported;
    }
  }

  /** Records a peer's ports. Called on the raft loop. */
  public void heardPorts(NodeId peer, Ports heard) {
    ports.put(peer.number(), heard);
  }

  /** Whether this node or a peer has a sentinel port, so that there may be Sentinel clients. */
  public boolean hasSentinels() {
    return ownPorts.get().sentinel() != 0
        || ports.values().stream().anyMatch(each -> each.sentinel() != 0);
  }

  /** The master with the term of its choice; null until this node has heard of one. */
  public @Nullable NamedMaster present() {
    return present;
  }

  /** The master; null until this node has heard of one. */
  public @Nullable NodeId node() {
    NamedMaster now = present;
    return now == null ? null : now.node();
  }

  @Override
  public int master() {
    NodeId node = node();
    return node == null ? 0 : node.number();
  }

  @Override
  public boolean isCutOff() {
    Leadership now = leadership.present();
    return !now.isKnown() && System.nanoTime() - now.sinceNanos() > patienceNanos;
  }

  @Override
  public boolean isSilent(int member) {
    ReplicationProgress last = progress;
    Position position = last == null ? null : last.members().get(new NodeId(member));
    return position != null
        && TimeUnit.MILLISECONDS.toNanos(position.silentMillis()) >= patienceNanos;
  }

  @Override
  public int port(int member) {
    return portsOf(member).sentinel();
  }

  @Override
  public int replicaPort(int member) {
    return portsOf(member).replica();
  }

  private Ports portsOf(int member) {
    return member == self.number() ? ownPorts.get() : ports.getOrDefault(member, Ports.NONE);
  }
}
