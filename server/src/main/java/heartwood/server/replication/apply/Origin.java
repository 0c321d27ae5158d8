package heartwood.server.replication.apply;

import heartwood.server.replication.ReplyCapture;
import heartwood.server.replication.Ticket;
import heartwood.server.replication.apply.ForwardOutcomes.Outcome;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Issues the tickets of one event loop, and finds its unanswered writes by ticket. The public
 * methods belong to that loop, and the others to the apply thread.
 *
 * <p>Tickets count up from a random number, so they differ between loops, nodes and restarts. A
 * write's place in the ring is the low bits of its ticket. A blocking write may keep its place for
 * long, so numbers whose place is taken are skipped.
 */
public final class Origin {
  private static final int MIN_PLACES = 1024;

  private final ForwardOutcomes outcomes;
  private final ReplyCapture capture;
  private final long firstNumber;
  private volatile long lastNumber;
  private int watchedCount;

  /** Invariant: its length is a power of two, and at most half of it is in use. */
  private volatile AtomicReferenceArray<@Nullable WatchedCommand> ring =
      new AtomicReferenceArray<>(MIN_PLACES);

  /**
   * The highest ticket of an applied fence. No later entry contains a write with a ticket up to it.
   */
  private volatile long fencedNumber;

  Origin(ForwardOutcomes outcomes, long random, ReplyCapture capture) {
    this.outcomes = outcomes;
    this.capture = capture;
    this.firstNumber = random >>> 2;
    this.lastNumber = firstNumber;
  }

  /** Gives a write its ticket. To be called before the write is sent to the leader of this term. */
  public void watch(WatchedCommand write, long term) {
    if (2 * ++watchedCount > ring.length()) {
      grow();
    }
    AtomicReferenceArray<@Nullable WatchedCommand> places = ring;
    long number = lastNumber;
    do {
      number++;
    } while (places.get(placeOf(number, places)) != null);
    lastNumber = number;
    write.ticket = new Ticket(number, term);
    places.setRelease(placeOf(number, places), write);
  }

  private void grow() {
    AtomicReferenceArray<@Nullable WatchedCommand> old = ring;
    AtomicReferenceArray<@Nullable WatchedCommand> larger =
        new AtomicReferenceArray<>(2 * old.length());
    for (int i = 0; i < old.length(); i++) {
      WatchedCommand write = old.get(i);
      if (write != null) {
        larger.setPlain(placeOf(write.ticket.number(), larger), write);
      }
    }
    ring = larger;
  }

  private static int placeOf(long number, AtomicReferenceArray<?> places) {
    return (int) number & (places.length() - 1);
  }

  /** Stops watching a write or a read, and releases its reply. */
  public void forget(WatchedCommand command) {
    outcomes.onReleased(command.forget());
    if (command.ticket.number() != 0) {
      ring.setRelease(placeOf(command.ticket.number(), ring), null);
      watchedCount--;
    }
  }

  /** What the applied entries say about a watched write. */
  public Outcome outcomeOf(WatchedCommand write) {
    // This is read first: once it is true, the apply thread has reported everything else.
    boolean isClosed = isOver(write.ticket.term()) || write.ticket.number() <= fencedNumber;
    if (write.reply() != null) {
      return Outcome.EXECUTED;
    } else if (!isClosed) {
      return Outcome.OPEN;
    } else if (write.mayBeSkipped) {
      return Outcome.UNKNOWN;
    }
    if (write.isPatched) {
      return Outcome.UNKNOWN;
    }
    return write.job == 0 ? Outcome.NOT_EXECUTED : Outcome.INTERRUPTED;
  }

  /** Whether this node has applied all entries of a term that will ever be committed. */
  public boolean isOver(long term) {
    return outcomes.appliedTerm() > term;
  }

  ReplyCapture capture() {
    return capture;
  }

  /**
   * Whether this loop has issued a ticket number. Numbers that it has not issued yet do not count:
   * they could belong to another loop or node, and a write that has run would then be taken for one
   * that has not.
   */
  boolean owns(long number) {
    return number > firstNumber && number <= lastNumber;
  }

  @Nullable WatchedCommand find(long number) {
    AtomicReferenceArray<@Nullable WatchedCommand> places = ring;
    WatchedCommand write = places.get(placeOf(number, places));
    return write != null && write.ticket.number() == number ? write : null;
  }

  void onFence(long number) {
    long before = fencedNumber;
    fencedNumber = Math.max(before, number);
  }

  void onSnapshot() {
    AtomicReferenceArray<@Nullable WatchedCommand> places = ring;
    for (int i = 0; i < places.length(); i++) {
      WatchedCommand write = places.get(i);
      if (write != null) {
        write.mayBeSkipped = true;
      }
    }
  }
}
