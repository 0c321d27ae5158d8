package heartwood.tests.tls;

import static heartwood.tests.tls.OpenSslFiles.PEER;
import static heartwood.tests.tls.OpenSslFiles.P_256;
import static heartwood.tests.tls.OpenSslFiles.P_521;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.net.tls.Identity;
import heartwood.server.net.tls.UnusableTlsException;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.rig.Certificates;
import heartwood.testsupport.LogLines;
import io.netty.handler.ssl.OpenSsl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Chains, keys and names that Redis takes work here too, or the error names the real reason. */
@Tag("slow")
@Tag("long")
class TlsInputsTest {
  private static final Map<String, String> RARE_KEYS =
      Map.of("p521", P_521, "ed25519", "ed25519", "pss", "rsa-pss -pkeyopt rsa_keygen_bits:2048");

  private final OpenSslFiles files;

  TlsInputsTest(@TempDir Path directory) {
    files = new OpenSslFiles(directory);
    files.issue("node", "ca", P_256, PEER);
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "jdk"})
  void chainMayBeUnorderedAndHaveRepeatedOrUnrelatedCertificates(String provider)
      throws IOException {
    files.issue("upper", "ca", P_256, "");
    files.issue("lower", "upper", P_256, "");
    files.issue("leaf", "lower", P_256, PEER);
    try (LocalCluster cluster =
        LocalCluster.of(
            1, files.flags("node", "--tls-provider", provider, "--tls-peers", "allow"))) {
      int port = cluster.address(1).proxyPort();
      TlsCalls plain = new TlsCalls(port, null);
      plain.call("CONFIG", "SET", "tls-clients", "allow", "tls-auth-clients", "no");

      for (String order :
          List.of("leaf upper ca lower", "leaf leaf lower lower upper", "leaf node lower upper")) {
        String chain = files.bundle("chain", order.split(" "));

        assertThat(
                plain.call(
                    "CONFIG", "SET", "tls-cert-file", chain, "tls-key-file", files.key("leaf")))
            .isEqualTo("OK");
        assertThat(plain.info("tls_cert_issuer")).isEqualTo("CN=lower");
        assertThat(
                new TlsCalls(port, Certificates.client(files.certificate("ca"), null)).call("PING"))
            .isEqualTo("PONG");
      }
    }
  }

  @Test
  void chainThatDoesNotBeginWithTheKeysCertificateIsNamed() throws IOException {
    String chain = files.bundle("chain", "ca", "node");

    assertThatThrownBy(() -> Identity.read(chain, files.key("node"), ""))
        .hasMessageContaining("The key's certificate must be the first in that file");
  }

  @Test
  void rareKeysWorkWithTheJdkAndBoringSslNamesThatWayOut() throws UnusableTlsException {
    Assumptions.assumeTrue(OpenSsl.isAvailable(), "BoringSSL does not run here");
    RARE_KEYS.forEach((name, key) -> files.issue(name, "ca", key, PEER));
    try (LogLines log = new LogLines("heartwood.server.net");
        LocalCluster cluster = LocalCluster.of(1, files.flags("node", "--tls-clients", "allow"))) {
      TlsCalls plain = new TlsCalls(cluster.address(1).proxyPort(), null);
      for (String name : RARE_KEYS.keySet()) {
        TlsCalls client = withCertificate(plain, name);
        assertThatThrownBy(() -> client.call("PING")).isInstanceOf(UncheckedIOException.class);
      }
      log.await("connection refused port=clients .*needs tls-provider jdk .P-521");
      for (String name : List.of("p521", "ed25519")) {
        assertThat(renew(plain, name)).isEqualTo("OK");
        assertThat(withCertificate(plain, "node").call("PING")).isEqualTo("PONG");
      }
      assertThat(renew(plain, "pss")).contains("PSS").contains("tls-provider jdk");

      plain.call("CONFIG", "SET", "tls-provider", "jdk");

      for (String name : RARE_KEYS.keySet()) {
        assertThat(renew(plain, name)).isEqualTo("OK");
        assertThat(withCertificate(plain, name).call("PING")).isEqualTo("PONG");
      }
    }
  }

  private String renew(TlsCalls node, String name) {
    return node.call(
        "CONFIG", "SET", "tls-cert-file", files.certificate(name), "tls-key-file", files.key(name));
  }

  private TlsCalls withCertificate(TlsCalls node, String name) throws UnusableTlsException {
    return new TlsCalls(node.port(), Certificates.client(files.certificate("ca"), identity(name)));
  }

  private Identity identity(String name) throws UnusableTlsException {
    return Identity.read(files.certificate(name), files.key(name), "");
  }
}
