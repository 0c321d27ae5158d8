/**
 * {@code heartwood certs}: a small certificate authority for a cluster and its clients. Only this
 * package uses Bouncy Castle. Confined to one thread. Begin with {@code CertificateAuthority}.
 */
@NullMarked
package heartwood.tools.certs;

import org.jspecify.annotations.NullMarked;
