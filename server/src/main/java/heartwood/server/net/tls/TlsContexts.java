package heartwood.server.net.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/**
 * Netty's contexts for one set of credentials. Each has its own session cache, so no session is
 * resumed after a change. Thread-safe.
 */
record TlsContexts(
    Credentials credentials,
    SslContext clients,
    SslContext admin,
    SslContext peers,
    SslContext toPeers,
    SslContext toAdmin) {
  /** Only suites with forward secrecy and authenticated encryption. */
  static final List<String> CIPHERS =
      List.of(
          "TLS_AES_128_GCM_SHA256",
          "TLS_AES_256_GCM_SHA384",
          "TLS_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

  /** Redis' default. A resumed session skips the check of the certificate. */
  private static final long SESSION_SECONDS = 300;

  static TlsContexts of(Credentials credentials) throws UnusableTlsException {
    Identity server = credentials.server();
    Identity client = credentials.client();
    CertificateCheck peerCheck = credentials.peerCheck();
    TrustManager clientCheck = new CertificateCheck(credentials.authorities().trustManager(), null);
    try {
      return new TlsContexts(
          credentials,
          build(
              accepting(server).clientAuth(credentials.clientAuth()).trustManager(clientCheck),
              credentials),
          build(accepting(server).trustManager(clientCheck), credentials),
          build(
              accepting(server).clientAuth(ClientAuth.REQUIRE).trustManager(peerCheck),
              credentials),
          build(
              SslContextBuilder.forClient()
                  .keyManager(client.key(), client.chain())
                  .trustManager(peerCheck)
                  .endpointIdentificationAlgorithm(null),
              credentials),
          build(
              SslContextBuilder.forClient()
                  .trustManager(credentials.authorities().trustManager())
                  .endpointIdentificationAlgorithm("HTTPS"),
              credentials));
    } catch (SSLException | IllegalArgumentException e) {
      throw new UnusableTlsException(server + " cannot be used: " + e.getMessage(), e);
    }
  }

  private static SslContextBuilder accepting(Identity server) {
    return SslContextBuilder.forServer(server.key(), server.chain());
  }

  private static SslContext build(SslContextBuilder builder, Credentials credentials)
      throws SSLException {
    return builder
        .sslProvider(credentials.provider())
        .protocols(credentials.protocols())
        .ciphers(CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
        .sessionTimeout(SESSION_SECONDS)
        .build();
  }

  SslContext accepting(TlsPort port) {
    return switch (port) {
      case CLIENTS -> clients;
      case ADMIN -> admin;
      case PEERS -> peers;
    };
  }
}
