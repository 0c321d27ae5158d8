package heartwood.server.net.peer;

import heartwood.engine.version.ClusterVersion;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.log.PeerBindings;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.net.socket.Sockets;
import heartwood.server.net.tls.NodeTls;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Shared by all peer connections of a node. Thread-safe.
 *
 * @param self this node with its addresses, which it tells its peers
 * @param silenceMillis after this time a connection that accepts no bytes is given up
 * @param admission decides which releases may connect
 * @param joiner joins and reads messages that came in fragments, one at a time
 * @param binder writes the binding of a peer at the first contact
 * @param faults the faults injected into the connections; null without the directive dev
 */
public record PeerNetwork(
    NodeIdentity identity,
    Member self,
    PeerBindings bindings,
    Sockets sockets,
    int silenceMillis,
    Admission admission,
    Executor joiner,
    Executor binder,
    HostResolver resolver,
    PeerAddresses addresses,
    NodeTls tls,
    @Nullable PeerFaults faults) {
  /** Called on any event loop. */
  public interface Admission {
    /** The reason to refuse a peer whose release knows this cluster version, or null. */
    @Nullable String refusalOf(NodeId peer, int knownVersion);
  }

  private static final int SILENT_ELECTION_TIMEOUTS = 3;
  private static final int MIN_SILENCE_MILLIS = 1000;
  private static final int KEEPALIVES_PER_SILENCE = 5;
  private static final int RESOLVER_THREADS = 16;

  /** While the disk is stalled, further connections of new peers are closed. They will retry. */
  private static final int MAX_WAITING_BINDINGS = 64;

  public PeerNetwork(
      NodeIdentity identity,
      Member self,
      PeerBindings bindings,
      Sockets sockets,
      int silenceMillis,
      Admission admission,
      NodeTls tls,
      @Nullable PeerFaults faults) {
    this(
        identity,
        self,
        bindings,
        sockets,
        silenceMillis,
        admission,
        Sockets.idleThreads(identity.nodeId() + "-joiner", 1, 1, Integer.MAX_VALUE),
        Sockets.idleThreads(identity.nodeId() + "-binder", 1, 1, MAX_WAITING_BINDINGS),
        new HostResolver(
            InetAddress::getByName,
            Sockets.idleThreads(
                identity.nodeId() + "-resolver", RESOLVER_THREADS, 1, Integer.MAX_VALUE)),
        new PeerAddresses(),
        tls,
        faults);
  }

  /**
   * How long a connection may be unresponsive before it is closed. By then the other nodes have
   * elected a new leader, or are about to.
   */
  public static int silenceMillis(int electionTimeoutMillis) {
    return Math.max(MIN_SILENCE_MILLIS, SILENT_ELECTION_TIMEOUTS * electionTimeoutMillis);
  }

  /** How often a quiet link sends a frame. TCP then has time to repeat a lost one. */
  int keepaliveMillis() {
    return silenceMillis / KEEPALIVES_PER_SILENCE;
  }

  /** How long to wait for an answer of a peer that may have failed: one election timeout. */
  int patienceMillis() {
    return silenceMillis / SILENT_ELECTION_TIMEOUTS;
  }

  /** The reason to refuse a peer whose frames have this protocol; null if it may connect. */
  public @Nullable String refusalOf(NodeId peer, int protocol) {
    return admission.refusalOf(peer, ClusterVersion.knownTo(protocol));
  }

  /**
   * Lets TCP notice a peer that disappeared without closing the connection. Otherwise the side that
   * writes notices after some fifteen minutes, and the side that only reads never does. Must be
   * called before handlers are added.
   *
   * <p>With a user timeout, Linux closes a connection when one keepalive probe is lost. So {@link
   * PeerLink} leaves no connection quiet for long enough to be probed.
   */
  public void watch(Channel connection) {
    if (faults != null) {
      faults.watch(connection);
    }
    sockets.keepAlive(connection, (int) TimeUnit.MILLISECONDS.toSeconds(silenceMillis));
    sockets.giveUpAfter(connection, silenceMillis);
  }
}
