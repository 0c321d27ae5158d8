package heartwood.engine.pubsub;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Applies {@code publish-uncertain} to a PUBLISH or SPUBLISH that may have reached only some
 * subscribers. Messages are not logged, so no node can find out. The publisher's own node decides
 * and counts, whichever release leads. Thread-safe.
 */
public final class UncertainMessages {
  /** The end of each error that the setting replaces. */
  public static final String ADVICE = ". With publish-uncertain zero, the reply is 0 instead";

  private final BooleanSupplier repliesZero;
  private final LongAdder count = new LongAdder();

  UncertainMessages(BooleanSupplier repliesZero) {
    this.repliesZero = repliesZero;
  }

  /** Counts such a message. Returns whether its publisher gets 0 instead of the error. */
  public boolean countAndReplyZero() {
    count.increment();
    return repliesZero.getAsBoolean();
  }

  public long count() {
    return count.sum();
  }
}
