/**
 * The clocks of a node. The package knows nothing else of the node, and any thread may read them.
 */
@NullMarked
package heartwood.server.clock;

import org.jspecify.annotations.NullMarked;
