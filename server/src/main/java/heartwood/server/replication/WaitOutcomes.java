package heartwood.server.replication;

import static java.util.Objects.requireNonNull;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.BlockedRetry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds out from the log what became of the blocking commands that this node has forwarded, in case
 * the leader's reply is lost. Event loops watch and ask; the apply thread reports. Thread-safe.
 *
 * <p>Each retry of such a command has its {@link WaitTicket} in the log. This node applies the
 * retry too, so it can make the same reply as the leader. No retry can follow an entry of a later
 * term than the ticket's, or the ticket's {@link BlockedRetry#fence fence}. A command that was not
 * served by then never will be.
 */
public final class WaitOutcomes {
  /** What the applied entries say about a command. */
  public enum Outcome {
    /** A later entry may still serve it. */
    OPEN,
    /** Its reply is written. */
    SERVED,
    NOT_SERVED,
    /**
     * The command may have been served without this node seeing the reply, for example in an entry
     * that a snapshot replaced.
     */
    UNKNOWN
  }

  private static final class Watch {
    final ReplySink reply;

    /** Invariant: changes once at most, on the apply thread. */
    volatile Outcome outcome = Outcome.OPEN;

    Watch(ReplySink reply) {
      this.reply = reply;
    }

    void end(Outcome found) {
      if (outcome == Outcome.OPEN) {
        outcome = found;
      }
    }
  }

  private final Map<Long, Watch> watches = new ConcurrentHashMap<>();
  private volatile long appliedTerm;

  /**
   * To be called before the command is sent.
   *
   * @param reply belongs to the apply thread until the outcome is {@link Outcome#SERVED}
   */
  public void watch(WaitTicket ticket, ReplySink reply) {
    watches.put(ticket.number(), new Watch(reply));
  }

  public void forget(WaitTicket ticket) {
    watches.remove(ticket.number());
  }

  /** The outcome of a command that is watched. */
  public Outcome of(WaitTicket ticket) {
    // The term is read first: if it is over, all its tries have been reported.
    boolean isTermOver = appliedTerm > ticket.term();
    Outcome found = requireNonNull(watches.get(ticket.number())).outcome;
    return found == Outcome.OPEN && isTermOver ? Outcome.NOT_SERVED : found;
  }

  /** Returns the sink for the reply to a retry that another node has proposed. */
  ReplySink replyTo(Arguments retry, ReplySink unwatched) {
    Watch watch = watches.get(BlockedRetry.ticket(retry));
    return watch == null || BlockedRetry.isFence(retry) ? unwatched : watch.reply;
  }

  /**
   * Called after a retry or a fence was applied.
   *
   * @param reply where its reply went. If this node has forwarded to itself, that is the link
   */
  void onTried(Arguments retry, boolean isServed, ReplySink reply) {
    Watch watch = watches.get(BlockedRetry.ticket(retry));
    if (watch != null && isServed) {
      watch.end(reply == watch.reply ? Outcome.SERVED : Outcome.UNKNOWN);
    } else if (watch != null && BlockedRetry.isFence(retry)) {
      watch.end(Outcome.NOT_SERVED);
    }
  }

  void onApplied(long term) {
    if (term != appliedTerm) {
      appliedTerm = term;
    }
  }

  /** A snapshot has replaced entries that this node never applied. */
  void onSnapshot() {
    watches.values().forEach(watch -> watch.end(Outcome.UNKNOWN));
  }
}
