package heartwood.tools.importing;

import heartwood.rdb.KeyText;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What would not work in Heartwood, what to do about it, and what a check could not see. Keys with
 * the same problem share a line, and each kind has its own limit, so a common problem does not hide
 * a rare one. Confined to one thread.
 */
final class Obstacles {
  enum Kind {
    COMMANDS,
    TYPES,
    MODULES,
    DATABASES,
    EVICTION,
    REPLICATION,
    SIZE,
    SETTINGS,
    FILES
  }

  private static final int MAX_LINES_OF_A_KIND = 40;
  private static final String FURTHER = "further obstacles of this kind";

  private record Keys(long count, String first) {}

  private final Map<Kind, Map<String, Keys>> found = new EnumMap<>(Kind.class);
  private final Set<Kind> refused = EnumSet.noneOf(Kind.class);
  private final Set<String> advice = new LinkedHashSet<>();
  private final Set<String> unchecked = new LinkedHashSet<>();

  /** Adds an obstacle at which a drop-in's first start stops. */
  void addRefusal(Kind kind, String what, byte @Nullable [] key) {
    refused.add(kind);
    add(kind, what, key);
  }

  /** Adds an obstacle that shows only after the start. */
  void add(Kind kind, String what) {
    add(kind, what, null);
  }

  void add(Kind kind, String what, byte @Nullable [] key) {
    Map<String, Keys> lines = found.computeIfAbsent(kind, absent -> new LinkedHashMap<>());
    lines.merge(
        lines.size() < MAX_LINES_OF_A_KIND || lines.containsKey(what) ? what : FURTHER,
        key == null ? new Keys(0, "") : new Keys(1, KeyText.quote(key)),
        (known, more) -> known.count == 0 ? more : new Keys(known.count + more.count, known.first));
  }

  void advise(String sentences) {
    advice.add(sentences);
  }

  void addUnchecked(String subject) {
    unchecked.add(subject);
  }

  boolean hasUnchecked() {
    return !unchecked.isEmpty();
  }

  void reportUnchecked(Settings settings) {
    if (hasUnchecked()) {
      settings.report("Could not check: %s.", String.join("; ", unchecked));
    }
  }

  List<String> advice() {
    return List.copyOf(advice);
  }

  List<String> refusedKinds() {
    return refused.stream().map(kind -> kind.name().toLowerCase(Locale.ROOT)).toList();
  }

  List<String> lines() {
    List<String> all = new ArrayList<>();
    found.forEach((kind, lines) -> lines.forEach((what, keys) -> all.add(line(kind, what, keys))));
    return all;
  }

  private static String line(Kind kind, String what, Keys keys) {
    String more = keys.count > 1 ? " and " + RdbLoad.count(keys.count - 1, "other", "others") : "";
    return kind.name().toLowerCase(Locale.ROOT)
        + ": "
        + what
        + (keys.count == 0 ? "" : " (key " + keys.first + more + ")");
  }
}
