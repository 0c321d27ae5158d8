/**
 * The commands of client-side caching: CLIENT TRACKING and related commands, and the internal
 * commands that identify the sender of a write. {@link heartwood.server.tracking} has the clients
 * and their keys.
 */
@NullMarked
package heartwood.server.command.tracking;

import org.jspecify.annotations.NullMarked;
