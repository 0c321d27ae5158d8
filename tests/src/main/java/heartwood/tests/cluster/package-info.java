/**
 * The cluster of all tests and of {@code heartwood chaos}. Begin with {@link
 * heartwood.tests.cluster.LocalCluster}.
 *
 * <pre>
 *   ClusterLayout ──► LocalCluster ──► ClusterNode ─┬─ JvmNode ──────────────────► ServerNode
 *                          │                        └─ NodeProcess ── NodeMain ──► ServerNode
 *                          └── RawConnection ── RESP over TCP
 * </pre>
 *
 * <p>The tests of {@code server} and {@code tools} compile this package too, because Maven allows
 * them no dependency on this module. So it may import only the server and {@code test-support}.
 */
@NullMarked
package heartwood.tests.cluster;

import org.jspecify.annotations.NullMarked;
