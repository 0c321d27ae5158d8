package heartwood.tools.certs;

import heartwood.server.config.ConfigFile;
import heartwood.server.net.tls.Identity;
import heartwood.server.net.tls.PemFile;
import heartwood.server.net.tls.UnusableTlsException;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;

/** Reads and writes {@code NAME.crt} and {@code NAME.key}. Stateless. */
final class PemFiles {
  private PemFiles() {}

  static List<X509Certificate> read(Path file) {
    try {
      return PemFile.read(file.toString()).requireCertificates();
    } catch (UnusableTlsException e) {
      throw Failure.failed(String.valueOf(e.getMessage()));
    }
  }

  static Path keyOf(Path certificateFile) {
    return Path.of(certificateFile.toString().replaceFirst("\\.crt$", ".key"));
  }

  /** A node that reads between the two writes finds no pair, and keeps its old one until later. */
  static void write(Path certificateFile, Identity identity) throws IOException {
    ConfigFile.replace(
        keyOf(certificateFile), List.of(pem("PRIVATE KEY", identity.key().getEncoded())));
    write(certificateFile, identity.chain());
  }

  static void write(Path file, List<X509Certificate> certificates) throws IOException {
    List<String> blocks = new ArrayList<>();
    for (X509Certificate certificate : certificates) {
      blocks.add(pem("CERTIFICATE", parsed(certificate).getEncoded()));
    }
    ConfigFile.replace(file, blocks);
    PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    if (view != null) {
      view.setPermissions(PosixFilePermissions.fromString("rw-r--r--"));
    }
  }

  /** Bouncy Castle's view, which gives access to all extensions. */
  static X509CertificateHolder parsed(X509Certificate certificate) {
    try {
      return new JcaX509CertificateHolder(certificate);
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String pem(String label, byte[] der) {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----";
  }
}
