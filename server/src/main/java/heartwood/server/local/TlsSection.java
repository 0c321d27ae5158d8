package heartwood.server.local;

import heartwood.server.command.Connection;
import heartwood.server.report.NodeStatistics;
import heartwood.server.report.TlsStatus;
import java.util.concurrent.TimeUnit;

/** The section TLS of INFO. Thread-safe. */
record TlsSection(NodeStatistics statistics) implements InfoSection {
  @Override
  public void write(Connection connection, InfoLines lines) {
    TlsStatus tls = statistics.tls();
    for (TlsStatus.Port port : tls.ports()) {
      String name = "tls_" + port.name();
      lines.put(name, port.mode());
      lines.put(name + "_encrypted", port.tlsConnections());
      lines.put(name + "_plaintext", port.plaintextConnections());
    }
    lines.put("tls_outdated_links", tls.outdatedLinks());
    lines.put("tls_refused_connections", tls.refusedConnections());
    TlsStatus.Certificate certificate = tls.certificate();
    if (certificate != null) {
      lines.put("tls_provider", certificate.provider());
      lines.put("tls_cert_serial", certificate.serial());
      lines.put("tls_cert_issuer", certificate.issuer());
      lines.put("tls_cert_expires", TimeUnit.MILLISECONDS.toSeconds(certificate.expiresMillis()));
      lines.put("tls_trusted_cas", certificate.trustedAuthorities());
      lines.put("tls_reload_error", tls.reloadError());
    }
  }
}
