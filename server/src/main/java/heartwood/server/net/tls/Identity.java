package heartwood.server.net.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * A certificate with its private key. Immutable.
 *
 * @param chain the certificate, followed by those of intermediate CAs
 */
public record Identity(List<X509Certificate> chain, PrivateKey key) {
  /** A key store needs a password, even if it never leaves the memory. */
  private static final String STORE_PASSWORD = "in memory";

  /**
   * Reads two PEM files, which may be the same one.
   *
   * @param password empty if the key is not encrypted
   */
  public static Identity read(String certificateFile, String keyFile, String password)
      throws UnusableTlsException {
    List<X509Certificate> chain = inOrder(PemFile.read(certificateFile).requireCertificates());
    PublicKey publicKey = chain.get(0).getPublicKey();
    if (!List.of("RSA", "RSASSA-PSS", "EC", "EdDSA").contains(publicKey.getAlgorithm())) {
      throw new UnusableTlsException(
          "%s has a key of type %s (expected: RSA, EC or EdDSA)"
              .formatted(certificateFile, publicKey.getAlgorithm()));
    }
    PrivateKey key = PemFile.read(keyFile).privateKey(publicKey, password);
    if (!arePair(key, publicKey)) {
      throw new UnusableTlsException(
          "%s is not the key of %s. The key's certificate must be the first in that file"
              .formatted(keyFile, certificateFile));
    }
    return new Identity(chain, key);
  }

  /**
   * The first certificate, its issuer, and so on. Redis takes them in any order, also with repeated
   * and unrelated ones, but a key store does not.
   */
  private static List<X509Certificate> inOrder(List<X509Certificate> given) {
    List<X509Certificate> unused = new ArrayList<>(new LinkedHashSet<>(given));
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(given.get(0));
    while (next.isPresent()) {
      X509Certificate last = next.get();
      chain.add(last);
      unused.remove(last);
      // A bundle may still hold the issuer's former certificate. A root has the longest life, so it
      // comes before a cross-signed copy of itself, which stays in the chain.
      next =
          unused.stream()
              .filter(issuer -> Authorities.isSignedBy(last, issuer))
              .max(Comparator.comparing(X509Certificate::getNotAfter));
    }
    return List.copyOf(chain);
  }

  private static boolean arePair(PrivateKey key, PublicKey publicKey) {
    if (key instanceof RSAKey own && publicKey instanceof RSAKey certified) {
      return own.getModulus().equals(certified.getModulus());
    }
    try {
      Signature signature =
          Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA");
      signature.initSign(key);
      signature.update((byte) 0);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update((byte) 0);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false; // For example, the keys have different lengths.
    }
  }

  /** The key's type if BoringSSL cannot verify its signatures; else null. */
  @Nullable String rareKeyType() {
    if (key instanceof ECKey ec) {
      int bits = ec.getParams().getCurve().getField().getFieldSize();
      return bits == 256 || bits == 384 ? null : "P-" + bits;
    }
    if (key instanceof EdECKey ed) {
      return ed.getParams().getName();
    }
    return key.getAlgorithm().equals("RSA") ? null : "RSA-PSS";
  }

  public X509Certificate certificate() {
    return chain.get(0);
  }

  /** This identity in the form that the JDK's {@code SSLContext} takes. */
  public KeyManager[] keyManagers() throws UnusableTlsException {
    try {
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      char[] password = STORE_PASSWORD.toCharArray();
      store.setKeyEntry("own", key, password, chain.toArray(X509Certificate[]::new));
      KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
      factory.init(store, password);
      return factory.getKeyManagers();
    } catch (IOException | GeneralSecurityException e) {
      throw new UnusableTlsException(this + " cannot be used: " + e.getMessage(), e);
    }
  }

  /** Leaves out the key. */
  @Override
  public String toString() {
    return "the certificate " + certificate().getSubjectX500Principal().getName();
  }
}
