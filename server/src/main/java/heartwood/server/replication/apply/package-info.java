/**
 * The state machine, and what follows each entry: sweeps, the change feed, and the outcomes of
 * forwarded writes. It runs on the apply thread; {@code AppliedView} shows its progress to other
 * threads. Begin with {@code ReplicatedKeyspace}.
 */
@NullMarked
package heartwood.server.replication.apply;

import org.jspecify.annotations.NullMarked;
