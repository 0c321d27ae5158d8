/** Passwords, as users store and change them. Immutable values; they know no connection. */
@NullMarked
package heartwood.engine.users;

import org.jspecify.annotations.NullMarked;
