package heartwood.server.net.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The directive {@code tls-peer-name}, which tells the certificates of nodes from those of clients
 * under the same CA. Immutable.
 *
 * <p>A wildcard in a certificate is an ordinary character here, so {@code *.example.org} does not
 * make its holder the peer {@code db.example.org}.
 */
record PeerNames(List<String> patterns) {
  /** The tag of dNSName in RFC 5280 §4.2.1.6. */
  private static final Integer DNS_NAME = 2;

  boolean accept(X509Certificate certificate) {
    return dnsNames(certificate).stream()
        .anyMatch(name -> patterns.stream().anyMatch(pattern -> matches(pattern, name)));
  }

  private static boolean matches(String pattern, String name) {
    String regex = Pattern.quote(pattern).replace("*", "\\E[^.]*\\Q");
    return Pattern.compile(regex, Pattern.CASE_INSENSITIVE).matcher(name).matches();
  }

  static List<String> dnsNames(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? List.of()
          : names.stream()
              .filter(name -> DNS_NAME.equals(name.get(0)))
              .map(name -> String.valueOf(name.get(1)))
              .toList();
    } catch (CertificateParsingException e) {
      return List.of(); // Names that cannot be read match nothing.
    }
  }
}
