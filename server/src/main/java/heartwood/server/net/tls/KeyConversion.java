package heartwood.server.net.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.security.PublicKey;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.EncryptionException;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/**
 * Turns a private key into unencrypted PKCS #8, the only format that the JDK reads. No other class
 * of a node may use Bouncy Castle, which an embedded node may lack. Immutable.
 */
final class KeyConversion {
  private final String file;
  private final String password;

  /**
   * @param file names the key in errors
   */
  KeyConversion(String file, String password) {
    this.file = file;
    this.password = password;
  }

  /**
   * @param publicKey the certificate's key, which names the algorithm and the curve
   * @throws IOException if the key is damaged
   */
  byte[] toPkcs8(String pem, PublicKey publicKey) throws IOException, UnusableTlsException {
    Object key = new PEMParser(new StringReader(pem)).readObject();
    if (key instanceof PKCS8EncryptedPrivateKeyInfo encrypted) {
      return decrypt(encrypted).getEncoded();
    }
    PEMKeyPair pair = key instanceof PEMEncryptedKeyPair old ? decrypt(old) : (PEMKeyPair) key;
    AlgorithmIdentifier algorithm =
        SubjectPublicKeyInfo.getInstance(publicKey.getEncoded()).getAlgorithm();
    return new PrivateKeyInfo(algorithm, pair.getPrivateKeyInfo().parsePrivateKey()).getEncoded();
  }

  private PrivateKeyInfo decrypt(PKCS8EncryptedPrivateKeyInfo key) throws UnusableTlsException {
    try {
      return key.decryptPrivateKeyInfo(
          new JcePKCSPBEInputDecryptorProviderBuilder()
              .setProvider(new BouncyCastleProvider())
              .build(requirePassword().toCharArray()));
    } catch (PKCSException e) {
      throw undecryptable(e);
    }
  }

  private PEMKeyPair decrypt(PEMEncryptedKeyPair key) throws UnusableTlsException {
    try {
      // OpenSSL derives the key from the password's bytes, and this provider takes one per char.
      String bytes = new String(requirePassword().getBytes(UTF_8), ISO_8859_1);
      return key.decryptKeyPair(new BcPEMDecryptorProvider(bytes.toCharArray()));
    } catch (IOException e) {
      throw undecryptable(e);
    }
  }

  private String requirePassword() throws UnusableTlsException {
    if (password.isEmpty()) {
      throw new UnusableTlsException(file + " is encrypted, and no password is given");
    }
    return password;
  }

  private UnusableTlsException undecryptable(Exception e) {
    boolean isUnknown =
        e.getCause() instanceof OperatorCreationException
            || (e instanceof EncryptionException && e.getCause() == null);
    String reason =
        isUnknown
            ? " uses an unknown encryption: convert it with openssl pkcs8 -topk8"
            : " cannot be decrypted: the password is wrong";
    return new UnusableTlsException(file + reason, e);
  }
}
