package heartwood.tools.certs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.net.tls.Identity;
import heartwood.server.net.tls.NodeTls;
import heartwood.tools.backup.ToolRun;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** CAs that other programs have made. */
class ForeignCaTest {
  private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
  private final Path directory;

  ForeignCaTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void certificateCopiesTheKeyIdentifierCarriesTheIntermediateAndEndsWithTheRoot()
      throws Exception {
    Identity intermediate = authority(authority(null, 3), 900);
    PemFiles.write(file("ca.crt"), intermediate);

    assertThat(ToolRun.succeeding("certs", "--out", directory, "db1"))
        .contains("Warning: the CA expires on")
        .doesNotContain("strict");

    List<X509Certificate> chain = PemFiles.read(file("node.crt"));
    assertThat(chain).hasSize(2).endsWith(intermediate.certificate());
    assertThat(chain.get(0).getNotAfter()).isEqualTo(inDays(3));
    assertThat(AuthorityKeyIdentifier.fromExtensions(PemFiles.parsed(chain.get(0)).getExtensions()))
        .isEqualTo(new AuthorityKeyIdentifier(new byte[] {2}));
  }

  @Test
  void certificateThatClientsWouldRefuseReplacesNothing() throws Exception {
    ToolRun.succeeding("certs", "--out", directory, "db1");
    GeneralSubtree[] domain = {
      new GeneralSubtree(new GeneralName(GeneralName.dNSName, "example.org"))
    };

    assertRefused("the CA expired", authority(authority(null, -1), 9));
    assertRefused(
        "name constraints",
        authority(
            null,
            9,
            Extension.create(Extension.nameConstraints, true, new NameConstraints(domain, null))));
    assertRefused(
        "keyCertSign",
        authority(
            null, 9, Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.cRLSign))));
    assertRefused(
        "does not allow both",
        authority(
            null,
            9,
            Extension.create(
                Extension.extendedKeyUsage,
                false,
                new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth))));
    assertRefused(
        "pathLenConstraint",
        authority(
            authority(
                null,
                9,
                Extension.create(Extension.basicConstraints, true, new BasicConstraints(0))),
            9));
  }

  @Test
  void caThatOnlyStrictClientsRefuseStillRenewsButBeginsNoCluster() throws Exception {
    PemFiles.write(
        file("ca.crt"),
        authority(
            null,
            900,
            Extension.create(Extension.basicConstraints, false, new BasicConstraints(true))));

    assertThat(ToolRun.succeeding("certs", "--out", directory, "db1"))
        .contains("Warning: strict clients refuse");
    assertThat(ToolRun.failing("init", "--out", file("cluster"), "--ca", directory, "db1"))
        .contains("no critical basicConstraints");
  }

  @Test
  void nodeWatchesTheLatestCopyOfItsRootAndRefusesAnExpiredOne() throws Exception {
    Identity root = authority(null, 900);
    PemFiles.write(file("ca.crt"), authority(root, 800));
    ToolRun.succeeding("init", "--out", file("cluster"), "--ca", directory, "db1");
    Path bundle = file("cluster/db1/ca.crt");
    X509Certificate expired = copy(root, -1);
    PemFiles.write(bundle, List.of(expired, copy(root, 3), authority(null, 1).certificate()));
    ServerConfig config = ConfigReader.read(file("cluster/db1/heartwood.conf"));

    try (NodeTls node = new NodeTls("n1", config)) {
      assertThat(Objects.requireNonNull(node.status().certificate()).expiresMillis())
          .isEqualTo(inDays(3).toInstant().toEpochMilli());
      assertThat(node.status().isLimitedByCa()).isTrue();

      PemFiles.write(bundle, List.of(expired));
      assertThatThrownBy(() -> node.change(config, "tls-ca-cert-file"))
          .hasMessageContaining("CN=root expired");
    }
  }

  private void assertRefused(String reason, Identity authority) throws IOException {
    String key = Files.readString(file("node.key"));
    PemFiles.write(file("ca.crt"), authority);

    assertThat(ToolRun.failing("certs", "--out", directory, "--client", "shop", "db1"))
        .contains(reason);
    assertThat(file("node.key")).hasContent(key);
    assertThat(file("shop.crt")).doesNotExist();
  }

  /** A root has the key identifier 1, and an intermediate CA has 2. */
  private Identity authority(@Nullable Identity root, int days, Extension... changes)
      throws Exception {
    KeyPair keys = CertificateAuthority.newKeys();
    X509v3CertificateBuilder builder =
        begin(root == null ? "root" : "intermediate", keys.getPublic(), days)
            .addExtension(
                Extension.subjectKeyIdentifier,
                false,
                new SubjectKeyIdentifier(new byte[] {(byte) (root == null ? 1 : 2)}))
            .addExtension(
                Extension.authorityKeyIdentifier,
                false,
                new AuthorityKeyIdentifier(new byte[] {1}));
    for (Extension change : changes) {
      if (builder.hasExtension(change.getExtnId())) {
        builder.removeExtension(change.getExtnId());
      }
      builder.addExtension(change);
    }
    X509Certificate own =
        CertificateAuthority.sign(builder, root == null ? keys.getPrivate() : root.key());
    return new Identity(
        root == null ? List.of(own) : List.of(own, root.certificate()), keys.getPrivate());
  }

  private X509Certificate copy(Identity root, int days) throws Exception {
    return CertificateAuthority.sign(
        begin("root", root.certificate().getPublicKey(), days), root.key());
  }

  private X509v3CertificateBuilder begin(String name, PublicKey key, int days) throws IOException {
    return new JcaX509v3CertificateBuilder(
            Subject.commonName("root"),
            BigInteger.ONE,
            inDays(-9),
            inDays(days),
            Subject.commonName(name),
            key)
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
  }

  private Date inDays(int days) {
    return Date.from(now.plus(Duration.ofDays(days)));
  }

  private Path file(String name) {
    return directory.resolve(name);
  }
}
