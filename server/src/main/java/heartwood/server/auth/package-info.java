/** Keeps the password equal on all nodes. Begin with {@code PasswordSharing}. */
@NullMarked
package heartwood.server.auth;

import org.jspecify.annotations.NullMarked;
