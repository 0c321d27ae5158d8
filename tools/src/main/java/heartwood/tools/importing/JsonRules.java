package heartwood.tools.importing;

import heartwood.rdb.KeyText;
import heartwood.tools.client.Words;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rules by which a source ran its JSON commands, as far as its version shows them, and the keys
 * that depend on a rule that it does not show. Confined to one thread.
 */
final class JsonRules {
  private static final Pattern VERSION = Pattern.compile("(\\d{1,2})\\.(\\d{1,2})\\..*");

  private final Settings settings;

  /** Such as 702 for Redis 7.2; 0 if it is unknown. */
  private int redisVersion;

  private NamedCount deletedFrom = NamedCount.NONE;
  private NamedCount filtered = NamedCount.NONE;

  JsonRules(Settings settings) {
    this.settings = settings;
  }

  /** Takes a field of an RDB file or of INFO. Valkey counts as Redis 7.2, as its INFO says. */
  void onField(String name, String value) {
    Matcher version = VERSION.matcher(value);
    if (name.equals("valkey-ver")) {
      redisVersion = 702;
    } else if (name.matches("redis-ver|redis_version") && version.matches()) {
      redisVersion = 100 * Integer.parseInt(version.group(1)) + Integer.parseInt(version.group(2));
    }
  }

  /** Whether a key stays when JSON.DEL empties its root. Redis 8 deletes it, as Heartwood does. */
  boolean keepsEmptyRoot() {
    return settings.emptyJson().isEmpty()
        ? redisVersion < 800
        : settings.emptyJson().equals("keep");
  }

  void onCommand(List<byte[]> command) {
    if (!Words.name(command).startsWith("json.")) {
      return;
    }
    if (ReplicatedJson.deletesBelowRoot(command)) {
      deletedFrom = deletedFrom.plus(KeyText.quote(command.get(1)));
    }
    for (byte[] key : ReplicatedJson.filteredKeys(command)) {
      filtered = filtered.plus(KeyText.quote(key));
    }
  }

  /** Names the keys of a file that may differ from those of its server. */
  void warn() {
    boolean mayKeepRoots = deletedFrom.count() > 0 && keepsEmptyRoot();
    if (mayKeepRoots && redisVersion == 0 && settings.emptyJson().isEmpty()) {
      settings.report(
          "Warning: the file does not name its server. For Redis 8 or later, use"
              + " --empty-json delete. Without it, these keys stay if JSON.DEL empties them:%s",
          deletedFrom.lines());
    }
    // Before 8.8, the filters depend on the module's patch release, which no file names.
    if (filtered.count() > 0 && redisVersion < 808) {
      settings.report(
          "Warning: JSON filters may select other values here than at the source. Import an RDB"
              + " file instead, or check these keys:%s",
          filtered.lines());
    }
  }
}
