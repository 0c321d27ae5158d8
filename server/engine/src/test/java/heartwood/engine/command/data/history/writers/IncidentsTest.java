package heartwood.engine.command.data.history.writers;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.history.writers.Shop.Cause;
import heartwood.engine.command.data.history.writers.WritersRig.Fields;
import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Plants incidents in seeded traffic, and runs the undo of their rows. The oracle knows only which
 * writes were good. {@code -Dincidents.seeds=…} and {@code -Dincidents.firstSeed=…} choose the
 * seeds.
 */
class IncidentsTest {
  private static final int SEEDS = Sizes.of("incidents.seeds", 2, 34);
  private static final long FIRST_SEED = Long.getLong("incidents.firstSeed", 1);

  /** The length of the interval: replayed quickly, or at its real speed. */
  private static final long[] INTERVAL_MILLIS = {5_000, 120_000, 3_600_000};

  private static final List<Cause> INCIDENTS =
      List.of(Cause.SCRIPT, Cause.DEPLOY, Cause.RESTART, Cause.CLEANUP);

  /** A string, or a field of a hash. */
  private record Unit(String key, String field) {}

  private record Version(Cause cause, String value) {}

  @Test
  void incidentsAreAmongTheFirstFiveRowsAndTheirUndoLosesNoGoodWrite() {
    List<String> missed = new ArrayList<>();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      Trial trial = new Trial(seed, incidentsOf(seed), false);
      List<Fields> rows = trial.list.rowsWithUndo();
      Map<Cause, Fields> found = new EnumMap<>(Cause.class);
      for (Cause each : trial.revisions.keySet()) {
        rows.stream()
            .filter(row -> trial.isOf(each, row))
            .findFirst()
            .ifPresent(row -> found.put(each, row));
      }

      trial.undoAndCompare(found);

      if (found.size() < trial.revisions.size()
          || found.values().stream().anyMatch(row -> rows.indexOf(row) >= 5)) {
        missed.add("seed " + seed + " has " + trial.revisions.keySet() + ": " + summaries(rows));
      }
    }
    System.out.printf(
        "all incidents were found in %d of %d seeds %s%n", SEEDS - missed.size(), SEEDS, missed);
    assertThat(missed).hasSizeLessThanOrEqualTo(SEEDS / 20);
  }

  /** Every other seed has one incident, and the others have two, three or all four. */
  private static Set<Cause> incidentsOf(long seed) {
    Set<Cause> incidents = EnumSet.noneOf(Cause.class);
    long count = seed % 2 == 0 ? 1 : 2 + seed / 2 % 3;
    for (int i = 0; i < count; i++) {
      incidents.add(INCIDENTS.get((int) ((seed / 2 + i) % INCIDENTS.size())));
    }
    return incidents;
  }

  @Test
  void healthyTrafficWithARollingDeployFitsOneScreen() {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + Math.max(2, SEEDS / 2); seed++) {
      Fields list = new Trial(seed, Set.of(), true).list;
      List<String> rows = summaries(list.rows());

      assertThat(list.rowsWithUndo()).as("seed %d: %s", seed, rows).hasSizeBetween(1, 3);
      assertThat(rows)
          .as("seed %d", seed)
          .hasSizeLessThanOrEqualTo(8)
          .anyMatch(row -> row.startsWith("addresses"));
    }
  }

  private static List<String> summaries(List<Fields> rows) {
    return rows.stream().map(Fields::summary).toList();
  }

  /** One seed, after its writes. */
  private static final class Trial {
    final Fields list;

    /** The revisions of each incident. */
    final Map<Cause, List<Long>> revisions = new EnumMap<>(Cause.class);

    private final long seed;
    private final WritersRig rig = new WritersRig();
    private final Map<Unit, List<Version>> versions = new HashMap<>();

    Trial(long seed, Set<Cause> incidents, boolean hasRollingDeploy) {
      this.seed = seed;
      long millis = INTERVAL_MILLIS[(int) (seed / 8 % INTERVAL_MILLIS.length)];
      for (Shop.Write write : new Shop(seed, incidents, hasRollingDeploy).writes()) {
        long revision = rig.write((long) (write.time() * millis), write.sender(), write.lines());
        boolean changes = false;
        for (String line : write.lines().split("; ", -1)) {
          changes |= remember(write.cause(), line.split(" ", -1));
        }
        if (changes && write.cause() != Cause.GOOD) {
          revisions.computeIfAbsent(write.cause(), each -> new ArrayList<>()).add(revision);
        }
      }
      list = rig.writers(2 * millis, 3 * millis, "");
    }

    /** Returns whether it has changed a unit. A deletion of what is absent is no write. */
    private boolean remember(Cause cause, String[] words) {
      return switch (words[0]) {
        case "SET" -> set(new Unit(words[1], ""), cause, words[2]);
        case "DEL", "UNLINK" -> set(new Unit(words[1], ""), cause, "nil");
        case "HDEL" -> set(new Unit(words[1], words[2]), cause, "nil");
        case "HSET" -> {
          for (int i = 2; i < words.length; i += 2) {
            set(new Unit(words[1], words[i]), cause, words[i + 1]);
          }
          yield true;
        }
        default -> false;
      };
    }

    private boolean set(Unit unit, Cause cause, String value) {
      List<Version> all =
          versions.computeIfAbsent(
              unit, each -> new ArrayList<>(List.of(new Version(Cause.GOOD, "nil"))));
      return !value.equals(all.get(all.size() - 1).value) && all.add(new Version(cause, value));
    }

    /** A user takes a row for an incident if it begins and ends with the incident's writes. */
    boolean isOf(Cause incident, Fields row) {
      List<Long> own = revisions.getOrDefault(incident, List.of());
      return own.contains(row.number("first")) && own.contains(row.number("last"));
    }

    void undoAndCompare(Map<Cause, Fields> rows) {
      Set<String> named = new HashSet<>();
      rows.forEach(
          (incident, row) -> {
            assertThat(row.number("writes"))
                .as("seed %d: %s", seed, row.summary())
                .isGreaterThanOrEqualTo(500);
            named.addAll(rig.undo(row));
          });
      versions.forEach(
          (unit, all) -> {
            Version last = all.get(all.size() - 1);
            Version right =
                all.stream()
                    .filter(each -> !rows.containsKey(each.cause))
                    .reduce((one, later) -> later)
                    .orElseThrow();
            // A named key may keep its bad value, but a good write must never be lost.
            Stream<Version> allowed =
                named.contains(unit.key)
                    ? all.stream().skip(all.lastIndexOf(right))
                    : Stream.of(right);
            assertThat(read(unit))
                .as("seed %d: %s, last %s", seed, unit, last)
                .isIn(allowed.map(Version::value).toList());
          });
    }

    private String read(Unit unit) {
      return WritersRig.unquoted(
          rig.server.ask(
              unit.field.isEmpty() ? "GET " + unit.key : "HGET " + unit.key + " " + unit.field));
    }
  }
}
