package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A shop has three good writes for each one of a bad release. One undo is then compared with a
 * replay without that release. {@code -Ddeploy.seed} chooses another incident.
 */
@Tag("long")
class BadDeployTest {
  private static final int RECORDS = 430;
  private static final int COUNTERS = 20;

  private final SplittableRandom random = new SplittableRandom(Long.getLong("deploy.seed", 1));
  private final IncidentServer damaged = new IncidentServer();
  private final IncidentServer replay = new IncidentServer();

  /** A replay that also lacks the good writes that found no key. They are not in the history. */
  private final IncidentServer recorded = new IncidentServer();

  private final Set<String> hit = new TreeSet<>();
  private final Map<String, Integer> counts = new TreeMap<>();
  private int serial;

  @Test
  void wrongValues() {
    run(
        "wrong values",
        2100,
        () ->
            pick(
                "HSET user:# plan none",
                "HSET user:# plan none",
                "JSON.SET product:# $.price 0",
                "SET session:# junk KEEPTTL",
                "INCRBY sold:% 50",
                "ZINCRBY ranking 500 user#",
                "XADD orders @ total 0"));

    assertThat(count("equal, .*")).isGreaterThanOrEqualTo((int) Math.ceil(0.98 * hit.size()));
    assertThat(count("different, unnamed.*")).isZero();
    assertThat(count("equal, called damaged")).isLessThanOrEqualTo(hit.size() / 50);
  }

  /**
   * A good write that found no key is not in the history, so some keys differ and are not named.
   * Each of them must equal the replay without those writes.
   */
  @Test
  void wrongDeletesAndExpiries() {
    run(
        "wrong deletes and TTLs",
        2800,
        () ->
            pick(
                "DEL user:#",
                "HDEL user:# plan",
                "DEL product:#",
                "EXPIRE product:# 5",
                "DEL session:#",
                "EXPIRE session:# 5",
                "DEL sold:%",
                "ZREM ranking user#"));

    assertThat(count("equal, .*")).isGreaterThan(hit.size() / 2);
    assertThat(count("different, unnamed, as a write found no key")).isPositive();
  }

  private void run(String name, int badWrites, Supplier<String> bad) {
    for (int i = 0; i < RECORDS; i++) {
      writeGood(
          ("HSET user:# plan free city Rome visits 0; SET session:# token EX 900; ZADD ranking 0 user#;"
                  + " JSON.SET product:# $ {\"price\":450,\"stock\":900}; INCR sold:"
                  + i % COUNTERS
                  + "; XADD orders 0-* total 1")
              .replace("#", "" + i));
    }
    long to = damaged.data.revision;
    for (int i = 0; i < badWrites; i++) {
      String line = bad.get();
      hit.add(line.split(" ", -1)[1]);
      damaged.write("bad", line);
      for (int good = 0; good < 3; good++) {
        writeGood(
            pick(
                "HSET user:# plan plan@",
                "HSET user:# city city@",
                "HINCRBY user:# visits 1",
                "JSON.SET product:# $.price @",
                "JSON.NUMINCRBY product:# $.stock -1",
                "SET session:# token@ EX 900",
                "EXPIRE session:# 900",
                "INCR sold:%",
                "ZINCRBY ranking 1 user#",
                "XADD orders @ total 9"));
      }
    }
    Map<String, String> causes =
        damaged.undo(
            "TO @" + to + " UNTIL @" + damaged.data.revision + " CLIENT bad ONCONFLICT SUBTRACT",
            256 << 10);
    for (String key : hit) {
      String cause = causes.get(key);
      String report =
          cause == null
              ? "unnamed"
              : cause.equals("overwritten") ? "listed as overwritten" : "called damaged";
      Map<String, Object> value = damaged.read(key);
      boolean isEqual = value.equals(replay.read(key));
      if (!isEqual && cause == null) {
        assertThat(value).as("%s, which the undo has not named", key).isEqualTo(recorded.read(key));
        report += ", as a write found no key";
      }
      counts.merge((isEqual ? "equal, " : "different, ") + report, 1, Integer::sum);
    }
    System.out.println(name + ": " + hit.size() + " keys hit: " + counts);
  }

  private void writeGood(String line) {
    replay.data.stampMillis = damaged.data.stampMillis;
    recorded.data.stampMillis = damaged.data.stampMillis;
    List.of(damaged, replay).forEach(server -> server.write("good", line));
    // No good write deletes its key. So if the key is missing now, the write has found none.
    if (damaged.call("EXISTS " + line.split(" ", -1)[1]).toString().equals("1")) {
      recorded.write("good", line);
    }
    recorded.data.stampMillis = damaged.data.stampMillis;
  }

  /** In a template, # is a record, % a counter, and @ a new number. */
  private String pick(String... templates) {
    return templates[random.nextInt(templates.length)]
        .replace("#", "" + random.nextInt(RECORDS))
        .replace("%", "" + random.nextInt(COUNTERS))
        .replace("@", "" + ++serial);
  }

  private int count(String pattern) {
    return counts.entrySet().stream()
        .filter(each -> each.getKey().matches(pattern))
        .mapToInt(Map.Entry::getValue)
        .sum();
  }
}
