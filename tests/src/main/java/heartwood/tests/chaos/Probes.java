package heartwood.tests.chaos;

import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Chooses the probes of timer clients, and checks deadlines, WAIT and settings. Thread-safe. */
final class Probes {
  private static final int TTL_MILLIS = 200;

  /** How far log time may be from the clock. */
  private static final int SLACK_MILLIS = 20;

  private static final int RECENT_LOCKS = 2;
  private static final long UNREACHED_BYTES = 1L << 40;

  private record Lock(String key, Probe.Result set) {}

  private final Recorder recorder;
  private final Probe staleRead;
  private final int nodeCount;
  private final boolean readsAtFollowers;
  private final LongSupplier isolatedSinceNanos;
  private final List<Function<Random, Probe>> reads = new ArrayList<>();
  private final List<Function<Random, Probe>> all = new ArrayList<>();
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Integer, Lock> locks = new ConcurrentHashMap<>();

  /** When each value of the setting was acknowledged. */
  private final Map<String, Long> settingNanos = new ConcurrentHashMap<>();

  Probes(
      Recorder recorder, Messages messages, ChaosOptions options, LongSupplier isolatedSinceNanos) {
    this.recorder = recorder;
    this.nodeCount = options.nodeCount();
    this.readsAtFollowers =
        options.reads() == ReadSetup.FOLLOWER || options.reads() == ReadSetup.PRIMARIES;
    this.isolatedSinceNanos = isolatedSinceNanos;
    recorder.expect("deadlines", "WAIT", "CONFIG");
    Tally tally = new Tally(recorder);
    staleRead = tally.staleRead();
    tally.reads().forEach(probe -> reads.add(random -> probe));
    reads.addAll(Collections.nCopies(3, this::getLock));
    all.addAll(reads);
    all.addAll(Collections.nCopies(3, this::setLock));
    all.addAll(Collections.nCopies(3, random -> messages.publish(random.nextInt(3) == 0)));
    tally.others().forEach(probe -> all.add(random -> probe));
    all.addAll(List.of(random -> awaitCopies(), random -> configure()));
  }

  Probe staleRead() {
    return staleRead;
  }

  /** A read of one command, which any port accepts. */
  Probe read(Random random) {
    return reads.get(random.nextInt(reads.size())).apply(random);
  }

  Probe any(Random random) {
    return all.get(random.nextInt(all.size())).apply(random);
  }

  private Probe setLock(Random random) {
    String key = "deadline:" + numbers.incrementAndGet(); // The workload has the keys lock:*.
    int place = random.nextInt(RECENT_LOCKS);
    return new Probe(
        "locks",
        List.of("SET " + key + " mine PX " + TTL_MILLIS),
        result -> {
          if (result.isOk()) {
            locks.put(place, new Lock(key, result));
          }
        });
  }

  /** A lock exists until its earliest possible deadline, and is gone after its latest. */
  private Probe getLock(Random random) {
    Lock lock = locks.get(random.nextInt(RECENT_LOCKS));
    if (lock == null) {
      return setLock(random);
    }
    return new Probe(
        lock.key,
        List.of("GET " + lock.key),
        result -> {
          if (result.isOk() && !(readsAtFollowers && mayHaveGivenUp(result))) {
            long minAgeMillis = (result.invokeNanos() - lock.set.completeNanos()) / 1_000_000;
            long maxAgeMillis = (result.completeNanos() - lock.set.invokeNanos()) / 1_000_000;
            boolean isRight =
                result.last() instanceof Reply.Null
                    ? maxAgeMillis >= TTL_MILLIS - SLACK_MILLIS
                    : minAgeMillis <= TTL_MILLIS + SLACK_MILLIS;
            recorder.check(
                "deadlines",
                isRight,
                "%s, at an age of %d..%d ms".formatted(result, minAgeMillis, maxAgeMillis));
          }
        });
  }

  /** A follower waits only for leader-wait-ms to get a timestamp. */
  private static boolean mayHaveGivenUp(Probe.Result result) {
    return result.completeNanos() - result.invokeNanos() > TimeUnit.SECONDS.toNanos(1);
  }

  /** WAIT must not count a node that has been cut off since before the write. */
  private Probe awaitCopies() {
    return new Probe(
        "WAIT",
        List.of("INCR copied", "WAIT " + (nodeCount - 1) + " 20"),
        result -> {
          if (result.isOk()) {
            boolean isOneCutOff =
                nodeCount > 1 && isolatedSinceNanos.getAsLong() < result.invokeNanos();
            // There is one more follower while a member is being replaced.
            int most = isOneCutOff ? nodeCount - 2 : nodeCount;
            recorder.check("WAIT", Words.number(result.last()) <= most, result);
          }
        });
  }

  /**
   * CONFIG GET must not return a value that was set before the CONFIG SET in front of it. A
   * follower that loses its leader may do so.
   */
  private Probe configure() {
    String value = Long.toString(UNREACHED_BYTES + numbers.incrementAndGet());
    return new Probe(
        "CONFIG",
        List.of(
            "INFO raft",
            "CONFIG SET history-max-bytes " + value,
            "CONFIG GET history-max-bytes",
            "INFO raft"),
        result -> {
          if (result.isOk()) {
            settingNanos.put(value, result.completeNanos());
            Long setNanos = settingNanos.get(Words.text(Words.list(result.reply(2)).get(1)));
            if (setNanos != null && result.isOfOneLeader()) {
              recorder.check("CONFIG", setNanos >= result.invokeNanos(), result);
            }
          }
        });
  }
}
