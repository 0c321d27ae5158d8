/**
 * The admin port: serves a node's status to operators and monitoring tools over HTTP.
 *
 * <pre>
 *   GET /v1/status   ─┐                 ┌─ JsonText ──── StatusCollector
 *   GET /v1/events   ─┤  AdminHandler   ├─ EventStream, EventRelay
 *   GET /metrics     ─┼─►  AccessRules ─┼─ Metrics ───── NodeStatistics, ClusterView
 *   /livez, /readyz  ─┤                 ├─ ProbeAnswer ─ StatusCollector.checks
 *   GET /            ─┘                 └─ Page
 * </pre>
 *
 * <p>All of it runs on one event loop of its own, so that a slow browser or a large answer holds up
 * neither Raft nor clients. It reads what {@code server.report} offers. Only POST changes
 * something: {@code /v1/command} and {@code /v1/commands} pass commands to the node's proxy port,
 * and {@code /v1/fault} injects a fault if {@code dev} is set.
 *
 * <p>The only package that knows HTTP. Begin with {@link heartwood.server.admin.http.AdminServer}.
 */
@NullMarked
package heartwood.server.admin.http;

import org.jspecify.annotations.NullMarked;
