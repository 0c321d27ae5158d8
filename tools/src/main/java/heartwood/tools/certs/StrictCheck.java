package heartwood.tools.certs;

import heartwood.server.net.tls.Authorities;
import heartwood.tools.console.Failure;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;

/**
 * Verifies certificates as OpenSSL and Go do. Java is more lenient: it checks nothing about a
 * trusted CA itself. Stateless.
 */
final class StrictCheck {
  private static final int MIN_RSA_BITS = 2048;

  private StrictCheck() {}

  /**
   * Fails if clients would refuse a certificate.
   *
   * @param issuers its CA, that CA's issuer, and so on
   */
  static void verify(
      X509Certificate certificate, Subject subject, List<X509Certificate> issuers, Instant time) {
    for (X509Certificate issuer : issuers) {
      ExtendedKeyUsage usage =
          ExtendedKeyUsage.fromExtensions(PemFiles.parsed(issuer).getExtensions());
      if (usage != null && !subject.purposes().stream().allMatch(usage::hasKeyPurposeId)) {
        String needed = subject.isNode() ? "both serverAuth and clientAuth" : "clientAuth";
        throw refusal(subject, nameOf(issuer) + " does not allow " + needed);
      }
    }
    List<X509Certificate> path = new ArrayList<>(List.of(certificate));
    path.addAll(issuers);
    try {
      validate(path, time);
    } catch (GeneralSecurityException e) {
      String reason = String.valueOf(e.getMessage());
      if (reason.contains("name constraints")) {
        reason += ". A node's certificate also names " + String.join(", ", Subject.STANDARD_NAMES);
      }
      throw refusal(subject, reason);
    }
  }

  /**
   * RFC 5280 §6 ignores the dates and constraints of a trust anchor. So a temporary anchor signs a
   * copy of the last CA, which is then checked like any other.
   */
  private static void validate(List<X509Certificate> path, Instant time)
      throws GeneralSecurityException {
    KeyPair anchor = CertificateAuthority.newKeys();
    X509Certificate last = path.remove(path.size() - 1);
    path.add(
        CertificateAuthority.sign(
            new X509v3CertificateBuilder(PemFiles.parsed(last)), anchor.getPrivate()));
    PKIXParameters rules =
        new PKIXParameters(
            Set.of(new TrustAnchor(last.getIssuerX500Principal(), anchor.getPublic(), null)));
    rules.setDate(Date.from(time));
    rules.setRevocationEnabled(false);
    CertPathValidator.getInstance("PKIX")
        .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), rules);
  }

  private static Failure refusal(Subject subject, String reason) {
    return Failure.failed(
        "clients would refuse a certificate for %s from this CA, so nothing was written: %s"
            .formatted(subject, reason));
  }

  /** Why some clients refuse all that these CAs issue, as Python 3.13 does by X509_STRICT. */
  static List<String> flawsOf(List<X509Certificate> issuers) {
    List<String> flaws = new ArrayList<>();
    for (X509Certificate issuer : issuers) {
      X509CertificateHolder parsed = PemFiles.parsed(issuer);
      String name = nameOf(issuer);
      if (!parsed.getCriticalExtensionOIDs().contains(Extension.basicConstraints)) {
        flaws.add(name + " has no critical basicConstraints");
      }
      if (issuer.getKeyUsage() == null) {
        flaws.add(name + " has no keyUsage");
      }
      if (parsed.getExtension(Extension.subjectKeyIdentifier) == null) {
        flaws.add(name + " has no subjectKeyIdentifier");
      }
      if (issuer.getPublicKey() instanceof RSAKey key
          && key.getModulus().bitLength() < MIN_RSA_BITS) {
        flaws.add(name + " has an RSA key of less than " + MIN_RSA_BITS + " bits");
      }
      if (!Authorities.isRoot(issuer)) {
        if (parsed.getExtension(Extension.authorityKeyIdentifier) == null) {
          flaws.add(name + " has no authorityKeyIdentifier");
        }
        if (issuer.getSigAlgName().startsWith("SHA1")) {
          flaws.add(name + " is signed with SHA-1");
        }
      }
    }
    X509Certificate last = issuers.get(issuers.size() - 1);
    if (!Authorities.isRoot(last)) {
      flaws.add(
          "ca.crt lacks the issuer " + last.getIssuerX500Principal().getName() + ": append it");
    }
    return flaws;
  }

  static String nameOf(X509Certificate authority) {
    return "the CA " + authority.getSubjectX500Principal().getName();
  }
}
