package heartwood.tools.certs;

import heartwood.server.config.TlsDirectives;
import heartwood.tools.console.Failure;
import io.netty.util.NetUtil;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509CertificateHolder;

/**
 * Whom a certificate is for: all that a renewal keeps. Immutable.
 *
 * @param names the subject alternative names, of any type
 * @param isNode false for a client, which can neither act as a server nor as a peer
 */
record Subject(X500Name name, List<GeneralName> names, boolean isNode) {
  /** Every node's certificate has loopback, and the name of peers. */
  static final List<String> STANDARD_NAMES =
      List.of("localhost", "127.0.0.1", "::1", TlsDirectives.DEFAULT_PEER_NAME);

  static Subject node(String name, List<String> hosts) {
    return new Subject(commonName(name), List.of(), true).with(hosts).with(STANDARD_NAMES);
  }

  static Subject client(String name) {
    return new Subject(commonName(name), List.of(), false);
  }

  /** The subject of a file's first certificate. */
  static Subject read(Path file) {
    X509CertificateHolder certificate = PemFiles.parsed(PemFiles.read(file).get(0));
    Extensions extensions = certificate.getExtensions();
    GeneralNames names = GeneralNames.fromExtensions(extensions, Extension.subjectAlternativeName);
    ExtendedKeyUsage usage = ExtendedKeyUsage.fromExtensions(extensions);
    return new Subject(
        certificate.getSubject(),
        names == null ? List.of() : List.of(names.getNames()),
        usage == null || usage.hasKeyPurposeId(KeyPurposeId.id_kp_serverAuth));
  }

  static X500Name commonName(String name) {
    return new X500NameBuilder().addRDN(BCStyle.CN, name).build();
  }

  /** This subject with the names of the certificate that it is to replace, if there is one. */
  Subject keepingNamesOf(Path file) {
    if (!Files.exists(file)) {
      return this;
    }
    Subject old = read(file);
    if (!isNode && old.isNode && !old.names.isEmpty()) {
      throw Failure.failed(file + " is a node's certificate. Give the client another name.");
    }
    return withNames(Stream.concat(names.stream(), old.names.stream()));
  }

  Subject with(List<String> hosts) {
    return withNames(Stream.concat(names.stream(), hosts.stream().map(Subject::nameOf)));
  }

  Subject without(List<String> hosts) {
    List<String> dropped = hosts.stream().map(Subject::nameOf).map(Subject::text).toList();
    return withNames(names.stream().filter(each -> !dropped.contains(text(each))));
  }

  boolean has(String host) {
    return without(List.of(host)).names.size() < names.size();
  }

  private Subject withNames(Stream<GeneralName> others) {
    return new Subject(name, others.distinct().toList(), isNode);
  }

  /** Its host names and addresses, without the standard ones. */
  List<String> hosts() {
    return without(STANDARD_NAMES).names.stream()
        .filter(
            each ->
                each.getTagNo() == GeneralName.dNSName || each.getTagNo() == GeneralName.iPAddress)
        .map(Subject::text)
        .toList();
  }

  List<KeyPurposeId> purposes() {
    return isNode
        ? List.of(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth)
        : List.of(KeyPurposeId.id_kp_clientAuth);
  }

  private static GeneralName nameOf(String host) {
    boolean isAddress = CertificateAuthority.isAddress(host);
    return new GeneralName(isAddress ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }

  private static String text(GeneralName name) {
    return name.getTagNo() == GeneralName.iPAddress
        ? NetUtil.bytesToIpAddress(ASN1OctetString.getInstance(name.getName()).getOctets())
        : name.getName().toString().toLowerCase(Locale.ROOT);
  }

  @Override
  public String toString() {
    if (!isNode) {
      return "a client";
    }
    return hosts().isEmpty() ? "loopback" : String.join(" ", hosts());
  }
}
