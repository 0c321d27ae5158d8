/**
 * {@code heartwood init}: writes the files of a secured cluster. It reads and checks them with the
 * server's own parsers. Only {@code RunningCluster} uses the network, for later changes. Confined
 * to the main thread. Begin with {@code InitCommand}.
 */
@NullMarked
package heartwood.tools.init;

import org.jspecify.annotations.NullMarked;
