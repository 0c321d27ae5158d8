/**
 * Users and their rights, as Redis' ACL rules describe them. Begin with {@code Users}, which every
 * check goes through, and {@code Selector}, which has the rules.
 *
 * <p>Users are rows of the replicated state. A verdict depends only on those rows and the command
 * files, because every node must refuse the same commands of the log. Passwords are checked only on
 * the client's node, by {@code Logins}.
 */
@NullMarked
package heartwood.engine.command.acl;

import org.jspecify.annotations.NullMarked;
