package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns;
import heartwood.engine.history.KeyPatterns.Pattern;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the {@link Group} of a write, by its database, command and key pattern. When the table is
 * full, all further patterns of a command share one group, which never counts as new. Confined to
 * one thread.
 */
final class Groups {
  private static final int MAX_GROUPS = 2048;

  private final WriteLog log;
  private final KeyPatterns patterns;
  private final Map<Pattern, List<Group>> byPattern = new HashMap<>();
  private final List<Group> all = new ArrayList<>();

  Groups(WriteLog log, KeyPatterns patterns) {
    this.log = log;
    this.patterns = patterns;
  }

  Group of(WriteLog.Scan write) {
    return of(write, write.isFlush() ? patterns.any : patterns.of(write.key()));
  }

  private Group of(WriteLog.Scan write, Pattern pattern) {
    List<Group> groups = byPattern.computeIfAbsent(pattern, each -> new ArrayList<>(1));
    for (int i = 0; i < groups.size(); i++) {
      Group each = groups.get(i);
      if (each.command == write.command() && each.database == write.database()) {
        return each;
      }
    }
    if (all.size() >= MAX_GROUPS && pattern != patterns.any) {
      return of(write, patterns.any);
    }
    Group group =
        new Group(write.database(), write.command(), pattern, new WriteSeries(log::stampOf));
    groups.add(group);
    all.add(group);
    return group;
  }

  /** The groups with writes that an undo could take back, except those for the overflow. */
  List<Group> undoable() {
    return all.stream()
        .filter(each -> each.pattern != patterns.any && each.writes.count > 0)
        .toList();
  }
}
