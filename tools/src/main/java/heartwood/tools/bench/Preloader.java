package heartwood.tools.bench;

import heartwood.resp.Reply;
import heartwood.tools.console.Failure;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Writes the data that loads need to one server. It remembers what it has written, so a run over
 * growing numbers of keys adds only the difference. Confined to one thread.
 */
final class Preloader {
  /** Progress is reported after this many keys. */
  private static final long STEP_KEYS = 500_000;

  private final Target target;
  private final Consumer<String> progress;

  /** For each filling load, the number of keys that have values of {@link #valueBytes}. */
  private final Map<Load, Long> keyCounts = new HashMap<>();

  private int valueBytes;

  Preloader(Target target, Consumer<String> progress) {
    this.target = target;
    this.progress = progress;
  }

  /** Writes what a load needs, and returns the load to run on this server. */
  Load prepare(Load load, BenchSettings settings) {
    Load fill = load.fill();
    if (fill == null) {
      return load;
    }
    if (settings.valueBytes() != valueBytes) {
      valueBytes = settings.valueBytes();
      keyCounts.clear();
    }
    write(load, fill, keyCounts.getOrDefault(fill, 0L), settings);
    keyCounts.merge(fill, settings.keys(), Math::max);
    if (!load.isHistorical()) {
      return load;
    }
    Load historical = load.asOf(revision());
    write(load, fill, 0, settings); // Now each read finds an old version.
    return historical;
  }

  private void write(Load load, Load fill, long firstKey, BenchSettings settings) {
    for (long from = firstKey; from < settings.keys(); from += STEP_KEYS) {
      long to = Math.min(from + STEP_KEYS, settings.keys());
      progress.accept(
          String.format(
              Locale.ROOT,
              "writing keys %,d to %,d for %s: %s…",
              from + 1,
              to,
              load.name(),
              target.name()));
      LoadRun.fill(target, fill, settings, from, to);
    }
  }

  private long revision() {
    if (target.call("TIMELINE", "NOW") instanceof Reply.Array now
        && now.elements().get(0) instanceof Reply.IntegerReply revision) {
      return revision.value();
    }
    throw Failure.failed(target.name() + ": TIMELINE NOW returned no revision");
  }
}
