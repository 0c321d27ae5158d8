/**
 * The internal commands that identify the sender of a write, for client-side caching. {@link
 * heartwood.engine.tracking} has the clients and their keys.
 */
@NullMarked
package heartwood.engine.command.tracking;

import org.jspecify.annotations.NullMarked;
