package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.data.history.merge.KeyValue.number;
import static heartwood.engine.command.data.history.merge.KeyValue.unquoted;
import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Replies;
import heartwood.engine.command.data.history.merge.UndoSequence.Step;
import heartwood.engine.command.data.history.merge.UndoSequence.Undo;
import heartwood.engine.command.data.history.merge.UndoSequence.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Plays an {@link UndoSequence}. After each undo, it compares each key with a new server that gets
 * only the writes that still count. A step counts unless a later undo that counts has taken it. If
 * two undos have taken a write and one of them is taken back, the write may also return. Not
 * thread-safe.
 */
@NullMarked
final class SequenceOracle {
  private final IncidentServer server;
  private final List<Step> played = new ArrayList<>();

  /** The revision after each step. */
  private final TreeMap<Integer, Long> revisions = new TreeMap<>();

  /** History cannot see these writes, because they changed nothing in that key. */
  private final Set<Map.Entry<Step, String>> withoutEffect = new HashSet<>();

  private final Set<String> exempt = new HashSet<>();

  /** The keys that an undo has named, and that no wider undo has judged since. */
  private final Set<String> named = new HashSet<>();

  private final Set<String> everNamed = new HashSet<>();

  /** The keys whose good writes a RESTORE has dropped, as it was told to. */
  private final Set<String> dropped = new HashSet<>();

  /** For each step, what it found in each key. */
  private final Map<Map.Entry<Step, String>, Map<String, Object>> found = new HashMap<>();

  /** What each undo after the first has made of the keys that its damage wrote last. */
  final List<NewDamage> newDamage = new ArrayList<>();

  /**
   * A key that a write of the damage has changed since the last undo, and no other write after it.
   *
   * @param wasRight whether it had no older damage, and no undo had named it
   * @param before its units before that write
   * @param after its units after the undo
   */
  record NewDamage(
      String key,
      Undo undo,
      boolean wasRight,
      boolean isNamed,
      Map<String, Object> before,
      Map<String, Object> after,
      Map<String, Object> replay) {
    /** An undo may repair older damage too. */
    boolean isRestored() {
      return Stream.of(before, after, replay)
          .flatMap(units -> units.keySet().stream())
          .allMatch(
              unit ->
                  Objects.equals(after.get(unit), before.get(unit))
                      || Objects.equals(after.get(unit), replay.get(unit)));
    }
  }

  /** The keys whose old value the last undo has reported as expired. */
  private final Set<String> expired = new HashSet<>();

  /** The keys in which an undo took writes that cancel, and so had nothing to change. */
  private final Set<String> leftAsTheyWere = new HashSet<>();

  /** A server that has run only these writes. */
  private record Replay(IncidentServer server, List<Write> writes) {}

  /** The last replay of each key. The next one continues it if it begins with the same writes. */
  private final Map<String, Replay> replays = new HashMap<>();

  /** The cluster is upgraded after this step. */
  private final int lastOldStep;

  SequenceOracle(int clusterVersion) {
    this(clusterVersion, Integer.MAX_VALUE);
  }

  SequenceOracle(int clusterVersion, int lastOldStep) {
    server = new IncidentServer(clusterVersion);
    this.lastOldStep = lastOldStep;
  }

  /** Returns what each undo has made of each of its keys. */
  List<String> check(List<Step> steps, long seed) {
    List<String> outcomes = new ArrayList<>();
    revisions.put(0, server.write("good", "SET unrelated 1"));
    for (Step step : steps) {
      played.add(step);
      if (step.number() > lastOldStep) {
        server.upgrade();
      }
      server.data.stampMillis = step.millis();
      server.data.sweepExpired(10_000);
      server.data.endEntry();
      if (step instanceof Undo undo) {
        expired.clear();
        UndoSequence.KEYS.forEach(key -> found.put(Map.entry(step, key), server.read(key)));
        Set<String> namedNow = run(undo, seed % 3 == 0 ? 300 : 256 << 10);
        namedNow.addAll(expired);
        for (String key : UndoSequence.KEYS) {
          if (undo.matches(key)) {
            outcomes.add(judge(key, undo, namedNow.contains(key)));
          }
        }
      } else {
        List<String> keys = ((Write) step).command().keys();
        keys.forEach(key -> found.put(Map.entry(step, key), server.read(key)));
        List<String> written = writes(server, (Write) step);
        keys.stream()
            .filter(key -> !written.contains(key))
            .forEach(key -> withoutEffect.add(Map.entry(step, key)));
      }
      revisions.put(step.number(), server.data.revision);
    }
    return outcomes;
  }

