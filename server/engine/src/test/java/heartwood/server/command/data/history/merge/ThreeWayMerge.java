package heartwood.server.command.data.history.merge;

import static heartwood.server.command.data.history.merge.KeyValue.ABSENT;
import static heartwood.server.command.data.history.merge.KeyValue.EXPIRY;
import static heartwood.server.command.data.history.merge.KeyValue.OBJECT;
import static heartwood.server.command.data.history.merge.KeyValue.WHOLE;
import static heartwood.server.command.data.history.merge.KeyValue.parentOf;

import heartwood.server.command.data.history.merge.KeyValue.Unit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The model: every value that one key had, and the rules of an undo in their plainest form. */
final class ThreeWayMerge {
  /** Stands for all units, even absent ones. A command that removes a whole key writes them. */
  static final String EVERY_UNIT = "*";

  /** The commands that build on the value of a key are all but these. A rewind has no line. */
  private static final String REPLACES_KEY = "|(SET|COPY|RENAME|SUNIONSTORE|SWAPDB) .*";

  private static final String AMENDS_UNITS =
      "(JSON.NUMINCRBY|HINCRBY|ZINCRBY|HPEXPIREAT|HPERSIST|XREADGROUP|XACK|XCLAIM|XGROUP DELCONSUMER) .*";

  enum Policy {
    KEEP,
    RESTORE,
    MERGE
  }

  /** Who wrote a version, and whether the command was REWIND. */
  record Writer(String user, String client, boolean isRewind) {}

  /**
   * @param culprit whose writes are undone; null for everybody's
   */
  record Undo(long to, long until, Policy policy, @Nullable Predicate<Writer> culprit) {}

  /** The whole values of the key in which a unit had its three states. */
  record Conflict(KeyValue before, KeyValue after, KeyValue now) {}

  /**
   * @param conflicts by unit
   */
  record Result(KeyValue value, SortedMap<String, Conflict> conflicts, boolean isRecreated) {}

  /**
   * @param writer null if something has expired
   * @param written the units, and {@link KeyValue#WHOLE}
   */
  private record Version(
      long revision, @Nullable Writer writer, KeyValue value, Set<String> written, String line) {
    boolean amends(String unit, KeyValue old) {
      return unit.equals(WHOLE)
          ? value.exists() && !line.matches(REPLACES_KEY)
          : (!unit.equals(EXPIRY) && line.matches(AMENDS_UNITS))
              || (isArray(old.get(unit)) && isArray(value.get(unit)));
    }

    private static boolean isArray(@Nullable Unit unit) {
      return unit != null && unit.content().toString().startsWith("[\"[");
    }
  }

  private record Damage(KeyValue before, KeyValue after, boolean isEmpty, boolean isWrittenSince) {}

  private final List<Version> versions =
      new ArrayList<>(List.of(new Version(0, null, ABSENT, Set.of(), "")));

  KeyValue now() {
    return versions.get(versions.size() - 1).value;
  }

  KeyValue at(long revision) {
    return versions.get(positionOf(revision)).value;
  }

  private int positionOf(long revision) {
    int position = versions.size() - 1;
    while (versions.get(position).revision > revision) {
      position--;
    }
    return position;
  }

  /**
   * @param rewritten the units that count as written even if they are as before
   */
  void onWritten(long revision, Writer writer, KeyValue value, Set<String> rewritten, String line) {
    Set<String> written = new TreeSet<>(rewritten);
    for (String unit : unitsOf(Stream.of(now(), value))) {
      if (!Objects.equals(now().get(unit), value.get(unit))) {
        written.add(unit);
      }
    }
    if (!written.isEmpty() || !value.equals(now())) {
      written.add(WHOLE);
      versions.add(new Version(revision, writer, value, written, line));
    }
  }

  void onTime(long revision, long nowMillis) {
    KeyValue left = now().at(nowMillis);
    if (!left.equals(now())) {
      versions.add(new Version(revision, null, left, Set.of(), ""));
    }
  }

  Result undo(Undo undo, long nowMillis) {
    String type = undo.policy == Policy.MERGE ? mergedType(undo, nowMillis) : null;
    return type == null ? undoWhole(undo, nowMillis) : merge(undo, type, nowMillis);
  }

  /** Whether the key was written after the damage. */
  boolean isWrittenSince(Undo undo) {
    return damage(undo, WHOLE).isWrittenSince;
  }

  /** The one type of the versions that matter; null if the key is one unit. */
  private @Nullable String mergedType(Undo undo, long nowMillis) {
    Damage whole = damage(undo, WHOLE);
    if (whole.before.exists() && !whole.before.at(nowMillis).exists() && !whole.after.exists()) {
      return null;
    }
    int to = positionOf(undo.to);
    int first = undo.culprit == null ? positionOf(undo.until) : to;
    List<Version> relevant = new ArrayList<>(versions.subList(first, versions.size()));
    if (relevant.stream().skip(1).anyMatch(each -> each.writer == null && !each.value.exists())) {
      return null;
    }
    relevant.add(versions.get(to));
    Set<String> types = new TreeSet<>();
    relevant.stream().filter(each -> each.value.exists()).forEach(v -> types.add(v.value.type()));
    String type = String.join(" ", types);
    return Set.of("hash", "set", "zset", "stream", KeyValue.JSON).contains(type) ? type : null;
  }

