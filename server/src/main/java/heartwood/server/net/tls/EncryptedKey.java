package heartwood.server.net.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * An encrypted private key in PKCS #8 (RFC 5958 §3). The JDK's own PBES2 (RFC 8018 §6.2) takes only
 * ASCII passwords, and neither AES-192 nor 3DES, which is the default of {@code openssl req}. So
 * this class joins the JDK's PBKDF2 and ciphers itself. Immutable.
 *
 * <pre>
 *   { { PBES2, { { PBKDF2, { salt, rounds, [key length], [{ hash }] } }, { cipher, IV } } }, key }
 * </pre>
 *
 * @param file names the key in errors
 */
record EncryptedKey(String file, Der info) {
  static final String CONVERT = ": convert it with openssl pkcs8 -topk8";

  private static final String PBES2 = "2a864886f70d01050d";
  private static final String PBKDF2 = "2a864886f70d01050c";
  private static final String HMAC_SHA_1 = "2a864886f70d0207";
  private static final Map<String, String> HASHES =
      Map.ofEntries(
          Map.entry(HMAC_SHA_1, "SHA1"),
          Map.entry("2a864886f70d0208", "SHA224"),
          Map.entry("2a864886f70d0209", "SHA256"),
          Map.entry("2a864886f70d020a", "SHA384"),
          Map.entry("2a864886f70d020b", "SHA512"));
  private static final Map<String, BlockCipher> CIPHERS =
      Map.of(
          "608648016503040102", new BlockCipher("AES", 128),
          "608648016503040116", new BlockCipher("AES", 192),
          "60864801650304012a", new BlockCipher("AES", 256),
          "2a864886f70d0307", new BlockCipher("DESede", 192));

  private record BlockCipher(String name, int keyBits) {}

  PKCS8EncodedKeySpec decrypt(String password) throws UnusableTlsException {
    if (password.isEmpty()) {
      throw new UnusableTlsException(file + " is encrypted, and no password is given");
    }
    Der scheme = info.part(0);
    return scheme.part(0).hex().equals(PBES2)
        ? decryptPbes2(scheme.part(1).part(0), scheme.part(1).part(1), password.toCharArray())
        : decryptOldScheme(password.toCharArray());
  }

  private PKCS8EncodedKeySpec decryptPbes2(Der derivation, Der encryption, char[] password)
      throws UnusableTlsException {
    BlockCipher kind = CIPHERS.get(encryption.part(0).hex());
    if (kind == null) {
      throw new UnusableTlsException(file + " uses a cipher other than AES-CBC or 3DES" + CONVERT);
    }
    Der parameters = derivation.part(1);
    String hash = derivation.part(0).hex().equals(PBKDF2) ? HASHES.get(hashOf(parameters)) : null;
    if (hash == null) {
      throw new UnusableTlsException(
          file + " uses a key derivation other than PBKDF2 with SHA-1 or SHA-2" + CONVERT);
    }
    int rounds = new BigInteger(parameters.part(1).content()).intValue();
    try {
      byte[] secret =
          SecretKeyFactory.getInstance("PBKDF2WithHmac" + hash)
              .generateSecret(
                  new PBEKeySpec(password, parameters.part(0).content(), rounds, kind.keyBits))
              .getEncoded();
      Cipher cipher = Cipher.getInstance(kind.name + "/CBC/PKCS5Padding");
      cipher.init(
          Cipher.DECRYPT_MODE,
          new SecretKeySpec(secret, kind.name),
          new IvParameterSpec(encryption.part(1).content()));
      // This also checks the result's form, because one wrong password in 256 passes the padding.
      return new EncryptedPrivateKeyInfo("AES", info.part(1).content()).getKeySpec(cipher);
    } catch (GeneralSecurityException e) {
      throw new UnusableTlsException(file + " cannot be decrypted: the password is wrong", e);
    }
  }

  private static String hashOf(Der parameters) {
    List<Der> parts = parameters.parts();
    return parts.stream()
        .filter(part -> part.tag() == Der.SEQUENCE)
        .map(part -> part.part(0).hex())
        .findFirst()
        .orElse(HMAC_SHA_1);
  }

  private PKCS8EncodedKeySpec decryptOldScheme(char[] password) throws UnusableTlsException {
    try {
      EncryptedPrivateKeyInfo old = new EncryptedPrivateKeyInfo(info.encode());
      Cipher cipher = Cipher.getInstance(old.getAlgName());
      cipher.init(
          Cipher.DECRYPT_MODE,
          SecretKeyFactory.getInstance(old.getAlgName()).generateSecret(new PBEKeySpec(password)),
          old.getAlgParameters());
      return old.getKeySpec(cipher);
    } catch (IOException | GeneralSecurityException e) {
      throw new UnusableTlsException(
          file + " uses an old scheme, and the password is wrong or not ASCII" + CONVERT, e);
    }
  }
}
