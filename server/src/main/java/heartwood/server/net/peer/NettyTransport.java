package heartwood.server.net.peer;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.Message;
import heartwood.raft.message.Message.Heartbeat;
import heartwood.raft.message.Message.HeartbeatReply;
import heartwood.raft.message.Message.ReadIndexReply;
import heartwood.raft.message.Message.ReadIndexRequest;
import heartwood.raft.message.Message.RequestVote;
import heartwood.raft.message.Message.RequestVoteReply;
import heartwood.raft.message.Message.TimeoutNow;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.Transport;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends Raft's messages over TCP. Each peer has two connections, so that votes and heartbeats never
 * wait behind entries, and a third for published messages. Confined to the raft loop.
 *
 * <p>Peers are the members of the configuration, and any other node of the same cluster that has
 * connected: a node with an old log must be able to answer a leader that it does not know. A peer
 * that is not a member is dropped some time after its membership ended, or after its last message.
 *
 * <p>When a member reports a new address, or the configuration has one, this node connects there
 * too. The old links stay until the new ones are welcomed, because the new address may be wrong, or
 * the message about it may have to travel over the old links.
 */
public final class NettyTransport implements Transport {
  private static final int RETIRE_SECONDS = 15;

  private final PeerNetwork network;
  private final EventLoop raftLoop;
  private final Consumer<NodeId> onUnreachable;
  private final Consumer<NodeId> onRefused;
  private final Supplier<PeerGossip> gossip;
  private final PubSubRequestLinks pubSub;
  private final FrameCompressor compressor;
  private final Map<NodeId, Peer> peers = new HashMap<>();
  private final List<PeerLink> unflushed = new ArrayList<>();
  private Configuration configuration = Configuration.NONE;
  private boolean isOpen;

  private static final class Peer {
    final Member member;
    final PeerLink entries;
    final PeerLink control;
    final PubSubRequestLink pubSub;
    long heardNanos = System.nanoTime();

    /** Whether the peer is a non-member that will be dropped if it stays silent. */
    boolean isRetiring;

    /** Links to its old address, until the new ones are welcomed. */
    @Nullable Peer former;

    Peer(Member member, PeerLink entries, PeerLink control, PubSubRequestLink pubSub) {
      this.member = member;
      this.entries = entries;
      this.control = control;
      this.pubSub = pubSub;
    }

    void open() {
      entries.open();
      control.open();
      pubSub.open();
    }

    void retryNow() {
      entries.retryNow();
      control.retryNow();
      pubSub.retryNow();
    }

    boolean isReady() {
      return entries.isReady() && control.isReady();
    }

    void close() {
      entries.close();
      control.close();
      pubSub.close();
      if (former != null) {
        former.close();
      }
    }
  }

  /**
   * @param onUnreachable called on the loop when messages to a peer may have been lost
   * @param onRefused called on the loop when a peer that was connected refuses a new connection
   * @param gossip the facts that this node tells its peers
   */
  public NettyTransport(
      PeerNetwork network,
      EventLoop raftLoop,
      Consumer<NodeId> onUnreachable,
      Consumer<NodeId> onRefused,
      Supplier<PeerGossip> gossip,
      PubSubRequestLinks pubSub,
      FrameCompressor compressor) {
    this.network = network;
    this.raftLoop = raftLoop;
    this.onUnreachable = onUnreachable;
    this.onRefused = onRefused;
    this.gossip = gossip;
    this.compressor = compressor;
    this.pubSub = pubSub;
  }

  /** Takes a new configuration. */
  public void follow(Configuration now) {
    for (Member former : configuration.members()) {
      Peer peer = peers.get(former.id());
      if (peer != null && !now.isMember(former.id())) {
        retireLater(peer); // It may still have to learn that it is no longer a member.
      }
    }
    configuration = now;
    now.members().forEach(this::connect);
    followPubSubLinks();
  }

  /** Another node of the cluster has connected. */
  public void met(Member sender) {
    if (sender.peerPort() == 0) {
      return;
    }
    Peer known = peers.get(sender.id());
    boolean isMember = configuration.isMember(sender.id());
    if (!isMember || (known != null && !known.isReady())) {
      connect(sender);
    }
    Peer peer = peers.get(sender.id());
    if (peer != null) {
      peer.retryNow();
    }
    if (!isMember && peer != null) {
      retireLater(peer);
    }
  }

  /** A message came from a peer. */
  public void heard(NodeId from) {
    Peer peer = peers.get(from);
    if (peer != null && peer.isRetiring) {
      peer.heardNanos = System.nanoTime();
    }
  }

  private void connect(Member member) {
    Peer known = peers.get(member.id());
    if (member.id().equals(network.identity().nodeId())
        || (known != null && known.member.equals(member))) {
      return;
    }
    Peer peer =
        new Peer(
            member,
            link(member, PeerFrames.Purpose.ENTRIES),
            link(member, PeerFrames.Purpose.CONTROL),
            new PubSubRequestLink(network, raftLoop, member));
    if (known != null) {
      leaveBehind(known, peer);
    }
    peers.put(member.id(), peer);
    if (isOpen) {
      peer.open();
    }
    followPubSubLinks();
  }

