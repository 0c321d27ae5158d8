package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.data.history.merge.KeyValue.number;

import heartwood.storage.version.VersionedStore;
import heartwood.testsupport.commands.Incident;
import heartwood.testsupport.commands.Incident.Command;
import heartwood.testsupport.commands.Incident.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Undoes the bad writer of an incident, and compares the result with a server that got only the
 * good writes. It knows what an undo promises, and none of its rules. Not thread-safe.
 */
final class ReplayOracle {
  /** What has happened before the undo that is judged. */
  enum Prelude {
    NONE,
    REPEATED,
    WIDENED,
    INTERRUPTED;

    static Prelude of(long seed) {
      return values()[new SplittableRandom(-seed).nextInt(values().length)];
    }
  }

  private final BadWriter writer;
  private final long upgradeMillis;
  private IncidentServer damaged;
  private final IncidentServer replay = new IncidentServer();

  /** Gets all commands one by one, to show what each did inside its transaction. */
  private final IncidentServer probe = new IncidentServer();

  private final Set<String> keys = new TreeSet<>();

  /** The keys under one of the two exceptions that history cannot see. */
  private final Set<String> exempt = new HashSet<>();

  /** The units that good writes have named, by key. */
  private final Map<String, Set<String>> touched = new HashMap<>();

  private final List<Command> badMoves = new ArrayList<>();
  private final Map<String, String> named = new HashMap<>();
  private boolean hasPrelude = true;
  private boolean judgesPlans;
  private int lastVersion = VersionedStore.LAST_RULES;

  ReplayOracle() {
    this(BadWriter.NAME, 0);
  }

  /**
   * @param upgradeMillis the writes up to this time run in cluster version 10
   */
  ReplayOracle(BadWriter writer, long upgradeMillis) {
    this.writer = writer;
    this.upgradeMillis = upgradeMillis;
    damaged = upgradeMillis == 0 ? new IncidentServer() : new IncidentServer(10);
  }

  /** Judges only one undo: a planned one, or that of cluster version 12 in its place. */
  ReplayOracle withoutPrelude(boolean isPlan) {
    hasPrelude = false;
    judgesPlans = isPlan;
    return isPlan ? this : heldAtVersion12();
  }

  ReplayOracle heldAtVersion12() {
    lastVersion = 12;
    damaged = upgradeMillis == 0 ? new IncidentServer(lastVersion) : damaged;
    return this;
  }

  /** Returns what became of each key: intact, restored, exempt, or how it was named. */
  List<String> check(List<Write> writes, long seed) {
    long to = damaged.data.revision;
    long until = to;
    for (Write write : writes) {
      run(write);
      to = write.millis() < Incident.START_MILLIS ? damaged.data.revision : to;
      until = write.isBad() || seed % 3 == 0 ? damaged.data.revision : Math.max(to, until);
    }
    Stream.of(damaged, replay, probe).forEach(each -> each.data.stampMillis = Incident.END_MILLIS);
    if (seed % 5 < 2) {
      damaged.data.sweepExpired(10_000);
      damaged.data.endEntry();
    }
    Set<Object> jobs = jobsOf(damaged);
    jobs.retainAll(jobsOf(replay));

    damaged.upgradeTo(lastVersion);
    damaged.connect(Origin.A1); // The operator uses a connection of the bad writer.
    undo(to, until, writer.options(writes), seed);

    jobs.removeAll(jobsOf(damaged));
    require(jobs.isEmpty() || !exempt.isEmpty(), "the only copy is deleted: " + jobs);
    return keys.stream().map(this::judge).toList();
  }

  private void run(Write write) {
    damaged.data.stampMillis = write.millis();
    Set<String> unchanged = absentKeys(damaged, write);
    if (write.millis() > upgradeMillis) {
      damaged.upgradeTo(lastVersion);
    }
    damaged.connect(writer.originOf(write));
    damaged.runAtomically(writer.clientOf(write), write);
    if (!write.isBad() && write.commands().size() > 1) {
      // A transaction that creates a key and deletes it again has changed nothing either.
      unchanged.retainAll(absentKeys(damaged, write));
      unchanged.removeAll(absentKeys(replay, write));
      exempt.addAll(unchanged);
    }
    for (IncidentServer server : List.of(probe, replay)) {
      server.data.stampMillis = write.millis();
      server.data.sweepExpired(10_000); // So that only commands change revisions.
    }
    for (Command command : write.commands()) {
      keys.addAll(command.keys());
      if (!write.isBad()) {
        runGood(command);
      } else if (probe.writes(command) && command.isMove()) {
        badMoves.add(command);
      }
      for (String key : command.keys()) {
        if (!write.isBad() && write.millis() >= Incident.START_MILLIS) {
          touched.computeIfAbsent(key, any -> new HashSet<>()).addAll(List.of(command.units()));
          if (command.line().startsWith("PEXPIREAT")
              && number(command.words().get(2)) < Incident.END_MILLIS) {
            touched.put(key, new HashSet<>(Set.of(Incident.ANY))); // It removes every unit.
          }
        }
      }
    }
  }

