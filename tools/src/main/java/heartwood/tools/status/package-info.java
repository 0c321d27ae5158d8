/**
 * What the members of a cluster report at their admin ports, for {@code heartwood status} and
 * {@code heartwood watch}.
 *
 * <pre>
 *   StatusSource ── StatusRequests: GET /v1/status of every member ──► ClusterReports
 * </pre>
 *
 * <p>Like the dashboard, this package knows the nodes only through these reports. Each request has
 * a thread of its own.
 */
@NullMarked
package heartwood.tools.status;

import org.jspecify.annotations.NullMarked;
