package heartwood.tests.rig;

import static heartwood.testsupport.Await.BOUND;

import heartwood.server.net.tls.Authorities;
import heartwood.server.net.tls.Identity;
import heartwood.server.net.tls.UnusableTlsException;
import heartwood.tests.cluster.RawConnection;
import heartwood.tools.certs.CertificateAuthority;
import heartwood.tools.client.ClientTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A new CA in a directory, with the certificates node, client and expired. Immutable. */
public final class Certificates {

  private final Path directory;

  public Certificates(Path directory) {
    this.directory = directory;
    try {
      CertificateAuthority authority = CertificateAuthority.openOrCreate(directory);
      Instant until = Instant.now().plus(Duration.ofDays(2));
      authority.issueForNode("node", List.of(), until);
      authority.issueForClient("client", until);
      authority.issueForNode("expired", List.of(), Instant.now().minus(Duration.ofMinutes(30)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String authority() {
    return certificate(CertificateAuthority.NAME);
  }

  public String certificate(String name) {
    return CertificateAuthority.certificateFile(directory, name).toString();
  }

  public String key(String name) {
    return CertificateAuthority.keyFile(directory, name).toString();
  }

  /** The flags that name a node's files, followed by some more, which may override them. */
  public String[] flags(String... more) {
    List<String> flags = new ArrayList<>(List.of(identityFlags("node")));
    flags.addAll(List.of("--tls-ca-cert-file", authority()));
    flags.addAll(List.of(more));
    return flags.toArray(String[]::new);
  }

  public String[] identityFlags(String name) {
    return new String[] {"--tls-cert-file", certificate(name), "--tls-key-file", key(name)};
  }

  public Identity identity(String name) {
    try {
      return Identity.read(certificate(name), key(name), "");
    } catch (UnusableTlsException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A client that trusts the CAs of a file. */
  public static ClientTls client(String authorities, @Nullable Identity identity) {
    try {
      return new ClientTls(Authorities.read(authorities, ""), identity, "");
    } catch (UnusableTlsException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A client that trusts this CA, and has a certificate from it. */
  public ClientTls client() {
    return client(authority(), identity("client"));
  }

  /**
   * @param tls null for plaintext
   */
  public static RawConnection connect(int port, @Nullable ClientTls tls) throws IOException {
    return RawConnection.open(
        port, BOUND, plain -> tls == null ? plain : tls.secure(plain, "127.0.0.1"));
  }
}
