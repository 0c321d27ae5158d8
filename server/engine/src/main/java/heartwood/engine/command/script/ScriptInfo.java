package heartwood.engine.command.script;

import heartwood.engine.command.Arguments;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.statistics.KeyspaceSizes;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/**
 * INFO inside a script: only what is the same on all nodes. A script may store the text, so any
 * change of it needs a cluster version. Stateless.
 */
final class ScriptInfo {
  private ScriptInfo() {}

  static String text(Arguments args, Keyspace keyspace) {
    // Scripts compare the run id to find out whether writes may have been lost.
    String runId = "0".repeat(24) + HexFormat.of().toHexDigits(keyspace.history().incarnation());
    Map<String, List<String>> sections = new LinkedHashMap<>();
    sections.put(
        "Server",
        List.of(
            "redis_version:" + RedisLibrary.VERSION,
            "redis_mode:standalone",
            "arch_bits:64",
            "run_id:" + runId));
    sections.put("Memory", List.of("maxmemory:0", "maxmemory_policy:noeviction"));
    sections.put("Persistence", List.of("loading:0", "aof_enabled:1"));
    sections.put("Stats", List.of("evicted_keys:0"));
    sections.put("Replication", List.of("role:master", "connected_slaves:0"));
    sections.put("Cluster", List.of("cluster_enabled:0"));
    sections.put(
        "Keyspace",
        KeyspaceSizes.of(keyspace.present(), List.of()).stream().map(ScriptInfo::line).toList());
    StringJoiner text = new StringJoiner("\r\n");
    sections.forEach(
        (name, lines) -> {
          if (isWanted(args, name.toLowerCase(Locale.ROOT))) {
            text.add("# " + name);
            lines.forEach(text::add);
            text.add("");
          }
        });
    return text.toString();
  }

  private static String line(KeyspaceSizes sizes) {
    return "db" + sizes.database() + ":keys=" + sizes.keys() + ",expires=" + sizes.expiring();
  }

  private static boolean isWanted(Arguments args, String section) {
    for (int i = 1; i < args.count(); i++) {
      if (args.is(i, section)
          || args.is(i, "default")
          || args.is(i, "all")
          || args.is(i, "everything")) {
        return true;
      }
    }
    return args.count() == 1;
  }
}
