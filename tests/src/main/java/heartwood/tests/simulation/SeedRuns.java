package heartwood.tests.simulation;

import heartwood.engine.command.script.ScriptThread;
import heartwood.server.threads.Daemons;
import heartwood.simulation.Coverage;
import heartwood.simulation.SeededRun;
import heartwood.simulation.Simulation;
import heartwood.simulation.SimulationFailure;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs seeds in order, on one or several threads, and reports its progress every second. Seeds
 * share nothing, so the threads do not change their results.
 *
 * <p>Threads take the seeds in order and finish each one that they have begun. So if several fail,
 * the lowest is reported, independent of the threads. Thread-safe.
 */
final class SeedRuns {
  private static final long NOTE_NANOS = 1_000_000_000L;

  private final LongFunction<? extends SeededRun> simulations;
  private final long first;
  private final long maxSeeds;
  private final long stepsPerSeed;
  private final @Nullable Duration limit;
  private final PrintStream out;
  private final Coverage coverage = new Coverage();
  private final long startNanos = System.nanoTime();
  private long notedNanos = startNanos;
  private long begun;
  private long done;
  private long steps;
  private long writes;
  private long reads;
  private long traceHashes;
  private long cpuNanos;
  private long failedSeed = Long.MAX_VALUE;
  private @Nullable Throwable failure;

  /**
   * @param simulations makes the simulation of a seed
   * @param maxSeeds how many seeds to run at most
   * @param limit after this time no further seed begins; null: no limit
   */
  SeedRuns(
      LongFunction<? extends SeededRun> simulations,
      long first,
      long maxSeeds,
      long stepsPerSeed,
      @Nullable Duration limit,
      PrintStream out) {
    this.simulations = simulations;
    this.first = first;
    this.maxSeeds = maxSeeds;
    this.stepsPerSeed = stepsPerSeed;
    this.limit = limit;
    this.out = out;
  }

  /**
   * Runs the seeds.
   *
   * @throws SimulationFailure the failure of the lowest seed that failed
   * @throws InterruptedException if the waiting thread was interrupted; the running seeds continue
   *     to their end
   */
  void run(int threadCount) throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    for (int number = 1; number < threadCount; number++) {
      threads.add(Daemons.start("seeds-" + number, () -> ScriptThread.run(this::work)));
    }
    ScriptThread.run(this::work);
    for (Thread thread : threads) {
      thread.join();
    }
    end();
  }

  private void work() {
    long seed = next();
    while (seed != Long.MAX_VALUE) {
      long beganNanos = cpuNanosOfThread();
      try {
        SeededRun simulation = simulations.apply(seed);
        Simulation.Result result = simulation.run(stepsPerSeed);
        onDone(result, simulation.coverage(), cpuNanosOfThread() - beganNanos);
      } catch (Throwable e) {
        onFailed(seed, e);
      }
      seed = next();
    }
  }

  /** The next seed; {@code Long.MAX_VALUE} if there is none. */
  private synchronized long next() {
    boolean isLate =
        limit != null && System.nanoTime() - startNanos >= limit.toNanos() && begun > 0;
    return failure != null || isLate || begun == maxSeeds ? Long.MAX_VALUE : first + begun++;
  }

  private synchronized void onDone(Simulation.Result result, Coverage its, long itsCpuNanos) {
    done++;
    cpuNanos += itsCpuNanos;
    steps += result.steps();
    writes += result.acknowledgedWrites();
    reads += result.completedReads();
    traceHashes += result.traceHash();
    coverage.addAll(its);
    if (System.nanoTime() - notedNanos > NOTE_NANOS) {
      notedNanos = System.nanoTime();
      note();
    }
  }

  private synchronized void onFailed(long seed, Throwable its) {
    if (seed < failedSeed) {
      failedSeed = seed;
      failure = its;
    }
  }

  /** Prints the progress. The rate per core counts only the CPU time of the seeds themselves. */
  private void note() {
    String of = maxSeeds == Long.MAX_VALUE ? "" : String.format(" of %,d", maxSeeds);
    out.printf(
        "\r%,d%s seeds, %,d steps (%,.0f/s, %,.0f/s per core), %,d writes and %,d reads checked",
        done,
        of,
        steps,
        steps * 1e9 / (System.nanoTime() - startNanos),
        steps * 1e9 / Math.max(1, cpuNanos),
        writes,
        reads);
    out.flush();
  }

  private synchronized void end() {
    note();
    if (failure instanceof SimulationFailure known) {
      throw known;
    }
    if (failure != null) {
      throw new SimulationFailure("seed " + failedSeed + " fails", failure);
    }
    out.println("\nnothing that must hold was broken; what happened:");
    out.print(coverage);
  }

  /** A hash of all runs. It is equal for the same seeds, independent of order and threads. */
  synchronized long traceHashes() {
    return traceHashes;
  }

  synchronized long done() {
    return done;
  }

  /** The CPU time without compiler and garbage collector. */
  private static long cpuNanosOfThread() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
