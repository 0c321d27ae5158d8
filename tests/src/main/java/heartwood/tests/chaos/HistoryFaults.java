package heartwood.tests.chaos;

import java.util.List;

/**
 * Removes parts of the past while clients read it. They must get correct values or errors. Confined
 * to one thread.
 */
final class HistoryFaults {
  private record Setting(String name, String less, String usual) {}

  private static final List<Setting> SETTINGS =
      List.of(
          new Setting("history-max-versions-per-key", "3", "0"),
          new Setting("history-exclude-pattern", "hash:* register:*:1", ""),
          new Setting("history-retention", "1s", "24h"),
          new Setting("history-retention", "0", "24h"));

  private final RigMembers cluster;
  private final Workload workload;

  HistoryFaults(RigMembers cluster, Workload workload) {
    this.cluster = cluster;
    this.workload = workload;
  }

  /** Reduces how much of the past is kept, and returns the setting and its result. */
  String forget(int pick) {
    Setting setting = SETTINGS.get(pick % SETTINGS.size());
    return set(setting.name(), setting.less());
  }

  void remember(int pick) {
    Setting setting = SETTINGS.get(pick % SETTINGS.size());
    set(setting.name(), setting.usual());
  }

  private String set(String name, String value) {
    return name + " " + value + ": " + cluster.change("CONFIG", "SET", name, value);
  }

  /** Purges the past of the keys in use. */
  String purge() {
    List<String> keys = workload.registersInUse();
    keys.forEach(key -> cluster.change("TIMELINE", "PURGE", key));
    return String.join(", ", keys);
  }
}
