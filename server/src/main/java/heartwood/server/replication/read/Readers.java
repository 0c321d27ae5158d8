package heartwood.server.replication.read;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The threads that read beside the apply thread, and their limits. Immutable.
 *
 * @param forLongReads needs {@link #LONG_READ_SLOTS} threads, one for a trial, one for the plan of
 *     an undo, and one more
 * @param forSearches runs the long reads that are searches, so that they delay no other read
 * @param forBatches must run no long reads, because all later batches would wait for those
 * @param longReadMaxMillis the longest time that a long read may take, including its wait
 * @param onFailure called on a reader after a failure that must stop the node; no reply follows
 */
public record Readers(
    Executor forLongReads,
    Pool forSearches,
    Executor forBatches,
    Executor apply,
    LongSupplier longReadMaxMillis,
    Supplier<Policy> policy,
    Consumer<Throwable> onFailure) {
  /** Bounds the open snapshots with their LMDB reader slots, and the memory of prepared replies. */
  public static final int MAX_STARTED_BATCHES = 16;

  /** With fewer reads, a batch saves less time than its snapshot and two thread switches cost. */
  public static final int MIN_LARGE_READS = 48;

  /**
   * After a wait for the disk, batches go to the readers until this many lookups in a row have not
   * waited for the disk.
   */
  public static final int WARM_LOOKUPS = 1000;

  /**
   * How many long reads other than searches may use more than 250 ms of CPU time, or much memory,
   * at the same time.
   */
  static final int LONG_READ_SLOTS = 2;

  /** Each waiting read holds memory and one of LMDB's reader slots. */
  public static final int MAX_WAITING_LONG_READS = 512;

  /** Bounds the snapshots for the keys of blocking reads. The apply thread runs further checks. */
  static final int MAX_CHECKS = 64;

  /**
   * Threads for long reads.
   *
   * @param threads must be more than the slots, so that shorter reads pass the longest ones
   * @param slots how many reads may use more than 250 ms of CPU time, or much memory, at the same
   *     time
   */
  public record Pool(Executor threads, int slots) {}

  /** Which batches go to the readers. A batch is cold if recent reads have waited for the disk. */
  public enum Policy {
    NEVER,
    COLD,
    COLD_OR_LARGE,
    ALWAYS
  }
}
