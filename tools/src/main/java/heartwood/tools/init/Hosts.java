package heartwood.tools.init;

import heartwood.server.config.NetworkRules;
import heartwood.server.config.PeerAddress;
import heartwood.tools.certs.CertificateAuthority;
import heartwood.tools.console.Failure;
import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Checks the hosts of the command line. It looks up no name. Stateless. */
final class Hosts {
  private Hosts() {}

  /** The earlier peers, followed by one for each host. */
  static List<PeerAddress> peers(List<PeerAddress> earlier, List<String> hosts, int peerPort) {
    List<PeerAddress> peers = new ArrayList<>(earlier);
    hosts.forEach(host -> peers.add(new PeerAddress(canonical(host), peerPort)));
    Set<String> seen = new HashSet<>();
    for (PeerAddress peer : peers) {
      if (!seen.add(peer.host().equals("localhost") ? "127.0.0.1" : peer.host())) {
        throw Failure.usage(
            "two nodes would have the host "
                + peer.host()
                + ". Each needs its own. On one machine, use 127.0.0.11, 127.0.0.12 and so on.");
      }
    }
    if (seen.stream().map(NetworkRules::isLoopback).distinct().count() > 1) {
      throw Failure.usage("other machines cannot reach a loopback address: use all or none");
    }
    return peers;
  }

  /** One spelling for each host, because members are matched by their address. */
  static String canonical(String given) {
    String host = given.replaceFirst("^\\[(.*:.*)]$", "$1").toLowerCase(Locale.ROOT);
    if (!CertificateAuthority.isHost(host)) {
      String hint = host.matches("([^:]+|\\[.*]):\\d+") ? ". Give the port with --port." : "";
      throw Failure.usage("'" + given + "' is not a host name or an IP address" + hint);
    }
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
    if (address == null) {
      return host;
    }
    if (address.isAnyLocalAddress()
        || address.isMulticastAddress()
        || (address instanceof Inet6Address && address.isLinkLocalAddress())) {
      throw Failure.usage("'" + given + "' is not an address at which others can reach a node");
    }
    return NetUtil.toAddressString(address);
  }
}
