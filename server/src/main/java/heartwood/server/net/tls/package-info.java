/**
 * TLS for all connections of a node. It knows nothing about what they carry.
 *
 * <pre>
 *   files ──► Credentials ──► TlsContexts ──► NodeTls ──► TlsGate, at the first byte
 *             (every 10 s)    TrialHandshake     │        TlsSession, after it
 *                                                └──────► OpenConnections: counts and rechecks them
 * </pre>
 *
 * <p>BoringSSL cannot verify P-521, Ed25519 or RSA-PSS keys. Any peer may use it, so peers refuse
 * those keys with either provider. Peers' host names are not checked, because they change when a
 * node is replaced.
 *
 * <p>Files are read on the thread {@code tls}, and certificates are verified on handshake threads,
 * never on an event loop. The tools use {@link heartwood.server.net.tls.Identity} and {@link
 * heartwood.server.net.tls.Authorities} too. Begin with {@code NodeTls}.
 */
@NullMarked
package heartwood.server.net.tls;

import org.jspecify.annotations.NullMarked;
