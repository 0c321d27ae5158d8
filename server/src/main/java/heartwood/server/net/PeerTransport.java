package heartwood.server.net;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.log.PeerBindings;
import heartwood.raft.message.Member;
import heartwood.raft.node.RaftNode;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.net.peer.FrameCompressor;
import heartwood.server.net.peer.NettyTransport;
import heartwood.server.net.peer.PeerFaults;
import heartwood.server.net.peer.PeerGossip;
import heartwood.server.net.peer.PeerNetwork;
import heartwood.server.net.peer.PubSubRequestLinks;
import heartwood.server.net.socket.Sockets;
import heartwood.server.net.tls.NodeTls;
import heartwood.server.threads.NodeThreads;
import heartwood.server.threads.Relay;
import io.netty.channel.EventLoop;
import java.util.function.Supplier;

/**
 * The part of a node's network that exists before Raft: the links to the peers, and what they share
 * with the servers of {@link NodeNetwork}. The links are confined to the raft loop.
 */
public final class PeerTransport {
  final PeerNetwork peers;
  final PeerFaults faults = new PeerFaults();
  final FrameCompressor compressor;
  private final NettyTransport links;

  /**
   * @param raft is notified of peers that cannot be reached
   */
  public PeerTransport(
      NodeIdentity identity,
      Member self,
      PeerBindings bindings,
      Sockets sockets,
      NodeThreads threads,
      LiveConfig config,
      Relay<RaftNode> raft,
      PeerNetwork.Admission admission,
      Supplier<PeerGossip> gossip) {
    NodeTls tls = new NodeTls(identity.nodeId().toString(), config.current());
    config.prepareWith(tls::change);
    peers =
        new PeerNetwork(
            identity,
            self,
            bindings,
            sockets,
            PeerNetwork.silenceMillis(config.get(Directives.ELECTION_TIMEOUT_MS)),
            admission,
            tls,
            config.get(Directives.DEV) ? faults : null);
    EventLoop raftLoop = threads.raft().next();
    compressor =
        new FrameCompressor(
            identity,
            () -> config.get(Directives.PEER_COMPRESSION).equals(Directives.LZ4),
            () -> 12);
    links =
        new NettyTransport(
            peers,
            raftLoop,
            peer -> raft.get().unreachable(peer),
            peer -> raft.get().connectionRefused(peer),
            gossip,
            new PubSubRequestLinks(raftLoop, threads.apply()),
            compressor);
  }

  public NettyTransport links() {
    return links;
  }
}
