/** Passwords, as users store and change them. Immutable values; they know no connection. */
@NullMarked
package heartwood.server.users;

import org.jspecify.annotations.NullMarked;
