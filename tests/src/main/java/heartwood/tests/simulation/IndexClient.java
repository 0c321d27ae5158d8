package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.simulation.SimClient;
import heartwood.simulation.Simulation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A client that writes hashes of its own, indexes them, and changes and counts them until the
 * backfill has ended. Then it drops the index with its documents, and begins again. Every count
 * must be exact. Confined to the simulation.
 */
final class IndexClient extends SimClient {
  private static final int KEY_COUNT = 24;

  /** Reading it is so much work that FT.CREATE leaves some keys to the backfill. */
  private static final int PADDING_BYTES = 6000;

  /** Gives a tag to a range of keys. It runs once, however often and however late it arrives. */
  private static final String TAG =
      "if (redis.call('GET', KEYS[1]) or 0) + 0 < ARGV[1] + 0 then "
          + "redis.call('SET', KEYS[1], ARGV[1]) for i = ARGV[3] + 0, ARGV[4] + 0 do "
          + "redis.call('HSET', ARGV[2] .. i, 't', ARGV[5], 'p', (' '):rep(ARGV[6])) "
          + "end end return 1";

  private final RetryingSender line;
  private final Set<Integer> changed = new HashSet<>();
  private long writeCount;

  /** The name of the current index, which is also its prefix. */
  private String index = "";

  IndexClient(Simulation simulation, KeyspaceWorkload workload) {
    super(simulation);
    long patienceMicros = 100_000 + random.skewedUpTo(simulation.plan().maxPatienceMicros());
    line = new RetryingSender(simulation, workload, patienceMicros, this::isActive);
    fill();
  }

  @Override
  protected void ask() {
    line.ask();
  }

  private void fill() {
    index = "{indexed}" + writeCount + ":";
    changed.clear();
    tag(
        0,
        KEY_COUNT - 1,
        "old",
        () -> send("FT.CREATE # PREFIX 1 # SCHEMA t TAG p TAG", reply -> change()));
  }

  private void change() {
    int key = random.below(KEY_COUNT);
    changed.add(key);
    tag(key, key, "new", () -> send("FT.INFO #", info -> count(info.contains(" indexing :1"))));
  }

  private void count(boolean isBackfilling) {
    simulation.coverage().hit(isBackfilling ? "index: in its backfill" : "index: complete");
    expect(
        "FT.SEARCH # @t:{old} LIMIT 0 0",
        "*1 :" + (KEY_COUNT - changed.size()),
        isBackfilling ? this::change : this::drop);
  }

  private void drop() {
    send("FT.DROPINDEX # DD", reply -> expect("KEYS #*", "*0", this::fill));
  }

  private void tag(int first, int last, String tag, Runnable next) {
    line.ask(
        "indexer",
        Stream.of("EVAL", TAG, 1, "{indexed}", ++writeCount, index, first, last, tag, PADDING_BYTES)
            .map(Object::toString)
            .toList(),
        reply -> {
          writes++;
          next.run();
        });
  }

  private void expect(String read, String expected, Runnable next) {
    send(
        read,
        reply -> {
          require(
              reply.equals(expected),
              () -> read + " of " + index + " is " + reply + ", not " + expected);
          reads++;
          next.run();
        });
  }

  /** In the command, # stands for the index. */
  private void send(String command, Consumer<String> onResult) {
    line.ask("indexer", List.of(command.replace("#", index).split(" ", -1)), onResult);
  }
}
