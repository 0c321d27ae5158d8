package heartwood.server.command.data.history.merge;

import static heartwood.server.command.data.history.merge.KeyValue.number;
import static heartwood.server.command.data.history.merge.KeyValue.unquoted;
import static java.util.Objects.requireNonNull;

import heartwood.server.command.data.history.merge.UndoSequence.Step;
import heartwood.server.command.data.history.merge.UndoSequence.Undo;
import heartwood.server.command.data.history.merge.UndoSequence.Write;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Plays an {@link UndoSequence}. After each undo, it compares each key with a new server that gets
 * only the writes that still count. A step counts unless a later undo that counts has taken it. If
 * two undos have taken a write and one of them is taken back, the write may also return. Not
 * thread-safe.
 */
@NullMarked
final class SequenceOracle {
  private final IncidentServer server = new IncidentServer();
  private final List<Step> played = new ArrayList<>();

  /** The revision after each step. */
  private final TreeMap<Integer, Long> revisions = new TreeMap<>();

  /** History cannot see these writes, because they changed nothing. */
  private final Set<Step> withoutEffect = new HashSet<>();

  private final Set<String> exempt = new HashSet<>();

  /** The keys that an undo has named, and that no wider undo has judged since. */
  private final Set<String> named = new HashSet<>();

  private final Set<String> everNamed = new HashSet<>();

  /** The keys whose good writes a RESTORE has dropped, as it was told to. */
  private final Set<String> dropped = new HashSet<>();

  /** Returns what each undo has made of each of its keys. */
  List<String> check(List<Step> steps, long seed) {
    List<String> outcomes = new ArrayList<>();
    revisions.put(0, server.write("good", "SET unrelated 1"));
    for (Step step : steps) {
      played.add(step);
      server.data.stampMillis = step.millis();
      server.data.sweepExpired(10_000);
      server.data.endEntry();
      if (step instanceof Undo undo) {
        Set<String> namedNow = run(undo, seed % 3 == 0 ? 300 : 256 << 10);
        for (String key : UndoSequence.KEYS) {
          if (undo.matches(key)) {
            outcomes.add(judge(key, undo, namedNow.contains(key)));
          }
        }
      } else if (!writes(server, (Write) step)) {
        withoutEffect.add(step);
      }
      revisions.put(step.number(), server.data.revision);
    }
    return outcomes;
  }

  private static boolean writes(IncidentServer target, Write write) {
    target.data.stampMillis = write.millis();
    target.data.sweepExpired(10_000); // So that only the command changes revisions.
    target.data.endEntry();
    String question = "TIMELINE REVISION " + write.command().keys().get(0);
    Object before = target.call(question);
    target.data.stampMillis--;
    target.write(write.client(), write.command().line());
    return !target.call(question).equals(before);
  }

  /** Returns the keys that the undo names. */
  private Set<String> run(Undo undo, int sliceBytes) {
    String author = undo.author();
    String options =
        "TO @%d UNTIL @%d ONCONFLICT %s %s"
            .formatted(
                requireNonNull(revisions.floorEntry(undo.to())).getValue(),
                requireNonNull(revisions.floorEntry(undo.until())).getValue(),
                undo.policy(),
                author.matches("[a-z]+") ? "CLIENT " + author : author);
    Set<String> keys = new HashSet<>();
    for (List<?> result : server.results(undo.pattern(), options, sliceBytes)) {
      if (number(result.get(4)) > 0 || unquoted(result.get(1)).equals("expired")) {
        keys.add(unquoted(result.get(0)));
      }
    }
    return keys;
  }

  private String judge(String key, Undo undo, boolean isNamed) {
    List<Step> own = played.stream().filter(step -> concerns(step, key)).toList();
    Map<String, Object> expected = replay(key, own, undo.millis(), write -> isNotTaken(write, own));
    Map<String, Object> actual = server.read(key);
    boolean isRight =
        actual.equals(expected)
            || actual.equals(replay(key, own, undo.millis(), write -> isNotRemoved(write, own)));
    if (isNamed && undo.policy().equals("RESTORE")) {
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
    IncidentServer replay = new IncidentServer();
    for (Step step : steps) {
      if (step instanceof Write write
          && counts.test(write)
          && writes(replay, write)
          && withoutEffect.contains(write)) {
        exempt.add(key);
      }
    }
    replay.data.stampMillis = millis;
    return replay.read(key);
  }
}
