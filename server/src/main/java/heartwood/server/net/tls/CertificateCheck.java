package heartwood.server.net.tls;

import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the other side's certificate with the JDK's verifier, and says in plain words why it
 * refuses one. For a peer it checks {@link PeerNames} instead of the host name. Thread-safe.
 */
final class CertificateCheck extends X509ExtendedTrustManager {
  private final X509TrustManager verifier;
  private final @Nullable PeerNames peerNames;

  /** Its message is meant for operators. */
  static final class RefusedException extends CertificateException {
    private static final long serialVersionUID = 1;

    RefusedException(X509Certificate certificate, String reason) {
      super("the certificate " + certificate.getSubjectX500Principal().getName() + " " + reason);
    }
  }

  private interface Verification {
    void run() throws CertificateException;
  }

  /**
   * @param peerNames null for clients
   */
  CertificateCheck(X509TrustManager verifier, @Nullable PeerNames peerNames) {
    this.verifier = verifier;
    this.peerNames = peerNames;
  }

  private void check(X509Certificate[] chain, Verification verification) throws RefusedException {
    X509Certificate own = chain[0];
    requireValidNow(own); // The JDK skips this for a certificate that is itself in the bundle.
    try {
      verification.run();
    } catch (CertificateException e) {
      throw new RefusedException(own, explain(e, chain[chain.length - 1]));
    }
    if (peerNames != null && !peerNames.accept(own)) {
      throw new RefusedException(
          own,
          "is not a peer's: its DNS names %s do not match tls-peer-name %s"
              .formatted(PeerNames.dnsNames(own), String.join(" ", peerNames.patterns())));
    }
  }

  static void requireValidNow(X509Certificate certificate) throws RefusedException {
    Instant now = Instant.now();
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      throw new RefusedException(certificate, "expired at " + until);
    }
    if (now.isBefore(from)) {
      throw new RefusedException(certificate, "is not valid before " + from);
    }
  }

  private static String explain(CertificateException failure, X509Certificate last) {
    Throwable cause = failure.getCause();
    if (cause instanceof CertPathBuilderException) {
      return "is not signed by a trusted CA: its issuer is "
          + last.getIssuerX500Principal().getName();
    }
    return "is not valid here: "
        + (cause instanceof CertPathValidatorException ? cause : failure).getMessage();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, () -> verifier.checkClientTrusted(chain, authType));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, () -> verifier.checkServerTrusted(chain, authType));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  /** Peers get no list. Then they send even a foreign certificate, and the log can name it. */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return peerNames == null ? verifier.getAcceptedIssuers() : new X509Certificate[0];
  }
}
