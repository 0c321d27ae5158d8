package heartwood.tools.backup;

import heartwood.tools.backup.NodeSource.Refusal;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.ClusterAddresses;
import heartwood.tools.client.Member;
import heartwood.tools.console.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The nodes that a backup may be read from. Thread-safe. */
final class Nodes {
  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(15);

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final ClusterAddresses addresses;
  private final Duration timeout;

  /**
   * @param timeout how long a reply, or an election, may take
   */
  Nodes(List<ClientOptions> named, Duration timeout) {
    addresses = new ClusterAddresses(named);
    this.timeout = timeout;
  }

  /** Remembers the other members of a node's cluster. */
  void learnFrom(NodeSource node) throws Refusal {
    addresses.learn(node.members(), Member::redirectPort);
  }

  /** Makes new connections use the certificates of a newer reading of the same options. */
  void renewTls(Nodes newer) {
    addresses.renewTls(newer.all().get(0).tls());
  }

  /**
   * Connects to a node that is up to date, if possible a follower. Waits for an election.
   *
   * @param mayBeStale whether a node without a majority will do
   */
  NodeSource connect(boolean mayBeStale) throws Refusal {
    long began = System.nanoTime();
    while (true) {
      try {
        return connectOnce(mayBeStale);
      } catch (Refusal e) {
        boolean isNodeUp = e.isTemporary() && !e.code().equals(Refusal.UNREACHABLE);
        if (!isNodeUp || System.nanoTime() - began > timeout.toNanos()) {
          throw e;
        }
      }
      LockSupport.parkNanos(RETRY_NANOS);
    }
  }

  private NodeSource connectOnce(boolean mayBeStale) throws Refusal {
    List<ClientOptions> candidates = all();
    int namedCount = addresses.given().size();
    ClientOptions leader = null;
    Refusal reason = null;
    for (int i = 0; i < candidates.size() && (leader == null || i < namedCount); i++) {
      NodeSource node = new NodeSource(candidates.get(i), timeout);
      try {
        node.point(mayBeStale);
        if (!node.isLeader()) {
          return node;
        }
        leader = node.options();
      } catch (Refusal e) {
        // An error reply says more than a node that is down.
        reason = reason == null || !e.code().equals(Refusal.UNREACHABLE) ? e : reason;
      }
      node.close();
    }
    if (leader == null) {
      throw Objects.requireNonNull(reason);
    }
    return new NodeSource(leader, timeout);
  }

  /** The named nodes, and then the other members. */
  List<ClientOptions> all() {
    return addresses.all();
  }

  /** Connects to one node. Null if it is down, not up to date, or of another origin. */
  @Nullable NodeSource tryConnect(ClientOptions member, String origin) {
    NodeSource node = new NodeSource(member, timeout);
    boolean isUsable;
    try {
      isUsable = node.point(false).origin().equals(origin);
    } catch (Refusal e) {
      isUsable = false;
    }
    if (!isUsable) {
      node.close();
      return null;
    }
    return node;
  }

  /** Ends a command because of a refusal. */
  static Failure failure(Refusal refusal, String advice) {
    String message = refusal.getMessage() + advice;
    return refusal.isTemporary() ? Failure.unhealthy(message) : Failure.failed(message);
  }
}
