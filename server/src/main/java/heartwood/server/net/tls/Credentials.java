package heartwood.server.net.tls;

import heartwood.server.config.Directive;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.server.config.TlsMode;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that a handshake depends on: the contents of the files, and the settings. Two equal values
 * give the same handshakes. Immutable.
 *
 * @param server the identity on connections that this node accepts
 * @param client the identity on connections that it opens to peers
 * @param ownAuthorities the trusted CAs on which these two depend
 */
record Credentials(
    Identity server,
    Identity client,
    Authorities authorities,
    Set<X509Certificate> ownAuthorities,
    PeerNames peerNames,
    ClientAuth clientAuth,
    List<String> protocols,
    SslProvider provider) {
  private static final List<String> KNOWN_PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");
  private static final List<String> OLD_PROTOCOLS = List.of("tlsv1", "tlsv1.1");

  /** Reads the files. Blocks. */
  static Credentials read(ServerConfig config) throws UnusableTlsException {
    Identity server =
        identity(
            config, TlsDirectives.CERT_FILE, TlsDirectives.KEY_FILE, TlsDirectives.KEY_FILE_PASS);
    Identity client =
        config.get(TlsDirectives.CLIENT_CERT_FILE).isEmpty()
            ? server
            : identity(
                config,
                TlsDirectives.CLIENT_CERT_FILE,
                TlsDirectives.CLIENT_KEY_FILE,
                TlsDirectives.CLIENT_KEY_FILE_PASS);
    Authorities authorities =
        Authorities.read(
            config.get(TlsDirectives.CA_CERT_FILE), config.get(TlsDirectives.CA_CERT_DIR));
    Credentials credentials =
        new Credentials(
            server,
            client,
            authorities,
            Stream.of(server, client)
                .distinct()
                .flatMap(own -> authoritiesOf(own, authorities).stream())
                .collect(Collectors.toUnmodifiableSet()),
            new PeerNames(config.get(TlsDirectives.PEER_NAME)),
            clientAuth(config),
            protocols(config),
            provider(config));
    credentials.requireEnoughFor(config);
    return credentials;
  }

  /** As in clients, a path turns to the trusted CAs as early as it can. */
  private static List<X509Certificate> authoritiesOf(Identity own, Authorities trusted) {
    return own.chain().stream()
        .map(trusted::issuersOf)
        .filter(issuers -> !issuers.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private static Identity identity(
      ServerConfig config,
      Directive<String> certificate,
      Directive<String> key,
      Directive<String> password)
      throws UnusableTlsException {
    if (config.get(certificate).isEmpty() || config.get(key).isEmpty()) {
      throw new UnusableTlsException(certificate + " and " + key + " must both be set");
    }
    return Identity.read(config.get(certificate), config.get(key), config.get(password));
  }

  private static ClientAuth clientAuth(ServerConfig config) {
    return switch (config.get(TlsDirectives.AUTH_CLIENTS)) {
      case "no" -> ClientAuth.NONE;
      case "optional" -> ClientAuth.OPTIONAL;
      default -> ClientAuth.REQUIRE;
    };
  }

  /** BoringSSL's handshakes are several times cheaper, but it needs a native library. */
  private static SslProvider provider(ServerConfig config) {
    boolean isNative = config.get(TlsDirectives.PROVIDER).equals("auto") && OpenSsl.isAvailable();
    return isNative ? SslProvider.OPENSSL : SslProvider.JDK;
  }

  String providerName() {
    return provider == SslProvider.JDK ? "JDK" : OpenSsl.versionString();
  }

  /** Redis' files have all versions in one quoted word, and no word for the default. */
  private static List<String> protocols(ServerConfig config) throws UnusableTlsException {
    String given = String.join(" ", config.get(TlsDirectives.PROTOCOLS)).strip();
    if (given.isEmpty()) {
      return KNOWN_PROTOCOLS;
    }
    List<String> words =
        Stream.of(given.toLowerCase(Locale.ROOT).split("\\s+"))
            .filter(word -> !OLD_PROTOCOLS.contains(word))
            .distinct()
            .toList();
    List<String> chosen =
        KNOWN_PROTOCOLS.stream()
            .filter(known -> words.contains(known.toLowerCase(Locale.ROOT)))
            .toList();
    if (chosen.isEmpty() || chosen.size() < words.size()) {
      throw new UnusableTlsException(
          "tls-protocols: '" + given + "' (expected: TLSv1.2, TLSv1.3, or both)");
    }
    return chosen;
  }

  /**
   * Throws if the CAs or peer names that verification needs are missing. Without CAs of its own,
   * the node would trust every public one.
   */
  private void requireEnoughFor(ServerConfig config) throws UnusableTlsException {
    boolean hasPeers = TlsPort.PEERS.mode(config) != TlsMode.OFF;
    boolean hasClients =
        TlsPort.CLIENTS.mode(config) != TlsMode.OFF || TlsDirectives.extraPort(config) != 0;
    if (hasPeers && authorities.isEmpty()) {
      throw new UnusableTlsException("tls-peers needs tls-ca-cert-file or tls-ca-cert-dir");
    }
    if (hasPeers && peerNames.patterns().isEmpty()) {
      throw new UnusableTlsException("tls-peers needs tls-peer-name");
    }
    if (hasClients && clientAuth != ClientAuth.NONE && authorities.isEmpty()) {
      throw new UnusableTlsException(
          "set tls-ca-cert-file to verify the certificates of clients, or tls-auth-clients no");
    }
  }

  CertificateCheck peerCheck() throws UnusableTlsException {
    return new CertificateCheck(authorities.trustManager(), peerNames);
  }

  /** When the first of this node's own certificates, or of their CAs, expires. */
  long expiresMillis() {
    return firstExpiryMillis(
        Stream.concat(Stream.of(server.certificate(), client.certificate()), issuers()));
  }

  /** When the first of those CAs expires; 0 if the node's files have none of them. */
  long authorityExpiresMillis() {
    return firstExpiryMillis(issuers());
  }

  private Stream<X509Certificate> issuers() {
    return Stream.concat(
        Stream.of(server, client).flatMap(own -> own.chain().stream().skip(1)),
        ownAuthorities.stream());
  }

  private static long firstExpiryMillis(Stream<X509Certificate> certificates) {
    return certificates
        .mapToLong(certificate -> certificate.getNotAfter().toInstant().toEpochMilli())
        .min()
        .orElse(0);
  }
}
