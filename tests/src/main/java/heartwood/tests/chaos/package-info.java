/**
 * {@code heartwood chaos}: real processes under faults, clients that record their replies, and a
 * verdict.
 *
 * <pre>
 *   ChaosRun ─► FaultLoop (a FaultPlan) ───► FaultInjector ─► LocalCluster   kill, pause, restart
 *      │                                          ├─────────► FaultProxy   cut, clog, delay
 *      │                                          └─────────► SmallDisks   fill
 *      ├─► ChaosClient… ── SET, INCR, HSET, APPEND … ──► the nodes
 *      │        └─► Recorder ─► history.txt
 *      ├─► TimerClient… ── the same, and Probes (Tally, Messages), without waiting for replies
 *      ├─► CheckedLoad… ── workloads with their own checkers, which FaultLoop drives
 *      └─► HistoryChecker, Report, TimelineSvg ─► report.txt, timeline.svg
 *
 *   node 1 ──► FaultProxy of node 2 ──► node 2's cluster-port     each directed pair is a Link
 * </pre>
 *
 * <p>The seed decides the faults and the clients' commands, but not the results, because processes
 * and sockets have their own timing. This package knows the server only by its flags, ports and
 * replies, and by the head of a peer's frame. One thread runs the faults, each client has a thread,
 * and the proxy has one event loop. Begin with {@link heartwood.tests.chaos.ChaosCommand} and
 * {@code ChaosRun}.
 */
@NullMarked
package heartwood.tests.chaos;

import org.jspecify.annotations.NullMarked;
