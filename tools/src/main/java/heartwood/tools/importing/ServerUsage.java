package heartwood.tools.importing;

import heartwood.engine.command.CommandTable;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.Reply;
import heartwood.server.config.CacheAdvice;
import heartwood.server.config.RedisCommandLine;
import heartwood.server.config.RedisModules;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.importing.Obstacles.Kind;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the obstacles that keys do not show, in the statistics and settings of running servers.
 * Confined to one thread.
 */
final class ServerUsage {
  private static final Pattern COMMAND = Pattern.compile("(?m)^cmdstat_(\\S+):calls=(\\d{1,18})");
  private static final Pattern MODULE = Pattern.compile("(?m)^module:name=([^,\\s]+)");

  /** Servers send these to each other. The importer itself sends SPTTL. */
  private static final Pattern NOT_FROM_APPLICATIONS =
      Pattern.compile(
          "psync|xidmprecord|trimslots|cluster\\|syncslots|_.*|ft\\._.*|search\\..*|spttl");

  /** Exporters and operators send these, and an application works without them. */
  private static final Pattern DIAGNOSTIC =
      Pattern.compile(
          "(commandlog|hotkeys|latency|memory|slowlog)(\\|.*)?|cluster\\|slot-stats|debug|pfdebug|pfselftest");

  /** Redis 6 does not count subcommands. */
  private static final Pattern ASKS_FOR_ACCESSES = Pattern.compile("object(\\|(idletime|freq))?");

  private final Collection<String> knownCommands = new CommandTable().describedNames();
  private final Obstacles obstacles;
  private final Settings settings;
  private final Map<String, Long> missingCalls = new TreeMap<>();
  private final Set<String> bundledModules = new TreeSet<>();
  private final Set<String> diagnostics = new TreeSet<>();
  private final boolean judgesSettings;
  private boolean asksForAccesses;

  /**
   * @param judgesSettings whether the node gets the servers' settings, because no others are known
   */
  ServerUsage(Obstacles obstacles, boolean judgesSettings, Settings settings) {
    this.obstacles = obstacles;
    this.judgesSettings = judgesSettings;
    this.settings = settings;
  }

  /**
   * @param hasCache whether the node's settings name a cache, which replaces Redis' eviction
   */
  void check(List<RetryingClient> servers, boolean hasCache) {
    for (RetryingClient server : servers) {
      checkCommands(server);
      checkModules(server);
      if (SourceServer.isRedis(server)) {
        if (judgesSettings) {
          checkSettings(server);
        }
        checkDisabledCommands(server);
      }
      if (!hasCache) {
        checkEviction(server);
      }
      checkReplication(server);
    }
    missingCalls.forEach(
        (name, calls) ->
            obstacles.add(
                Kind.COMMANDS,
                "%s is missing (%s)"
                    .formatted(shown(name), RdbLoad.count(calls, "call", "calls"))));
    if (!missingCalls.isEmpty()) {
      obstacles.advise(
          "Stop using the missing commands. Then run CONFIG RESETSTAT, and check again later.");
    }
    if (!diagnostics.isEmpty()) {
      settings.report(
          "Note: Heartwood lacks these diagnostic commands, so monitoring may lose some figures: %s.",
          String.join(", ", diagnostics));
    }
    if (asksForAccesses) {
      settings.report(
          "Note: OBJECT is in use. Heartwood reports no access times, so OBJECT IDLETIME is always 0,"
              + " and OBJECT FREQ fails. A job that deletes idle keys finds none.");
    }
    if (!bundledModules.isEmpty()) {
      settings.report(
          "These modules count only if their commands or keys are in use: %s. A node ignores their loadmodule.",
          String.join(", ", bundledModules));
    }
  }

  private static String shown(String command) {
    return command.toUpperCase(Locale.ROOT).replace('|', ' ');
  }

  private void checkCommands(RetryingClient server) {
    List<MatchResult> commands =
        COMMAND.matcher(section(server, "commandstats")).results().toList();
    if (commands.isEmpty()) { // Even an unused server has counted the importer's commands.
      obstacles.addUnchecked("commands in use");
      return;
    }
    for (MatchResult command : commands) {
      String name = command.group(1).toLowerCase(Locale.ROOT);
      long calls = Long.parseLong(command.group(2));
      asksForAccesses |= calls > 0 && ASKS_FOR_ACCESSES.matcher(name).matches();
      if (calls == 0
          || knownCommands.contains(name)
          || NOT_FROM_APPLICATIONS.matcher(name).matches()) {
        continue;
      }
      if (DIAGNOSTIC.matcher(name).matches()) {
        diagnostics.add(shown(name));
      } else {
        missingCalls.merge(name, calls, Long::sum);
      }
    }
    settings.report(
        "Checked the names of %s that %s has run since its start or CONFIG RESETSTAT.",
        RdbLoad.count(commands.size(), "command", "commands"), server);
  }