  private static Set<String> absentKeys(IncidentServer server, Write write) {
    return write.commands().stream()
        .flatMap(each -> each.keys().stream())
        .filter(key -> server.call("TYPE " + key).equals("none"))
        .collect(Collectors.toCollection(HashSet::new));
  }

  private void runGood(Command command) {
    String target = command.target();
    for (String key : target == null ? List.<String>of() : command.keys()) {
      if (!key.equals(target) && (exempt.contains(key) || isDamaged(key))) {
        exempt.add(target); // Its value is computed from a damaged one under another key.
      } else if (!probe.call("TYPE " + key).equals(replay.call("TYPE " + key))
          && replay.call("TYPE " + key).equals("string")) {
        exempt.addAll(command.keys()); // The damaged type decides whether the others change.
      }
    }
    if (command.line().equals("FLUSHDB")) {
      command.keys().forEach(key -> runGood(new Command("DEL " + key)));
    } else {
      boolean hasWritten = probe.writes(command);
      if (replay.writes(command) && !hasWritten) {
        exempt.addAll(command.keys()); // The command changed nothing.
      }
    }
  }

  private boolean isDamaged(String key) {
    return !probe.read(key).equals(replay.read(key));
  }

  /** The last undo must keep the promise, whatever undos came before it. */
  private void undo(long to, long until, String selector, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    boolean isInSmallSteps = seed % 4 == 1 || seed % 4 == 2;
    int sliceBytes = isInSmallSteps ? 300 : 256 << 10;
    String options =
        selector
            + " ONCONFLICT "
            + (random.nextBoolean() ? "MERGE" : "SUBTRACT")
            + (isInSmallSteps ? " COUNT 1" : "");
    String whole = "TO @" + to + " UNTIL @" + until + options;
    if (judgesPlans) {
      named.putAll(new PlanRunner(damaged).undo(keys, whole));
      return;
    }
    switch (hasPrelude ? Prelude.of(seed) : Prelude.NONE) {
      case NONE -> {}
      case REPEATED -> {
        // The data before the incident was written with the same commands.
        boolean isSame = random.nextBoolean() || writer == BadWriter.COMMANDS;
        damaged.undo(isSame ? whole : "TO @1 UNTIL @" + until + options, sliceBytes);
      }
      case WIDENED -> {
        long late = random.nextLong(to, until + 1);
        long early = random.nextBoolean() ? until : random.nextLong(late, until + 1);
        damaged.undo("TO @" + late + " UNTIL @" + early + options, sliceBytes);
      }
      case INTERRUPTED -> {
        damaged.rewind("REWIND MATCH * " + whole + " COUNT 1", sliceBytes);
        damaged.rewind("REWIND MATCH * " + whole, 300, () -> random.nextInt(8) > 0);
      }
    }
    named.putAll(
        damaged.undo(
            random.nextBoolean()
                ? whole
                : "TO @" + to + " UNTIL @" + damaged.data.revision + options,
            sliceBytes));
  }

  private Set<Object> jobsOf(IncidentServer server) {
    Set<Object> jobs = new HashSet<>();
    for (String key : keys) {
      if (server.call("LRANGE " + key + " 0 -1") instanceof List<?> elements) {
        jobs.addAll(elements);
      }
    }
    return jobs;
  }

  private String judge(String key) {
    Map<String, Object> actual = damaged.read(key);
    Map<String, Object> expected = replay.read(key);
    String values = key + " is " + actual + ", and in the replay " + expected;
    if (exempt.contains(key)) {
      return "exempt";
    } else if (!named.containsKey(key)) {
      require(actual.equals(expected), "wrong and not named: " + values);
      return isDamaged(key) ? "restored" : "intact";
    }
    Set<String> good = touched.getOrDefault(key, Set.of());
    Set<String> held = new HashSet<>(); // A job may pass through a key that is left undamaged.
    for (Command move : badMoves) {
      String source = move.keys().get(0);
      if (named.containsKey(source) || held.contains(source)) {
        held.add(move.target());
      }
    }
    if (!held.contains(key) && !good.contains(Incident.ANY)) {
      require(!good.isEmpty(), "named without a good write: " + values);
      Set<String> units = new TreeSet<>(actual.keySet());
      units.addAll(expected.keySet());
      // A string or a list is one unit with its expiry. Each write to a stream touches its head.
      for (String unit : units.contains(KeyValue.WHOLE) ? Set.<String>of() : units) {
        require(
            good.contains(unit)
                || unit.equals("head")
                || Objects.equals(actual.get(unit), expected.get(unit)),
            "not restored: " + unit + " of " + values);
      }
    }
    if ("overwritten".equals(named.get(key))) {
      return actual.equals(expected) ? "overwritten" : "overwritten and different";
    }
    return actual.equals(expected) ? "named needlessly" : "named";
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new AssertionError(message);
    }
  }
}
