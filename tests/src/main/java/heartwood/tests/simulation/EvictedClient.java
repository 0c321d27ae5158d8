package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.simulation.SimClient;
import heartwood.simulation.Simulation;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * A client that overfills a small cache beside other keys, renames, moves and flushes them, and
 * changes the cache's settings. Only a cache key may vanish, never inside a script, and none may
 * come back. Confined to the simulation.
 *
 * <p>It has four keys of each kind in two databases, and knows a value by its length. The first
 * database is never a cache, and neither is the prefix {@code order}.
 */
final class EvictedClient extends SimClient {
  private static final List<String> KINDS = List.of("order", "page", "view");
  private static final int KEYS_A_KIND = 4;
  private static final int KEYS_A_DATABASE = KINDS.size() * KEYS_A_KIND;
  private static final int FIRST_DATABASE = 8;
  private static final int MIN_VALUE_BYTES = 2500;

  /**
   * Runs the commands of a step between two looks at all keys, and returns both. It runs once,
   * however often and however late it arrives.
   */
  private static final String STEP =
      """
      local function look()
        local lengths = {}
        for database = 8, 9 do
          redis.call('SELECT', database)
          for _, kind in ipairs({'order', 'page', 'view'}) do
            for i = 0, 3 do lengths[#lengths + 1] = redis.call('STRLEN', '{ev}' .. kind .. i) end
          end
        end
        return table.concat(lengths, ',')
      end
      if (redis.call('HGET', KEYS[1], 'step') or 0) + 0 < ARGV[1] + 0 then
        local before = look()
        redis.call('SELECT', ARGV[2])
        if ARGV[3] == 'SET' then redis.call('SET', ARGV[4], ('v'):rep(ARGV[5]))
        else redis.pcall(unpack(ARGV, 3)) end
        local after = look()
        redis.call('SELECT', 0)
        redis.call('HSET', KEYS[1], 'step', ARGV[1], 'looks', before .. ',' .. after)
      end
      return redis.call('HGET', KEYS[1], 'looks')
      """;

  private final RetryingSender line;

  /** The length of each key after the last step; 0 if it was absent. */
  private int[] lengths = new int[2 * KEYS_A_DATABASE];

  private int stepCount;

  EvictedClient(Simulation simulation, KeyspaceWorkload workload) {
    super(simulation);
    long patienceMicros = 100_000 + random.skewedUpTo(simulation.plan().maxPatienceMicros());
    line = new RetryingSender(simulation, workload, patienceMicros, this::isActive);
    set("cache-keys", "{ev}page*", () -> set("cache-max-bytes", "10k", this::next));
  }

  /** Four seeds in 37 have this client. */
  static boolean isIn(long seed) {
    return Math.floorMod(seed, 37) >= 33;
  }

  @Override
  protected void ask() {
    line.ask();
  }

  private void next() {
    int key = random.below(lengths.length);
    int database = key / KEYS_A_DATABASE;
    int first = database * KEYS_A_DATABASE;
    int choice = random.below(24);
    switch (choice) {
      case 0 ->
          set("cache-keys", oneOf("{ev}page*", "{ev}page* {ev}view*", "{ev}view*"), this::next);
      case 1 -> set("cache-databases", oneOf("9", "9", ""), this::next);
      case 2 -> set("cache-max-bytes", oneOf("10k", "10k", "20k", "0"), this::next);
      case 3 ->
          step(database, after -> Arrays.fill(after, first, first + KEYS_A_DATABASE, 0), "FLUSHDB");
      case 4, 5, 6 -> {
        int to = first + random.below(KEYS_A_DATABASE);
        step(database, after -> move(after, key, to), "RENAME", name(key), name(to));
      }
      case 7, 8 -> {
        int to = (key + KEYS_A_DATABASE) % lengths.length;
        Effect effect = after -> move(after, key, after[to] == 0 ? to : key);
        step(database, effect, "MOVE", name(key), "" + (FIRST_DATABASE + 1 - database));
      }
      default -> {
        int length = MIN_VALUE_BYTES + stepCount;
        step(database, after -> after[key] = length, "SET", name(key), "" + length);
      }
    }
  }

  private interface Effect {
    void apply(int[] lengths);
  }

  private static void move(int[] lengths, int from, int to) {
    int length = lengths[from];
    if (length != 0) {
      lengths[from] = 0;
      lengths[to] = length;
    }
  }

  /** Whether a key is one of those that this client writes outside database 0. */
  static boolean isInOtherDatabase(String key) {
    return KINDS.stream().anyMatch(kind -> key.startsWith("{ev}" + kind));
  }

  private static String name(int key) {
    return "{ev}" + KINDS.get(key % KEYS_A_DATABASE / KEYS_A_KIND) + key % KEYS_A_KIND;
  }

  private String oneOf(String... choices) {
    return choices[random.below(choices.length)];
  }

  private void set(String setting, String value, Runnable next) {
    line.ask("evicted", List.of("TIMELINE", "SET", setting, value), reply -> next.run());
  }

  private void step(int database, Effect effect, String... command) {
    Stream<String> head =
        Stream.of("EVAL", STEP, "1", "{ev}", "" + ++stepCount, "" + (FIRST_DATABASE + database));
    line.ask(
        "evicted",
        Stream.concat(head, Stream.of(command)).toList(),
        reply -> {
          judge(reply.substring(reply.indexOf(' ') + 1), effect, List.of(command));
          writes++;
          next();
        });
  }

  private void judge(String reply, Effect effect, List<String> command) {
    int[] looks = Stream.of(reply.split(",", -1)).mapToInt(Integer::parseInt).toArray();
    int[] expected = Arrays.copyOf(looks, lengths.length);
    for (int i = 0; i < lengths.length; i++) {
      int key = i;
      boolean isEvicted = looks[key] == 0 && lengths[key] != 0 && key >= KEYS_A_KIND;
      require(
          isEvicted || looks[key] == lengths[key],
          () -> name(key) + " has " + looks[key] + " bytes, not " + lengths[key]);
      if (isEvicted) {
        simulation.coverage().hit("cache: key evicted");
      }
    }
    effect.apply(expected);
    lengths = Arrays.copyOfRange(looks, lengths.length, looks.length);
    require(Arrays.equals(lengths, expected), () -> "a script with " + command + " saw " + reply);
  }
}
