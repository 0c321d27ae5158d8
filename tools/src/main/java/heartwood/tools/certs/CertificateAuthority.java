package heartwood.tools.certs;

import heartwood.server.config.ConfigFile;
import heartwood.server.config.TlsDirectives;
import heartwood.server.net.tls.Identity;
import heartwood.server.net.tls.UnusableTlsException;
import heartwood.storage.PrivateFiles;
import heartwood.tools.console.Failure;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A CA in a directory, as {@code ca.crt} and {@code ca.key}. It writes each certificate as {@code
 * NAME.crt}, with a new P-256 key in {@code NAME.key}. Confined to one thread.
 */
public final class CertificateAuthority {
  public static final String NAME = "ca";
  public static final Duration LIFETIME = Duration.ofDays(3650);

  /** Certificates are valid a little before they are made, because clocks differ. */
  private static final Duration CLOCK_MARGIN = Duration.ofHours(1);

  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");
  private static final String LABEL = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Path directory;
  private final Identity own;

  /** Where new certificates go. */
  private final Path target;

  private CertificateAuthority(Path directory, Identity own, Path target) {
    this.directory = directory;
    this.own = own;
    this.target = target;
  }

  /** Opens the CA of a directory. Creates one if there is none, and never replaces one. */
  public static CertificateAuthority openOrCreate(Path directory) throws IOException {
    if (!Files.exists(certificateFile(directory, NAME))
        && !Files.exists(keyFile(directory, NAME))) {
      PrivateFiles.createDirectories(directory);
      create(directory);
    }
    return open(directory);
  }

  /** Opens the CA of a directory. New certificates go there too. */
  public static CertificateAuthority open(Path directory) {
    Path certificate = certificateFile(directory, NAME);
    Path key = keyFile(directory, NAME);
    try {
      Identity own = Identity.read(certificate.toString(), key.toString(), "");
      if (own.certificate().getBasicConstraints() < 0) {
        throw Failure.failed(certificate + " is not the certificate of a CA");
      }
      return new CertificateAuthority(directory, own, directory);
    } catch (UnusableTlsException e) {
      throw Failure.failed(String.valueOf(e.getMessage()));
    }
  }

  /** This CA, with another directory for new certificates. */
  public CertificateAuthority writingTo(Path other) {
    return new CertificateAuthority(directory, own, other);
  }

  public Path certificateFile() {
    return certificateFile(directory, NAME);
  }

  public static Path certificateFile(Path directory, String name) {
    return directory.resolve(name + ".crt");
  }

  public static Path keyFile(Path directory, String name) {
    return directory.resolve(name + ".key");
  }

  /** Each CA has a name of its own, so that logs tell the old one from the new one. */
  private static void create(Path directory) throws IOException {
    X500Name name = commonName("Heartwood CA " + HexFormat.of().toHexDigits(RANDOM.nextInt()));
    try {
      KeyPair keys = newKeys();
      X509v3CertificateBuilder certificate =
          begin(name, name, keys, Instant.now().plus(LIFETIME))
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
      write(directory, NAME, sign(certificate, keys.getPrivate()), keys);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The certificate of a node: for these hosts and loopback, and with the name of peers. */
  public void issueForNode(String name, List<String> hosts, Instant until) throws IOException {
    List<String> names =
        Stream.of(hosts, LOOPBACK, List.of(TlsDirectives.DEFAULT_PEER_NAME))
            .flatMap(List::stream)
            .distinct()
            .toList();
    issue(name, names, until, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
  }

  /** The certificate of a client. It can neither act as a server nor as a peer. */
  public void issueForClient(String name, Instant until) throws IOException {
    issue(name, List.of(), until, KeyPurposeId.id_kp_clientAuth);
  }

  private void issue(String name, List<String> hosts, Instant until, KeyPurposeId... purposes)
      throws IOException {
    X509Certificate issuer = own.certificate();
    try {
      KeyPair keys = newKeys();
      X500Name issuerName = X500Name.getInstance(issuer.getSubjectX500Principal().getEncoded());
      X509v3CertificateBuilder certificate =
          begin(issuerName, commonName(name), keys, until)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
              .addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(issuer.getPublicKey()));
      if (!hosts.isEmpty()) {
        GeneralName[] names =
            hosts.stream().map(CertificateAuthority::nameOf).toArray(GeneralName[]::new);
        certificate.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
      }
      PrivateFiles.createDirectories(target);
      write(target, name, sign(certificate, own.key()), keys);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Whether a text is a host name or an IP address. */
  public static boolean isHost(String host) {
    boolean isName = host.length() <= 253 && host.matches("(%s\\.)*%s".formatted(LABEL, LABEL));
    return isAddress(host) || (isName && !host.matches("[\\d.]+"));
  }

  private static boolean isAddress(String host) {
    return NetUtil.isValidIpV4Address(host)
        || (host.matches("[0-9a-fA-F:.]+") && NetUtil.isValidIpV6Address(host));
  }

  private static GeneralName nameOf(String host) {
    return new GeneralName(isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  private static X500Name commonName(String name) {
    return new X500NameBuilder().addRDN(BCStyle.CN, name).build();
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private static X509v3CertificateBuilder begin(
      X500Name issuer, X500Name subject, KeyPair keys, Instant until)
      throws IOException, GeneralSecurityException {
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(127, RANDOM).setBit(126),
            Date.from(Instant.now().minus(CLOCK_MARGIN)),
            Date.from(until),
            subject,
            keys.getPublic())
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
  }

  private static byte[] sign(X509v3CertificateBuilder certificate, PrivateKey key)
      throws IOException, OperatorCreationException {
    String algorithm = key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
    return certificate.build(new JcaContentSignerBuilder(algorithm).build(key)).getEncoded();
  }

  /** A node that reads between the two writes finds no pair, and keeps its old one until later. */
  private static void write(Path directory, String name, byte[] certificate, KeyPair keys)
      throws IOException {
    ConfigFile.replace(
        keyFile(directory, name), pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
    Path file = certificateFile(directory, name);
    ConfigFile.replace(file, pem("CERTIFICATE", certificate));
    PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    if (view != null) {
      view.setPermissions(PosixFilePermissions.fromString("rw-r--r--"));
    }
  }

  private static List<String> pem(String label, byte[] der) {
    return List.of(
        "-----BEGIN " + label + "-----",
        Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der),
        "-----END " + label + "-----");
  }
}
