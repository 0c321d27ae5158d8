package heartwood.engine.command.feed;

import heartwood.engine.history.ChangeId;
import org.jspecify.annotations.Nullable;

/**
 * The entries that an XREAD or XRANGE asks for. Immutable.
 *
 * @param after the position after which they begin. Revision 0 means the oldest change that is
 *     kept, and null the next change
 * @param last the last id of XRANGE; null for XREAD
 */
public record FeedRequest(@Nullable ChangeId after, @Nullable ChangeId last, long count) {
  boolean isRange() {
    return last != null;
  }

  boolean isFromOldest() {
    return after != null && after.revision() == 0;
  }
}
