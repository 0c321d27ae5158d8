package heartwood.tools.certs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.net.tls.Authorities;
import heartwood.server.net.tls.Identity;
import heartwood.testsupport.Printed;
import heartwood.tools.Main;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Also tests how a node reads such files, because only this module can write them. */
class CertsCommandTest {
  private final Path directory;
  private final Printed printed = new Printed();

  CertsCommandTest(@TempDir Path parent) {
    directory = parent.resolve("tls");
  }

  @Test
  void nodeCertificateNamesItsHostsLoopbackAndThePeerName() throws Exception {
    assertThat(certs("db1.example.org", "*.db.example.org", "10.0.0.3")).isEqualTo(ExitCode.OK);

    assertThat(identity("node").certificate().getSubjectAlternativeNames())
        .map(name -> String.valueOf(name.get(1)))
        .contains("db1.example.org", "*.db.example.org", "10.0.0.3", "127.0.0.1", "heartwood-peer");
    assertThat(printed.toString()).contains("tls-cert-file " + file("node.crt"));
    assertThat(Files.getPosixFilePermissions(directory.resolve("ca.key")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void clientCertificateCannotServe() throws Exception {
    certs("db1");
    X509TrustManager trust = Authorities.read(file("ca.crt"), "").trustManager();
    X509Certificate[] client = {identity("client").certificate()};

    trust.checkClientTrusted(client, "UNKNOWN");
    assertThatThrownBy(() -> trust.checkServerTrusted(client, "UNKNOWN"))
        .isInstanceOf(CertificateException.class);
  }

  @Test
  void laterRunsKeepTheCaAndReplaceOnlyWhatTheyAreAskedFor() throws Exception {
    certs("db1");
    Identity authority = identity("ca");
    Identity client = identity("client");
    Identity node = identity("node");

    certs("--client", "shop");
    assertThat(identity("node")).isEqualTo(node);
    certs("db1");

    assertThat(identity("ca")).isEqualTo(authority);
    assertThat(identity("client")).isEqualTo(client);
    assertThat(identity("node")).isNotEqualTo(node);
    identity("shop").certificate().verify(authority.certificate().getPublicKey());
  }

  @Test
  void renewalDropsANameOnlyOnRequest() {
    certs("db1", "db.example.org", "2001:db8::1");

    certs("db1");
    assertThat(Subject.read(directory.resolve("node.crt")).hosts())
        .containsExactly("db1", "db.example.org", "2001:db8::1");

    certs("db1", "--drop-name", "DB.example.org", "--drop-name", "2001:db8:0::1");
    assertThat(Subject.read(directory.resolve("node.crt")).hosts()).containsExactly("db1");
    assertThat(certs("db1", "--drop-name", "typo")).isEqualTo(ExitCode.USAGE);
    assertThat(certs("--name", "other", "--client", "node")).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void caWithoutItsKeyIsNotReplaced() throws IOException {
    certs("db1");
    String before = Files.readString(directory.resolve("ca.crt"));
    Files.delete(directory.resolve("ca.key"));

    assertThat(certs("db1")).isEqualTo(ExitCode.FAILED);
    assertThat(directory.resolve("ca.crt")).hasContent(before);
  }

  @Test
  void wrongArgumentsWriteNothing() {
    assertThat(certs()).isEqualTo(ExitCode.USAGE);
    assertThat(certs("db1:6379")).isEqualTo(ExitCode.USAGE);
    assertThat(certs("10.0.0.300")).isEqualTo(ExitCode.USAGE);
    assertThat(certs("db1", "--days", "0")).isEqualTo(ExitCode.USAGE);
    assertThat(certs("db1", "--name", "ca")).isEqualTo(ExitCode.USAGE);
    assertThat(certs("--client", "../shop")).isEqualTo(ExitCode.USAGE);
    assertThat(directory).doesNotExist();
  }

  @Test
  void keysAreReadInOpenSslsTraditionalFormatAndEncrypted() throws Exception {
    certs("db1");
    Identity node = identity("node");
    String traditional = writePem("traditional.key", node.key());
    String encrypted =
        writePem(
            "encrypted.key",
            new JcaPKCS8Generator(
                    node.key(),
                    new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
                        .setProvider(new BouncyCastleProvider())
                        .setPRF(PKCS8Generator.PRF_HMACSHA256)
                        .setPassword("sesame".toCharArray())
                        .build())
                .generate());

    assertThat(Path.of(traditional)).content().contains("BEGIN EC PRIVATE KEY");
    assertThat(Identity.read(file("node.crt"), traditional, "").chain()).isEqualTo(node.chain());
    assertThat(Identity.read(file("node.crt"), encrypted, "sesame")).isEqualTo(node);
    assertThatThrownBy(() -> Identity.read(file("node.crt"), encrypted, "wrong"))
        .hasMessageContaining("the password is wrong");
  }

  @Test
  void truncatedBundleIsNotTakenForAShorterOne() throws IOException {
    certs("db1");
    String whole = Files.readString(directory.resolve("ca.crt"));
    Files.writeString(directory.resolve("bundle.crt"), whole + whole.substring(0, 100));

    assertThatThrownBy(() -> Authorities.read(file("bundle.crt"), ""))
        .hasMessageEndingWith("bundle.crt is truncated");
  }

  private String writePem(String name, Object content) throws IOException {
    try (JcaPEMWriter pem = new JcaPEMWriter(Files.newBufferedWriter(directory.resolve(name)))) {
      pem.writeObject(content);
    }
    return file(name);
  }

  private Identity identity(String name) throws Exception {
    return Identity.read(file(name + ".crt"), file(name + ".key"), "");
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private int certs(String... arguments) {
    String[] words =
        Stream.concat(Stream.of("certs", "--out", directory.toString()), Stream.of(arguments))
            .toArray(String[]::new);
    return Stdio.redirect(printed, () -> Main.execute(words));
  }
}
