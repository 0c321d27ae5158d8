/** Sockets and event loops for this machine. They know no protocol. Begin with {@code Sockets}. */
@NullMarked
package heartwood.server.net.socket;

import org.jspecify.annotations.NullMarked;
