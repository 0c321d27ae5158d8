/**
 * Keeps logins the same on all nodes: {@code PasswordSharing} for {@code requirepass}, and {@code
 * UserSharing} for the replicated users.
 */
@NullMarked
package heartwood.server.auth;

import org.jspecify.annotations.NullMarked;
