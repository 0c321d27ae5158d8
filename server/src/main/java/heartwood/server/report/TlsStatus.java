package heartwood.server.report;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of TLS on this node. Immutable.
 *
 * @param outdatedLinks links to peers that the node has still to replace, after a change of the
 *     mode or the certificates
 * @param refusedConnections failed handshakes, and connections that the mode did not allow
 * @param certificate null while TLS is off
 * @param reloadError why the node does not use the current contents of its files; empty if it does
 */
public record TlsStatus(
    List<Port> ports,
    int outdatedLinks,
    long refusedConnections,
    @Nullable Certificate certificate,
    String reloadError) {

  /** Whether the next expiry is that of a CA, so that a renewal does not help. */
  public boolean isLimitedByCa() {
    return certificate != null
        && certificate.authorityExpiresMillis() == certificate.expiresMillis();
  }

  /**
   * A kind of port, with its open connections.
   *
   * @param name clients, admin or peers
   */
  public record Port(String name, String mode, int tlsConnections, int plaintextConnections) {}

  /**
   * The node's certificate.
   *
   * @param provider the library that does the encryption
   * @param expiresMillis when the first of the node's own certificates, or of their CAs, expires
   * @param authorityExpiresMillis when the first of those CAs expires; 0 if the node has none
   * @param trustedAuthorities the number of CAs that the node trusts
   */
  public record Certificate(
      String provider,
      String serial,
      String issuer,
      long expiresMillis,
      long authorityExpiresMillis,
      int trustedAuthorities) {}
}