  /** Updates the links on which members are asked about their subscribers. */
  private void followPubSubLinks() {
    List<PubSubRequestLink> links = new ArrayList<>();
    for (Peer peer : peers.values()) {
      if (configuration.isMember(peer.member.id())) {
        Peer former = peer.former;
        boolean isFormerBetter = former != null && !peer.isReady() && former.isReady();
        links.add(former != null && isFormerBetter ? former.pubSub : peer.pubSub);
      }
    }
    pubSub.follow(links);
  }

  public PubSubRequestLinks pubSub() {
    return pubSub;
  }

  /** Keeps one set of old links as a fallback for the new address, preferring a set that works. */
  private static void leaveBehind(Peer known, Peer peer) {
    Peer older = known.former;
    known.former = null;
    boolean isOlderBetter = older != null && older.isReady() && !known.isReady();
    peer.former = isOlderBetter ? older : known;
    Peer useless = isOlderBetter ? known : older;
    if (useless != null) {
      useless.close();
    }
  }

  private PeerLink link(Member member, PeerFrames.Purpose purpose) {
    return new PeerLink(network, raftLoop, member, purpose) {
      private boolean wasReady;

      @Override
      protected void onRefused() {
        if (wasReady && isOpen && !isConnected(member.id())) {
          onRefused.accept(member.id());
        }
      }

      @Override
      protected void onReady() {
        wasReady = true;
        Channel connection = ready();
        if (purpose == PeerFrames.Purpose.ENTRIES && connection != null) {
          compressor.addTo(connection);
        }
        if (purpose == PeerFrames.Purpose.CONTROL) {
          // This comes before any vote, so that an elected leader knows the clocks of its voters.
          tell(gossip.get());
        }
        Peer peer = peers.get(member.id());
        if (peer != null && peer.isReady() && peer.former != null) {
          peer.former.close();
          peer.former = null;
          followPubSubLinks();
        }
      }

      @Override
      protected void onBroken() {
        if (purpose == PeerFrames.Purpose.ENTRIES) {
          onUnreachable.accept(member.id());
        }
      }
    };
  }

  private void retireLater(Peer peer) {
    peer.heardNanos = System.nanoTime();
    if (!peer.isRetiring) {
      peer.isRetiring = true;
      raftLoop.schedule(() -> maybeRetire(peer), RETIRE_SECONDS, TimeUnit.SECONDS);
    }
  }

  private void maybeRetire(Peer peer) {
    if (configuration.isMember(peer.member.id())) {
      peer.isRetiring = false;
      return;
    }
    long silentNanos = System.nanoTime() - peer.heardNanos;
    long leftNanos = TimeUnit.SECONDS.toNanos(RETIRE_SECONDS) - silentNanos;
    if (leftNanos > 0) {
      raftLoop.schedule(() -> maybeRetire(peer), leftNanos, TimeUnit.NANOSECONDS);
    } else {
      peer.close();
      peers.remove(peer.member.id(), peer);
    }
  }

  public void open() {
    isOpen = true;
    peers.values().forEach(Peer::open);
  }

  public void close() {
    isOpen = false;
    peers.values().forEach(Peer::close);
  }

  /** Sends the news to all peers. */
  public void sendGossip() {
    if (peers.isEmpty()) {
      return;
    }
    PeerGossip present = gossip.get();
    for (Peer peer : peers.values()) {
      Peer way = peer.former != null && !peer.isReady() ? peer.former : peer;
      way.control.tell(present);
    }
  }

  /** Whether both Raft connections to a peer are established. */
  public boolean isConnected(NodeId node) {
    Peer peer = peers.get(node);
    return peer != null && (peer.isReady() || (peer.former != null && peer.former.isReady()));
  }

  @Override
  public void send(NodeId to, Message message) {
    Peer peer = peers.get(to);
    if (peer == null) {
      return;
    }
    Peer way = peer.former != null && !peer.isReady() ? peer.former : peer;
    PeerLink link = isControl(message) ? way.control : way.entries;
    if (link.send(message)) {
      if (!unflushed.contains(link)) {
        unflushed.add(link);
      }
    }
  }

  @Override
  public void flush() {
    for (int i = 0; i < unflushed.size(); i++) {
      unflushed.get(i).flush();
    }
    unflushed.clear();
  }

  private static boolean isControl(Message message) {
    return message instanceof Heartbeat
        || message instanceof HeartbeatReply
        || message instanceof RequestVote
        || message instanceof ReadIndexRequest
        || message instanceof ReadIndexReply
        || message instanceof RequestVoteReply
        || message instanceof TimeoutNow;
  }
}
