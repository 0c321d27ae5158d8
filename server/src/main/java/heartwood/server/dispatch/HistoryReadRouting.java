package heartwood.server.dispatch;

import heartwood.engine.command.HistoryRead;
import heartwood.engine.command.Moment;
import heartwood.engine.keyspace.ClockOffset;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.replication.apply.AppliedView;
import java.util.function.LongSupplier;

/**
 * Decides where a read of the past can be answered. Any node can read a moment that no later entry
 * can change. Only the leader knows the present, where a pin is now, and the time since the last
 * entry. A read of a future moment waits, if the moment comes soon. Thread-safe.
 */
final class HistoryReadRouting {
  /** Where a read can be answered. */
  enum Place {
    HERE,
    AT_LEADER,
    /** No node can answer yet. */
    LATER,
    /** No node will be able to answer within the time limit. */
    NOWHERE
  }

  /**
   * @param moment the moment to read at, in a form that means the same on every node
   * @param error the reply if no node can answer
   */
  record Way(Place place, Moment moment, String error) {}

  private final AppliedView applied;
  private final LongSupplier clockMillis;
  private final LongSupplier momentWaitMillis;

  HistoryReadRouting(AppliedView applied, LongSupplier clockMillis, LongSupplier momentWaitMillis) {
    this.applied = applied;
    this.clockMillis = clockMillis;
    this.momentWaitMillis = momentWaitMillis;
  }

  AppliedView.Point reached() {
    return applied.present();
  }

  /** How long a read may wait for its moment. */
  long waitMillis(HistoryRead asked) {
    boolean isUsual = asked.waitMillis() == HistoryRead.USUAL_WAIT;
    return isUsual ? momentWaitMillis.getAsLong() : asked.waitMillis();
  }

  /**
   * Decides where a read at a moment can be answered.
   *
   * @param reached how far this node has applied the log
   */
  Way wayOf(Moment asked, AppliedView.Point reached) {
    if (isPresent(asked)) {
      long millis = Math.max(clockMillis.getAsLong(), reached.stampMillis());
      return new Way(Place.AT_LEADER, new Moment.Time(millis), "");
    }
    Moment moment = absolute(asked);
    ClockOffset offset = applied.clockOffset();
    if (moment instanceof Moment.Time time
        && offset.isSkipped(time.millis())
        && offset.toLogMillis(time.millis()) >= reached.stampMillis()) {
      // The read may have to wait for this time. The Timeline converts earlier ones.
      moment = new Moment.Time(offset.toLogMillis(time.millis()));
    }
    if (moment instanceof Moment.Now || moment instanceof Moment.Pin) {
      return new Way(Place.AT_LEADER, moment, "");
    }
    if (moment instanceof Moment.Time time && time.millis() >= reached.stampMillis()) {
      long aheadMillis = time.millis() - clockMillis.getAsLong();
      if (aheadMillis <= 0) {
        return new Way(Place.AT_LEADER, moment, "");
      }
      return new Way(
          aheadMillis > momentWaitMillis.getAsLong() ? Place.NOWHERE : Place.LATER,
          moment,
          ErrorReplies.futureTime(time.millis(), time.millis() - aheadMillis));
    }
    long revision = revisionOf(moment);
    boolean isForeign = moment instanceof Moment.Revision of && of.isForeign(applied.incarnation());
    if (revision > reached.revision() && !isForeign) {
      return new Way(Place.LATER, moment, ErrorReplies.future(revision, reached.revision()));
    }
    return new Way(Place.HERE, moment, "");
  }

  /**
   * Whether the moment is {@code -0s}. It must include every acknowledged write, so only the
   * leader's clock may resolve it. A follower's clock can be behind such a write's timestamp.
   */
  static boolean isPresent(Moment moment) {
    return moment instanceof Moment.Ago ago && ago.millis() == 0;
  }

  /** Converts a relative time to an absolute log time, which means the same on every node. */
  private Moment absolute(Moment moment) {
    if (moment instanceof Moment.Ago ago) {
      return new Moment.Time(
          Math.max(0, applied.clockOffset().ago(clockMillis.getAsLong(), ago.millis())));
    }
    return moment instanceof Moment.Time time && time.millis() < 0 ? new Moment.Time(0) : moment;
  }

  private static long revisionOf(Moment moment) {
    if (moment instanceof Moment.Revision asked) {
      return asked.revision();
    }
    return moment instanceof Moment.Resolved resolved ? resolved.revision() : 0;
  }
}
