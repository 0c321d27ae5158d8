package heartwood.tools.certs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import heartwood.server.net.tls.Authorities;
import heartwood.tools.backup.ToolRun;
import heartwood.tools.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterCertificatesTest {
  private final Path cluster;

  ClusterCertificatesTest(@TempDir Path parent) {
    cluster = parent.resolve("cluster");
    ToolRun.succeeding("init", "--out", cluster, "--shared-name", "db", "a", "b");
  }

  @Test
  void renewalKeepsAllNamesAndLaterNodesGetTheSharedOnes() {
    ToolRun.succeeding("certs", "--ca", cluster, "--out", cluster.resolve("a"), "only-a");
    ToolRun.succeeding("certs", "--out", cluster, "--client", "shop");
    List<X509Certificate> client = read("shop.crt");

    certs("--renew", "--add-name", "10.0.0.9").requireExit(ExitCode.OK);
    ToolRun.succeeding("init", "--cluster-dir", cluster, "--add", "c");

    assertThat(hostsOf("a")).containsExactly("only-a", "a", "db", "10.0.0.9");
    assertThat(hostsOf("c")).containsExactly("c", "db", "10.0.0.9");
    assertThat(read("shop.crt")).isNotEqualTo(client);
    assertThat(Subject.read(cluster.resolve("shop.crt"))).isEqualTo(Subject.client("shop"));
    assertThat(certs("--renew", "--drop-name", "b").requireExit(ExitCode.USAGE))
        .contains("needs the name b");
  }

  @Test
  void renewalByRootLeavesAKeyToItsOwner() throws IOException {
    Path key = cluster.resolve("a/node.key");
    try {
      Files.setAttribute(key, "unix:uid", 4321);
    } catch (IOException e) {
      abort("only root may change a file's owner");
    }

    certs("--renew").requireExit(ExitCode.OK);

    assertThat(Files.getAttribute(key, "unix:uid")).isEqualTo(4321);
  }

  @Test
  void caChangesInThreeStepsEvenWithoutTheOldKey() throws IOException {
    X509Certificate old = read("ca.crt").get(0);
    X509Certificate ofClients = CertificateAuthority.adopt(null, cluster).identity().certificate();
    PemFiles.write(cluster.resolve("b/ca.crt"), List.of(old, ofClients));
    Files.delete(cluster.resolve("ca.key"));

    certs("--new-ca").requireExit(ExitCode.OK);
    X509Certificate next = read("ca.crt").get(0);
    assertThat(read("a/ca.crt")).containsExactly(next, old);
    assertThat(certs("--drop-old-ca").requireExit(ExitCode.FAILED)).contains("Run --renew first");

    assertThat(certs("--renew").requireExit(ExitCode.OK)).contains("certs --drop-old-ca");
    certs("--drop-old-ca").requireExit(ExitCode.OK);

    assertThat(read("ca.crt")).containsExactly(next).isEqualTo(read("archiver/ca.crt"));
    assertThat(read("b/ca.crt")).containsExactly(next, ofClients);
    assertThat(new Authorities(Set.of(next)).haveSigned(read("a/node.crt"))).isTrue();
  }

  @Test
  void caThatTheNodesDoNotTrustRenewsNothing() throws IOException {
    List<X509Certificate> before = read("a/node.crt");
    CertificateAuthority.adopt(null, cluster).save();

    assertThat(certs("--renew").requireExit(ExitCode.FAILED)).contains("--new-ca");
    assertThat(read("a/node.crt")).isEqualTo(before);
  }

  @Test
  void waitNamesWhatANodeHasNotLoaded() {
    Path folder = cluster.resolve("a");
    String serial = read("a/node.crt").get(0).getSerialNumber().toString(16);
    Map<String, String> info =
        Map.of("tls_cert_serial", serial, "tls_trusted_cas", "1", "tls_outdated_links", "0");
    assertThat(LoadedFiles.difference(folder, info)).isEmpty();

    certs("--new-ca").requireExit(ExitCode.OK);
    assertThat(LoadedFiles.difference(folder, info))
        .contains("has not loaded " + folder.resolve("ca.crt"));
    certs("--renew").requireExit(ExitCode.OK);
    assertThat(LoadedFiles.difference(folder, info))
        .contains("has not loaded " + folder.resolve("node.crt"));
  }

  private List<String> hostsOf(String node) {
    return Subject.read(cluster.resolve(node).resolve("node.crt")).hosts();
  }

  private List<X509Certificate> read(String file) {
    return PemFiles.read(cluster.resolve(file));
  }

  private ToolRun certs(String... options) {
    return ToolRun.of(
        Stream.concat(Stream.of("certs", "--cluster-dir", cluster), Stream.of(options)).toArray());
  }
}
