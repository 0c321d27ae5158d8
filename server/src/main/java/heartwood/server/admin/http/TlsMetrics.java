package heartwood.server.admin.http;

import heartwood.server.admin.http.MetricFamilies.Samples;
import heartwood.server.report.TlsStatus;

/** The metrics of TLS. Stateless. */
final class TlsMetrics {
  private TlsMetrics() {}

  static void write(MetricFamilies families, TlsStatus tls) {
    Samples encrypted =
        families.gauges("tls_connections", "Open connections with TLS, by the kind of port");
    tls.ports().forEach(port -> encrypted.add(port.tlsConnections(), "port", port.name()));
    Samples plaintext =
        families.gauges(
            "tls_plaintext_connections", "Open connections without TLS, by the kind of port");
    tls.ports().forEach(port -> plaintext.add(port.plaintextConnections(), "port", port.name()));
    families.counter(
        "tls_refused_connections_total",
        "Failed handshakes, and connections that the TLS mode did not allow",
        tls.refusedConnections());
    TlsStatus.Certificate certificate = tls.certificate();
    families.gauge(
        "tls_certificate_expiry_timestamp_seconds",
        "When the node's certificate expires, or a CA in its chain if that is earlier; 0 while TLS is off",
        certificate == null ? 0 : certificate.expiresMillis() / 1000);
    families.gauge(
        "tls_reload_failed",
        "1 while the node cannot use its changed TLS files, and keeps the old contents",
        tls.reloadError().isEmpty() ? 0 : 1);
  }
}