  private Result undoWhole(Undo undo, long nowMillis) {
    SortedMap<String, Conflict> conflicts = new TreeMap<>();
    Damage damage = damage(undo, WHOLE);
    KeyValue before = damage.before.at(nowMillis);
    boolean hasExpired = damage.before.exists() && !before.exists();
    boolean isDamaged = !damage.before.fieldsAt(nowMillis).equals(damage.after.fieldsAt(nowMillis));
    if (hasExpired || !isDamaged || before.equals(now())) {
      return new Result(now(), conflicts, false);
    }
    if (damage.isWrittenSince) {
      conflicts.put(WHOLE, new Conflict(damage.before, damage.after, now()));
    }
    boolean isKept = damage.isWrittenSince && undo.policy != Policy.RESTORE;
    return new Result(isKept ? now() : before, conflicts, isRecreated(undo, conflicts));
  }

  private Result merge(Undo undo, String type, long nowMillis) {
    SortedMap<String, Conflict> conflicts = new TreeMap<>();
    SortedMap<String, Unit> units = new TreeMap<>(now().units());
    SortedMap<String, Conflict> unwantedObjects = new TreeMap<>(Comparator.reverseOrder());
    List<Version> recent = versions.subList(positionOf(undo.to), versions.size());
    for (String unit : unitsOf(recent.stream().map(Version::value))) {
      Damage damage = damage(undo, unit);
      Unit before = unitOf(damage.before, unit, nowMillis);
      if (isSame(before, unitOf(damage.after, unit, nowMillis))
          || isSame(before, now().get(unit))) {
        continue;
      }
      if (unit.equals(EXPIRY) && !now().exists()) {
        continue;
      }
      if (isBelowLostConflict(unit, units, conflicts)) {
        continue;
      }
      Conflict conflict = new Conflict(damage.before, damage.after, now());
      if (damage.isWrittenSince || (parentOf(unit) != null && !isObject(units, parentOf(unit)))) {
        conflicts.put(unit, conflict);
      } else if (type.equals(KeyValue.JSON) && isObject(units, unit)) {
        unwantedObjects.put(unit, conflict);
      } else {
        units.compute(unit, (name, current) -> before);
      }
    }
    unwantedObjects.forEach(
        (unit, values) -> {
          if (units.keySet().stream().noneMatch(each -> unit.equals(parentOf(each)))) {
            units.compute(unit, (name, current) -> values.before.get(unit));
          } else if (values.before.get(unit) != null) {
            conflicts.put(unit, values);
          }
        });
    Damage whole = damage(undo, WHOLE);
    if (!now().exists() && !units.isEmpty()) {
      Damage expiry = damage(undo, EXPIRY);
      KeyValue old = expiry.isEmpty ? whole.before : expiry.before;
      units.compute(EXPIRY, (name, none) -> old.get(EXPIRY));
    }
    KeyValue merged = KeyValue.of(type, units, "");
    if (units.isEmpty() && !whole.isWrittenSince) {
      merged = whole.before.exists() ? merged : ABSENT;
    } else if (units.equals(now().units())) {
      merged = now();
    }
    boolean hasExpired = merged.exists() && !merged.at(nowMillis).exists();
    return new Result(hasExpired ? now() : merged, conflicts, isRecreated(undo, conflicts));
  }

  /** The conflict of an object that is gone stands for its members. */
  private static boolean isBelowLostConflict(
      String unit, Map<String, Unit> units, Map<String, Conflict> conflicts) {
    for (String above = parentOf(unit); above != null; above = parentOf(above)) {
      if (conflicts.containsKey(above) && !isObject(units, above)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isObject(Map<String, Unit> units, @Nullable String unit) {
    return OBJECT.equals(units.get(unit));
  }

  private Damage damage(Undo undo, String unit) {
    int before = positionOf(undo.to);
    int after = positionOf(undo.until);
    boolean isAmended = false;
    if (undo.culprit != null) {
      Predicate<Version> isCulprit = each -> each.writer != null && undo.culprit.test(each.writer);
      while (after > before && !(writes(after, unit) && isCulprit.test(versions.get(after)))) {
        after--;
      }
      int first = after + 1;
      for (int i = after; i > before; i--) {
        if (writes(i, unit) && isCulprit.test(versions.get(i))) {
          isAmended |= IntStream.range(i + 1, first).anyMatch(each -> writes(each, unit));
          first = i;
        } else if (writes(i, unit) && !versions.get(i).amends(unit, versions.get(i - 1).value)) {
          break;
        }
      }
      before = first - 1;
    }
    return new Damage(
        versions.get(before).value,
        versions.get(after).value,
        before == after,
        isAmended || IntStream.range(after + 1, versions.size()).anyMatch(i -> writes(i, unit)));
  }

  private boolean writes(int position, String unit) {
    Set<String> written = versions.get(position).written;
    for (String above = parentOf(unit); above != null; above = parentOf(above)) {
      if (written.contains(above) && OBJECT.equals(versions.get(position - 1).value.get(above))) {
        return true; // The loss of an object writes all its members, even absent ones.
      }
    }
    return written.contains(unit) || written.contains(EVERY_UNIT);
  }

  private boolean isRecreated(Undo undo, SortedMap<String, Conflict> conflicts) {
    Damage whole = damage(undo, WHOLE);
    return !conflicts.isEmpty() && whole.before.exists() && !whole.after.exists() && now().exists();
  }

  private static boolean isSame(@Nullable Unit left, @Nullable Unit right) {
    return (left == null || right == null)
        ? Objects.equals(left, right)
        : left.withoutDetails().equals(right.withoutDetails());
  }

  /** A field that has expired by now counts as absent. */
  private static @Nullable Unit unitOf(KeyValue value, String name, long nowMillis) {
    Unit unit = value.get(name);
    return unit != null && !name.equals(EXPIRY) && unit.isOver(nowMillis) ? null : unit;
  }

  private static Set<String> unitsOf(Stream<KeyValue> values) {
    Set<String> units = new TreeSet<>();
    values.forEach(value -> units.addAll(value.units().keySet()));
    return units;
  }
}
