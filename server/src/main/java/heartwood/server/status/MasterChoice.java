package heartwood.server.status;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.dispatch.Leadership;
import heartwood.server.dispatch.LeadershipView;
import heartwood.server.report.NamedMaster;
import heartwood.server.report.SentinelView;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the member that Sentinel clients use as the master. Changed on the raft loop, read by any
 * thread.
 *
 * <p>Any live member would do, since each forwards what it cannot answer. But clients drop their
 * connections when the master changes. So the leader keeps the present master, even one that no
 * longer leads, until it cannot reach it. Then it names itself. The followers repeat what the
 * leader tells them, because some clients ask all nodes in turn and would switch back and forth
 * between two answers.
 */
public final class MasterChoice implements SentinelView {
  /**
   * How many election timeouts a master may stay silent. It may only be busy, and replacing it
   * makes its clients reconnect.
   */
  private static final int SILENT_TIMEOUTS = 3;

  private final NodeId self;
  private final IntSupplier ownPort;
  private final LeadershipView leadership;
  private final PeerContacts contacts;
  private final long patienceNanos;
  private final Map<Integer, Integer> ports = new ConcurrentHashMap<>();
  private volatile @Nullable NamedMaster present;

  /**
   * @param ownPort this node's sentinel port, or 0 if it has none
   */
  public MasterChoice(
      NodeId self,
      IntSupplier ownPort,
      LeadershipView leadership,
      PeerContacts contacts,
      long electionTimeoutMillis) {
    this.self = self;
    this.ownPort = ownPort;
    this.leadership = leadership;
    this.contacts = contacts;
    this.patienceNanos = TimeUnit.MILLISECONDS.toNanos(SILENT_TIMEOUTS * electionTimeoutMillis);
  }

  /**
   * To be called regularly on the raft loop.
   *
   * @return whether this node, as the leader, has chosen another master
   */
  public boolean look(Configuration configuration) {
    Leadership now = leadership.present();
    NamedMaster last = present;
    if (!now.isSelf() || (last != null && last.node().equals(self) && last.term() == now.term())) {
      return false;
    }
    NodeId master = last != null && canStay(last.node(), now, configuration) ? last.node() : self;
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

  /** Records a peer's sentinel port, which is 0 if it has none. Called on the raft loop. */
  public void heardPort(NodeId peer, int port) {
    ports.put(peer.number(), port);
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
  public int port(int member) {
    return member == self.number() ? ownPort.getAsInt() : ports.getOrDefault(member, 0);
  }
}
