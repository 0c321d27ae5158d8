package heartwood.server.net.tls;

import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsMode;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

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

  /** Fails if no client could complete a handshake with the node. */
  static TlsContexts of(Credentials credentials) throws UnusableTlsException {
    Identity server = credentials.server();
    String failure;
    try {
      TlsContexts contexts = buildAll(credentials);
      failure = contexts.failureOfClient(credentials.provider());
      // BoringSSL serves some keys that it does not accept as a client.
      if (failure == null || contexts.failureOfClient(SslProvider.JDK) == null) {
        return contexts;
      }
    } catch (SSLException | IllegalArgumentException e) {
      failure = e.getMessage();
    }
    String type = server.rareKeyType();
    if (type != null && credentials.provider() != SslProvider.JDK) {
      failure =
          "BoringSSL cannot serve a key of type %s. For clients, tls-provider jdk can"
              .formatted(type);
    }
    throw new UnusableTlsException(server + " cannot be used: " + failure);
  }

  private static TlsContexts buildAll(Credentials credentials)
      throws UnusableTlsException, SSLException {
    Identity server = credentials.server();
    Identity client = credentials.client();
    CertificateCheck peerCheck = credentials.peerCheck();
    TrustManager clientCheck = new CertificateCheck(credentials.authorities().trustManager(), null);
    return new TlsContexts(
        credentials,
        build(
            accepting(server).clientAuth(credentials.clientAuth()).trustManager(clientCheck),
            credentials),
        build(accepting(server).trustManager(clientCheck), credentials),
        build(
            accepting(server).clientAuth(ClientAuth.REQUIRE).trustManager(peerCheck), credentials),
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

  /** The clients' CAs are not known here, so this client verifies nothing but the signature. */
  private @Nullable String failureOfClient(SslProvider provider) throws SSLException {
    SslContext client =
        SslContextBuilder.forClient()
            .sslProvider(provider)
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .endpointIdentificationAlgorithm(null)
            .build();
    return TrialHandshake.failure(client, admin);
  }

  /**
   * Why others will refuse this node; null if there is no known reason. It assumes that peers have
   * the same CAs and names.
   */
  @Nullable String flaw(ServerConfig config) {
    try {
      CertificateCheck.requireValidNow(credentials.server().certificate());
      for (X509Certificate authority : credentials.ownAuthorities()) {
        CertificateCheck.requireValidNow(
            authority); // Java ignores this, but OpenSSL and Go do not.
      }
    } catch (CertificateException e) {
      return "others would refuse this node: " + e.getMessage();
    }
    if (TlsPort.PEERS.mode(config) == TlsMode.OFF) {
      return null;
    }
    // This holds for the JDK's provider too, because other nodes may use BoringSSL.
    for (Identity identity : List.of(credentials.server(), credentials.client())) {
      String type = identity.rareKeyType();
      if (type != null) {
        return "peers that use BoringSSL would refuse a key of type %s (expected: RSA, P-256 or P-384)"
            .formatted(type);
      }
    }
    String failure = TrialHandshake.failure(toPeers, peers);
    return failure == null ? null : "others would refuse this node: " + failure;
  }

  SslContext accepting(TlsPort port) {
    return switch (port) {
      case CLIENTS -> clients;
      case ADMIN -> admin;
      case PEERS -> peers;
    };
  }
}
