package heartwood.server.replication.read;

import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The clocks of a node as its reads see them, and the means to make the log's time catch up.
 * Immutable.
 *
 * @param millis the timestamp that this node would give an entry now
 * @param monotonicNanos measures how long a read has waited for log time
 * @param timeIsWanted requests an entry with this timestamp or a later one; called on the apply
 *     thread
 */
public record ReadClock(
    LongSupplier millis, LongSupplier monotonicNanos, LongConsumer timeIsWanted) {}
