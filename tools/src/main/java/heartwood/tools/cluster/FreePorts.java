package heartwood.tools.cluster;

import heartwood.server.config.MemberAddress;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.List;

/** Checks that ports are free. Stateless. */
public final class FreePorts {
  private FreePorts() {}

  /**
   * Fails if a port of the member is in use.
   *
   * @param advice the end of the message
   */
  static void require(MemberAddress member, String advice) {
    for (int port : portsOf(member)) {
      if (!isFree(member, port)) {
        throw Failure.failed("port " + port + ", for node " + member.id() + ", is in use" + advice);
      }
    }
  }

  static boolean areFree(MemberAddress member) {
    return portsOf(member).stream().allMatch(port -> isFree(member, port));
  }

  private static List<Integer> portsOf(MemberAddress member) {
    return List.of(
        member.redirectPort(), member.proxyPort(), member.peerPort(), member.adminPort());
  }

  /** Whether the member could listen on a port. A child could inherit a probe that listens. */
  static boolean isFree(MemberAddress member, int port) {
    return isFree(member.host(), port);
  }

  public static boolean isFree(String host, int port) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getByName(host), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** A port that is free now, for a listener that cannot let the system choose. */
  public static int any(String host) throws IOException {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.bind(new InetSocketAddress(InetAddress.getByName(host), 0));
      return socket.getLocalPort();
    }
  }
}
