package heartwood.server.net.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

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
    List<X509Certificate> chain = PemFile.read(certificateFile).requireCertificates();
    PublicKey publicKey = chain.get(0).getPublicKey();
    if (!List.of("RSA", "EC").contains(publicKey.getAlgorithm())) {
      throw new UnusableTlsException(
          "%s has a key of type %s (expected: RSA or EC)"
              .formatted(certificateFile, publicKey.getAlgorithm()));
    }
    PrivateKey key = PemFile.read(keyFile).privateKey(publicKey, password);
    if (!arePair(key, publicKey)) {
      throw new UnusableTlsException(keyFile + " is not the key of " + certificateFile);
    }
    return new Identity(chain, key);
  }

  private static boolean arePair(PrivateKey key, PublicKey publicKey) {
    try {
      Signature signature =
          Signature.getInstance(
              key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
      signature.initSign(key);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false; // For example, the keys have different lengths.
    }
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
