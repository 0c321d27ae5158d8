package heartwood.server.net.peer;

import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the address from which each peer has last connected. A link tries it when the
 * resolver's address fails, because a resolver may keep a peer's old address for many seconds. That
 * is safe because the handshake checks which node answers. Thread-safe.
 */
public final class PeerAddresses {
  /**
   * @param host the name that the peer gave in its hello
   * @param hasWelcomed whether the last welcome of the peer came from this address
   */
  private record Source(String host, InetAddress address, boolean hasWelcomed) {}

  private final Map<NodeId, Source> sources = new ConcurrentHashMap<>();

  /** A peer has connected from an address, and has proved who it is. */
  public void onHello(Member peer, InetAddress address) {
    if (NetUtil.createByteArrayFromIpAddressString(peer.host()) != null) {
      return; // No resolver is involved, and the hello has the present address.
    }
    sources.compute(
        peer.id(),
        (id, last) ->
            new Source(
                peer.host(),
                address,
                last != null && last.address().equals(address) && last.hasWelcomed()));
  }

  /** A peer has welcomed a link at an address. */
  void onWelcome(NodeId peer, InetAddress address) {
    sources.computeIfPresent(
        peer,
        (id, last) -> new Source(last.host(), last.address(), last.address().equals(address)));
  }

  /**
   * The address for a link's next attempt. Attempts alternate between the two addresses, and begin
   * with the one that worked last.
   *
   * @param resolved the resolver's address, or null if it has none
   * @param failures how many attempts of the link have failed in a row
   */
  @Nullable InetAddress choose(Member peer, @Nullable InetAddress resolved, int failures) {
    Source source = sources.get(peer.id());
    if (source == null || !source.host().equals(peer.host())) {
      return resolved;
    }
    boolean isTurnOfSource = source.hasWelcomed() == (failures % 2 == 0);
    return resolved == null || isTurnOfSource ? source.address() : resolved;
  }
}