  private void checkModules(RetryingClient server) {
    String modules = section(server, "modules");
    if (!modules.contains("# Modules")) {
      obstacles.addUnchecked("modules");
    }
    for (MatchResult module : MODULE.matcher(modules).results().toList()) {
      String name = module.group(1);
      if (RedisModules.isBundled(name)) {
        bundledModules.add(name);
      } else if (!RedisModules.isBuiltIn(name)) {
        addSetting(Kind.MODULES, name + " cannot be loaded. Only JSON and search are built in");
        obstacles.advise("Stop using the other modules, and remove their loadmodule.");
      }
    }
  }

  /** Adds an obstacle that stops a start, unless the node gets other settings. */
  private void addSetting(Kind kind, String what) {
    if (judgesSettings) {
      obstacles.addRefusal(kind, what, null);
      obstacles.advise("To check edited settings, restart Redis, or add --config FILE.");
    } else {
      obstacles.add(kind, what);
    }
  }

  private void checkSettings(RetryingClient server) {
    if (!(server.call("CONFIG", "GET", "*") instanceof Reply.Array pairs)
        || pairs.elements().isEmpty()) {
      obstacles.addUnchecked("the number of databases, and other settings");
      return;
    }
    Map<String, String> values = new TreeMap<>();
    for (int i = 0; i + 1 < pairs.elements().size(); i += 2) {
      values.put(
          Words.textOrEmpty(pairs.elements().get(i)),
          Words.textOrEmpty(pairs.elements().get(i + 1)));
    }
    // Replication has an obstacle of its own. The other names are old ones, for the same values.
    values.keySet().removeIf(name -> name.matches("replicaof|.*slave.*"));
    values.forEach(this::checkSetting);
  }

  private void checkSetting(String name, String value) {
    String refusal = RedisCommandLine.refusalOf(name, value);
    if (refusal != null && name.equals("databases")) {
      addSetting(
          Kind.DATABASES,
          "the setting databases is %s, but Heartwood has %d"
              .formatted(value, Keyspace.DEFAULT_DATABASES));
      obstacles.advise("Set databases to " + Keyspace.DEFAULT_DATABASES + ".");
    } else if (refusal != null) {
      addSetting(Kind.SETTINGS, refusal);
    }
  }

  private void checkDisabledCommands(RetryingClient server) {
    List<String> names = DisabledCommands.of(server);
    if (names == null) {
      if (judgesSettings) {
        obstacles.addUnchecked("whether commands are renamed");
      }
      return;
    }
    // A managed service disables these two, and its users have no redis.conf to correct.
    if (!names.isEmpty() && (!judgesSettings || names.containsAll(List.of("config", "psync")))) {
      obstacles.addUnchecked(
          "why the server lacks %s (a drop-in refuses any setting that disables a command)"
              .formatted(shown(String.join(", ", names))));
      return;
    }
    for (String name : names) {
      addSetting(
          Kind.SETTINGS,
          "the server lacks %s, as after %s"
              .formatted(shown(name), RedisCommandLine.refusalOf("rename-command", name)));
    }
  }

  private void checkEviction(RetryingClient server) {
    Map<String, String> memory = Words.infoFields(server.call("INFO", "memory"));
    String evicted =
        Words.infoFields(server.call("INFO", "stats")).getOrDefault("evicted_keys", "0");
    String policy = memory.get("maxmemory_policy");
    if (policy == null) {
      obstacles.addUnchecked("eviction");
    } else if (!evicted.equals("0")
        || !(policy.equals("noeviction") || "0".equals(memory.get("maxmemory")))) {
      obstacles.add(
          Kind.EVICTION,
          "maxmemory-policy is %s, and evicted_keys is %s. Heartwood evicts only the keys that you name"
              .formatted(policy, evicted));
      obstacles.advise(
          new CacheAdvice(memory.getOrDefault("maxmemory", ""), policy).asDirectives()
              + ". Redis refuses these settings, so keep them out of a file that it reads.");
    }
  }

  private void checkReplication(RetryingClient server) {
    Map<String, String> fields = Words.infoFields(server.call("INFO", "replication"));
    if (!fields.containsKey("role")) {
      obstacles.addUnchecked("replication");
    } else if ("slave".equals(fields.get("role"))) {
      addSetting(
          Kind.REPLICATION, server + " is a replica, which a node cannot be. Check its master too");
      obstacles.advise("Switch the master instead, or remove replicaof.");
    } else if (!fields.getOrDefault("connected_slaves", "0").equals("0")) {
      obstacles.add(
          Kind.REPLICATION,
          server
              + " has replicas, which cannot follow a node. Import into a cluster that replaces them all");
    }
  }

  /** Empty if the server refuses it. */
  private static String section(RetryingClient server, String name) {
    return Words.textOrEmpty(server.call("INFO", name));
  }
}
