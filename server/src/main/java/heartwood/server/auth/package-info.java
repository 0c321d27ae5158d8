/**
 * Keeps logins the same on all nodes: {@code PasswordSharing} for {@code requirepass}, and {@code
 * UserSharing} for the replicated users.
 *
 * <p>If a node changes the password while it has missed another change, the clocks of the two nodes
 * decide which change is later.
 */
@NullMarked
package heartwood.server.auth;

import org.jspecify.annotations.NullMarked;
