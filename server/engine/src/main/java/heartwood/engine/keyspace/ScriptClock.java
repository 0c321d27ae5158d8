package heartwood.engine.keyspace;

import heartwood.engine.keyspace.revision.RevisionParticipant;
import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import heartwood.storage.WriteTxn;
import java.util.function.LongUnaryOperator;

/**
 * What {@code TIME} returns in a script, in microseconds since 1970. It stands still within a
 * command, and rises from one command to the next, because rate limiters and id generators use it
 * as a unique name. Confined to the thread of its keyspace.
 *
 * <p>A logged command gets the time of its entry, or one microsecond more than the last such
 * command. A read must not change the state, so its node counts for it: see {@link #countReadsIn}.
 * Scripts compute deadlines from this time, so it does not include the {@link ClockOffset}.
 */
public final class ScriptClock implements RevisionParticipant {
  /** The bits of an entry's seed that hold the microsecond within its stamp's millisecond. */
  private static final long SEED_MICROS_MASK = (1 << 10) - 1;

  private static final long MICROS_A_MILLI = 1000;

  private final RunningCommand command;

  /**
   * The time of the last logged command that asked, or 0. Persistent, at the end of each entry.
   * Invariant: it only rises, also if a revision is discarded, until {@link #clear}.
   */
  private final StoredCounter lastMicros = new StoredCounter(0);

  private LongUnaryOperator readTimes = micros -> micros;

  /** The time of the running command; -1 until it asks. */
  private long toldMicros = -1;

  ScriptClock(RunningCommand command) {
    this.command = command;
  }

  /**
   * Puts the leader's microsecond into the seed of an entry. Without it, a script's time would
   * precede that of a plain {@code TIME} from earlier in the same millisecond.
   */
  public static long seedAt(long seed, long entryMicros) {
    return (seed & ~SEED_MICROS_MASK) | (entryMicros % MICROS_A_MILLI);
  }

  @Override
  public void onLoad(ReadTxn txn) {
    lastMicros.read(txn, KeyLayout.COUNTER_SCRIPT_TIME, 0);
  }

  @Override
  public void onReaderSnapshot(RevisionParticipant ofWriter) {
    ScriptClock other = (ScriptClock) ofWriter;
    lastMicros.set(other.lastMicros.now());
  }

  /** Sets the function that gives a read its time, from the earliest time that it may get. */
  public void countReadsIn(LongUnaryOperator ofNode) {
    readTimes = ofNode;
  }

  void begin() {
    toldMicros = -1;
  }

  public long nowMicros() {
    if (toldMicros < 0) {
      toldMicros = nextMicros(command.clock.nowMillis() * MICROS_A_MILLI);
    }
    return toldMicros;
  }

  private long nextMicros(long logMicros) {
    long last = lastMicros.now();
    long offsetMicros = command.clock.offset().millis() * MICROS_A_MILLI;
    if (!command.isWriting()) {
      long earliest = last == 0 ? logMicros : Math.max(logMicros, last + offsetMicros + 1);
      return readTimes.applyAsLong(earliest) - offsetMicros;
    } else if (!command.has(Feature.RISING_SCRIPT_TIME)) {
      return logMicros;
    }
    long withinMilli = Math.min(MICROS_A_MILLI - 1, command.context().seed() & SEED_MICROS_MASK);
    lastMicros.add(Math.max(1, logMicros - offsetMicros + withinMilli - last));
    return lastMicros.now();
  }

  @Override
  public void onEntryEnd(WriteTxn txn) {
    lastMicros.write(txn, KeyLayout.COUNTER_SCRIPT_TIME);
  }

  /** Forgets the last time in the open revision, because the time is about to go back. */
  public void clear() {
    lastMicros.add(-lastMicros.now());
    onEntryEnd(command.writes());
  }
}
