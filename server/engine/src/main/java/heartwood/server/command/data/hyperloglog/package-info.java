/** HyperLogLog commands, on strings in Redis' format. */
@NullMarked
package heartwood.server.command.data.hyperloglog;

import org.jspecify.annotations.NullMarked;
