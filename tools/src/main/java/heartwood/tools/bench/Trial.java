package heartwood.tools.bench;

import heartwood.resp.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** All rounds of one load in one shape on one server, with its restarts. Confined to one thread. */
final class Trial {
  /** A cold server warms up its JIT on so few keys that its files stay cold. */
  private static final long COLD_WARM_UP_KEYS = 100;

  private final Target target;
  private final Load load;
  private final Concurrency shape;
  private final BenchSettings settings;
  private final KeyChoice keys;
  private final List<Measurement> rounds = new ArrayList<>();

  private @Nullable Usage usageAfterRound;
  private double keyBytes = Double.NaN;
  private double historyBytesBefore = Double.NaN;
  private double restartSeconds = Double.NaN;

  Trial(Target target, Load load, Concurrency shape, BenchSettings settings, KeyChoice keys) {
    this.target = target;
    this.load = load;
    this.shape = shape;
    this.settings = settings;
    this.keys = keys;
  }

  /** Call it before the first round. */
  void begin() {
    if (restarts(Restart.CHECKPOINT)) {
      started().restart();
      historyBytesBefore = historyBytes();
      if (!Double.isNaN(historyBytesBefore)
          && target.call("DBSIZE") instanceof Reply.IntegerReply count) {
        keyBytes = (target.info("history", "state_bytes") - historyBytesBefore) / count.value();
      }
    }
  }

  /** Runs the load without measuring it. Call it before {@link #begin}. */
  void warmUp(long seed, Duration duration) {
    new LoadRun(target, load, shape, settings, keys).run(seed, Duration.ZERO, duration);
  }

  /** Runs the next round. */
  Measurement measure(long seed) {
    chargeLastRound();
    Duration warmUp = settings.warmUp();
    if (restarts(Restart.COLD)) {
      started().restartCold();
      KeyChoice few = KeyChoice.uniform(Math.min(COLD_WARM_UP_KEYS, settings.keys()));
      new LoadRun(target, load, shape, settings, few).run(~seed, Duration.ZERO, warmUp);
      warmUp = Duration.ZERO;
    }
    Measurement measured =
        new LoadRun(target, load, shape, settings, keys).run(seed, warmUp, settings.duration());
    rounds.add(measured);
    // The kill must follow at once. An idle server would checkpoint, and have nothing to replay.
    if (restarts(Restart.KILL) && rounds.size() == settings.rounds()) {
      restartSeconds = started().killAndRestart(restarts(Restart.COLD));
    } else {
      usageAfterRound = Usage.of(target.processes());
    }
    return measured;
  }

  /** A server finishes checkpoints and compactions while the others have their turn. */
  void chargeLastRound() {
    if (usageAfterRound != null) {
      int last = rounds.size() - 1;
      rounds.set(
          last, rounds.get(last).withLaterUsage(usageAfterRound, Usage.of(target.processes())));
      usageAfterRound = null;
    }
  }

  List<Measurement> rounds() {
    return rounds;
  }

  /** Call it after the last round. */
  Footprint end() {
    double historyBytes = Double.NaN;
    if (restarts(Restart.CHECKPOINT)) {
      started().restart();
      long requests = rounds.stream().mapToLong(Measurement::executed).sum();
      historyBytes = (historyBytes() - historyBytesBefore) / requests;
    }
    return new Footprint(target.fileBytes(), keyBytes, historyBytes, restartSeconds);
  }

  private double historyBytes() {
    return target instanceof HeartwoodServer ? target.info("history", "history_bytes") : Double.NaN;
  }

  private boolean restarts(Restart reason) {
    return settings.restarts().contains(reason);
  }

  /** The command line refuses restarts of a server that was running already. */
  private StartedServer started() {
    return (StartedServer) target;
  }
}
