/**
 * The change feed: the store's list of changes, read as the stream {@code __changes__:pattern}. It
 * writes nothing, so every node gives the same entries.
 *
 * <p>Begin with {@link heartwood.engine.command.feed.FeedRead}, which collects one reply. {@link
 * heartwood.engine.command.feed.FeedWatch} finds the blocked readers that a new change concerns.
 * Both run on the apply thread, in slices that an {@link heartwood.engine.command.feed.Effort}
 * limits; {@code replication.apply.FeedReaders} schedules them. This package knows neither Raft nor
 * Netty.
 */
@NullMarked
package heartwood.engine.command.feed;

import org.jspecify.annotations.NullMarked;