  /** Returns the keys that the write has changed. */
  private static List<String> writes(IncidentServer target, Write write) {
    target.data.stampMillis = write.millis();
    target.data.sweepExpired(10_000); // So that only the command changes revisions.
    target.data.endEntry();
    Map<String, Object> before = new HashMap<>();
    write.command().keys().forEach(key -> before.put(key, target.call("TIMELINE REVISION " + key)));
    target.data.stampMillis--;
    target.connect(write.origin()); // The next undo uses this connection too.
    target.write(write.client(), write.command().line());
    return before.keySet().stream()
        .filter(key -> !target.call("TIMELINE REVISION " + key).equals(before.get(key)))
        .toList();
  }

  /** Returns the keys in which the undo finds conflicts. */
  private Set<String> run(Undo undo, int sliceBytes) {
    long to = requireNonNull(revisions.floorEntry(undo.to())).getValue();
    if (undo.policy().equals(UndoSequence.PLAIN)) {
      String keys = String.join(" ", UndoSequence.KEYS);
      Replies.list(server.rewind("REWIND " + keys + " TO @" + to, sliceBytes)).stream()
          .map(Replies::list)
          .filter(result -> unquoted(result.get(1)).equals("expired"))
          .forEach(result -> expired.add(unquoted(result.get(0))));
      return new HashSet<>();
    }
    String author = undo.author();
    String options =
        "TO @%d UNTIL @%d ONCONFLICT %s %s"
                .formatted(
                    to,
                    requireNonNull(revisions.floorEntry(undo.until())).getValue(),
                    undo.policy(),
                    author.matches("[a-z]+") ? "CLIENT " + author : author)
            + undo.selector();
    Set<String> keys = new HashSet<>();
    for (List<?> result : server.results(undo.pattern(), options, sliceBytes)) {
      if (unquoted(result.get(1)).equals("expired")) {
        expired.add(unquoted(result.get(0)));
      } else if (number(result.get(4)) > 0) {
        keys.add(unquoted(result.get(0)));
      }
    }
    return keys;
  }

  private String judge(String key, Undo undo, boolean isNamed) {
    List<Step> own =
        played.stream()
            .filter(step -> concerns(step, key))
            .filter(step -> step instanceof Write || !withoutEffect.contains(Map.entry(step, key)))
            .toList();
    Map<String, Object> expected = replay(key, own, undo.millis(), write -> isNotTaken(write, own));
    Map<String, Object> actual = server.read(key);
    boolean isRight =
        actual.equals(expected)
            || actual.equals(replay(key, own, undo.millis(), write -> isNotRemoved(write, own)));
    maybeAddNewDamage(key, undo, own, isNamed, expected);
    boolean isUnchanged = actual.equals(found.get(Map.entry(undo, key)));
    if (isUnchanged && hasOpenWrite(undo, own, key)) {
      leftAsTheyWere.add(key);
    }
    if (isUnchanged && undo.policy().equals(UndoSequence.PLAIN)) {
      withoutEffect.add(Map.entry(undo, key)); // It is not recorded, so it leaves no trace.
    }
    // A plain REWIND counts as a good write, so no later undo looks behind it.
    boolean hides = undo.policy().equals(UndoSequence.PLAIN) && (isNamed || named.contains(key));
    if (hides || (isNamed && undo.policy().equals("RESTORE"))) {
      dropped.add(key);
    }
    if (isWidest(undo, own) && !dropped.contains(key)) {
      named.remove(key);
    } else if (everNamed.contains(key)
        && own.stream().anyMatch(step -> step instanceof Undo && undo.takes(step))) {
      named.add(key); // It may go back to a value that was named.
    }
    boolean wasNamed = named.contains(key);
    if (isNamed) {
      named.add(key);
      everNamed.add(key);
    }
    if (exempt.contains(key)) {
      return "exempt";
    } else if (isRight) {
      return isNamed ? "named needlessly" : "right";
    } else if (isNamed || wasNamed) {
      return isNamed ? "named" : "named before";
    }
    throw new AssertionError(
        "after step %d, %s is %s and not named; the replay has %s"
            .formatted(undo.number(), key, actual, expected));
  }

