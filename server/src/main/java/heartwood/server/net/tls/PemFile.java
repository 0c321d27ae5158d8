package heartwood.server.net.tls;

import heartwood.server.config.TextFile;
import heartwood.storage.FileFault;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The certificates and keys in a PEM file (RFC 7468). Immutable. */
public final class PemFile {
  private static final int MAX_BYTES = 4 << 20;

  /**
   * Bouncy Castle's reader skips a block that does not begin a line, as in an indented file, or in
   * files that were joined without a line end. A bundle would then lack a certificate.
   */
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

  /** The lines with which OpenSSL's old format names a key's encryption. */
  private static final Pattern HEADERS =
      Pattern.compile("(?s)(Proc-Type: *4,ENCRYPTED).*?(DEK-Info: *[\\w-]+,\\p{XDigit}+)");

  private final String file;
  private final List<Block> blocks;

  private record Block(String label, String base64) {
    byte[] bytes() {
      return Base64.getMimeDecoder().decode(HEADERS.matcher(base64).replaceFirst(""));
    }

    /** The block without what a mail or a web page adds to a copy, which Bouncy Castle refuses. */
    String text() {
      Matcher headers = HEADERS.matcher(base64);
      return "-----BEGIN %1$s-----\n%2$s%3$s\n-----END %1$s-----\n"
          .formatted(
              label,
              headers.find() ? headers.group(1) + "\n" + headers.group(2) + "\n\n" : "",
              Base64.getEncoder().encodeToString(bytes()));
    }
  }

  private PemFile(String file, List<Block> blocks) {
    this.file = file;
    this.blocks = blocks;
  }

  public static PemFile read(String file) throws UnusableTlsException {
    String text;
    try (InputStream in = open(Path.of(file))) {
      text = TextFile.raw(in.readNBytes(MAX_BYTES));
    } catch (IOException | InvalidPathException e) {
      throw new UnusableTlsException(file + " cannot be read: " + FileFault.describe(e), e);
    }
    List<Block> blocks = new ArrayList<>();
    Matcher block = BLOCK.matcher(text);
    int end = 0;
    while (block.find()) {
      blocks.add(new Block(block.group(1), block.group(2)));
      end = block.end();
    }
    // A bundle that is still being written must not pass for one with fewer certificates.
    if (text.indexOf("-----BEGIN", end) >= 0) {
      throw new UnusableTlsException(file + " is truncated");
    }
    return new PemFile(file, blocks);
  }

  private static InputStream open(Path file) throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new IOException("not a regular file"); // Opening a pipe could block for ever.
    }
    return Files.newInputStream(file);
  }

  List<X509Certificate> certificates() throws UnusableTlsException {
    List<X509Certificate> certificates = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (Block block : blocks) {
        if (block.label().equals("CERTIFICATE")) {
          certificates.add(
              (X509Certificate)
                  factory.generateCertificate(new ByteArrayInputStream(block.bytes())));
        }
      }
    } catch (CertificateException | IllegalArgumentException e) {
      throw new UnusableTlsException(file + " has a damaged certificate", e);
    }
    return List.copyOf(certificates);
  }

  public List<X509Certificate> requireCertificates() throws UnusableTlsException {
    List<X509Certificate> certificates = certificates();
    if (certificates.isEmpty()) {
      throw new UnusableTlsException(file + " has no certificate in PEM format");
    }
    return certificates;
  }

  /**
   * The first private key, in PKCS #8, PKCS #1 or SEC 1 format.
   *
   * @param publicKey the certificate's key, which names the algorithm and the curve
   */
  PrivateKey privateKey(PublicKey publicKey, String password) throws UnusableTlsException {
    Block block =
        blocks.stream()
            .filter(each -> each.label().endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(
                () -> new UnusableTlsException(file + " has no private key in PEM format"));
    try {
      PKCS8EncodedKeySpec key =
          new PKCS8EncodedKeySpec(
              block.label().equals("PRIVATE KEY")
                  ? block.bytes()
                  : converted(block, publicKey, password));
      return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(key);
    } catch (GeneralSecurityException | IOException | RuntimeException e) {
      // For a damaged key, Bouncy Castle throws unchecked exceptions of several kinds.
      throw new UnusableTlsException(
          file + " has no valid " + publicKey.getAlgorithm() + " key, as the certificate needs", e);
    }
  }

  private byte[] converted(Block block, PublicKey publicKey, String password)
      throws IOException, UnusableTlsException {
    try {
      return new KeyConversion(file, password).toPkcs8(block.text(), publicKey);
    } catch (NoClassDefFoundError e) {
      throw new UnusableTlsException(
          file
              + " is encrypted or not in PKCS #8 format, so it needs Bouncy Castle: add the dependency"
              + " org.bouncycastle:bcpkix-jdk18on, or convert it with openssl pkcs8 -topk8 -nocrypt",
          e);
    }
  }
}
