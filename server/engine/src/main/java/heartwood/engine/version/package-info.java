/**
 * The cluster version, and what depends on it. Begin with {@code Feature}. This package knows no
 * other part of a node, and has no state.
 */
@NullMarked
package heartwood.engine.version;

import org.jspecify.annotations.NullMarked;