  private void maybeAddNewDamage(
      String key, Undo undo, List<Step> own, boolean isNamed, Map<String, Object> expected) {
    List<Step> older = own.subList(0, own.size() - 1);
    int lastUndo = older.size() - 1;
    while (lastUndo >= 0 && older.get(lastUndo) instanceof Write) {
      lastUndo--;
    }
    List<Step> damage =
        older.stream()
            .skip(lastUndo + 1L)
            .filter(step -> !withoutEffect.contains(Map.entry(step, key)))
            .dropWhile(step -> !undo.takes(step))
            .toList();
    if (lastUndo < 0
        || damage.isEmpty()
        || !damage.stream().allMatch(undo::takes)
        || exempt.contains(key)) {
      return;
    }
    Map<String, Object> before = requireNonNull(found.get(Map.entry(damage.get(0), key)));
    boolean hasExpired =
        before.values().stream()
            .anyMatch(
                each ->
                    each instanceof KeyValue.Unit unit
                        && unit.expiry() != KeyValue.NEVER
                        && unit.expiry() <= undo.millis());
    List<Step> earlier = older.subList(0, older.indexOf(damage.get(0)));
    boolean wasRight =
        !named.contains(key) && !leftAsTheyWere.contains(key) && !hasOpenWrite(undo, earlier, key);
    // RESTORE goes back before the older damage too, and drops the good writes since.
    if (!hasExpired
        && !(undo.author().equals(UndoSequence.ANYONE)
            && undo.selector().equals(SelectedSequence.Selector.NONE)
            && expired.contains(key))
        && (wasRight || !undo.policy().equals("RESTORE"))) {
      newDamage.add(
          new NewDamage(key, undo, wasRight, isNamed, before, server.read(key), expected));
    }
  }

  /** Whether an undo is the first to take one of these writes. */
  private boolean hasOpenWrite(Undo undo, List<Step> steps, String key) {
    List<Step> others = steps.stream().filter(step -> !step.equals(undo)).toList();
    return others.stream()
        .filter(step -> undo.takes(step) && !withoutEffect.contains(Map.entry(step, key)))
        .anyMatch(step -> step instanceof Write write && isNotTaken(write, others));
  }

  private static boolean concerns(Step step, String key) {
    return step instanceof Write write
        ? write.command().keys().contains(key)
        : ((Undo) step).matches(key);
  }

  /** Whether an undo takes each write that an earlier one has taken. It must then name the key. */
  private static boolean isWidest(Undo undo, List<Step> steps) {
    return steps.stream()
        .filter(step -> step instanceof Write && !undo.takes(step))
        .noneMatch(
            write -> steps.stream().anyMatch(by -> by instanceof Undo it && it.takes(write)));
  }

  private static boolean isNotTaken(Write write, List<Step> steps) {
    List<Step> left = new ArrayList<>(steps);
    for (int i = steps.size() - 1; i >= 0; i--) {
      if (steps.get(i) instanceof Undo undo && left.contains(undo)) {
        left.removeIf(undo::takes);
      }
    }
    return left.contains(write);
  }

  /** In this reading, an undo that found a write undone does not keep it so. */
  private static boolean isNotRemoved(Write write, List<Step> steps) {
    List<Undo> changes = new ArrayList<>(); // They remove and restore the write in turn.
    for (Step step : steps) {
      if (step instanceof Undo undo) {
        int kept = changes.size();
        while (kept > 0 && undo.takes(changes.get(kept - 1))) {
          kept--;
        }
        boolean counts = !undo.takes(write) && kept % 2 == 0;
        if (counts != (changes.size() % 2 == 0)) {
          changes.add(undo);
        }
      }
    }
    return changes.size() % 2 == 0;
  }

  private Map<String, Object> replay(
      String key, List<Step> steps, long millis, Predicate<Write> counts) {
    List<Write> wanted =
        steps.stream()
            .filter(Write.class::isInstance)
            .map(Write.class::cast)
            .filter(counts)
            .toList();
    Replay last = replays.get(key);
    if (last == null || Collections.indexOfSubList(wanted, last.writes()) != 0) {
      last = new Replay(new IncidentServer(), List.of());
    }
    IncidentServer replay = last.server();
    for (Write write : wanted.subList(last.writes().size(), wanted.size())) {
      if (writes(replay, write).contains(key)
          && withoutEffect.contains(Map.<Step, String>entry(write, key))) {
        exempt.add(key);
      }
    }
    replays.put(key, new Replay(replay, wanted));
    replay.data.stampMillis = millis;
    return replay.read(key);
  }
}
