package heartwood.tools.importing;

import heartwood.resp.Reply;
import heartwood.server.command.CommandTable;
import heartwood.server.keyspace.Keyspace;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import heartwood.tools.importing.Obstacles.Kind;
import java.util.Collection;
import java.util.LinkedHashSet;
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

  private static final Set<String> BUILT_IN_MODULES =
      Set.of("rejson", "json", "search", "searchlight", "lua");

  /** The usual images load these unasked. Their use shows in commands and keys. */
  private static final Set<String> BUNDLED_MODULES =
      Set.of("bf", "timeseries", "vectorset", "rediscompat", "redisgears_2");

  private final Collection<String> knownCommands = new CommandTable().describedNames();
  private final Obstacles obstacles;
  private final Settings settings;
  private final Map<String, Long> missingCalls = new TreeMap<>();
  private final Set<String> bundledModules = new TreeSet<>();
  private final Set<String> unchecked = new LinkedHashSet<>();

  ServerUsage(Obstacles obstacles, Settings settings) {
    this.obstacles = obstacles;
    this.settings = settings;
  }

  /** Returns the subjects that a server did not answer for. */
  Collection<String> check(List<RetryingClient> servers) {
    for (RetryingClient server : servers) {
      checkCommands(server);
      checkModules(server);
      checkDatabases(server);
      checkEviction(server);
      checkReplication(server);
    }
    missingCalls.forEach(
        (name, calls) ->
            obstacles.add(
                Kind.COMMANDS,
                "%s is missing (%s)"
                    .formatted(
                        name.toUpperCase(Locale.ROOT).replace('|', ' '),
                        RdbLoad.count(calls, "call", "calls"))));
    if (!bundledModules.isEmpty()) {
      settings.report(
          "These modules count only if their commands or keys are in use: %s. Remove any loadmodule for them.",
          String.join(", ", bundledModules));
    }
    return unchecked;
  }

  private void checkCommands(RetryingClient server) {
    List<MatchResult> commands =
        COMMAND.matcher(section(server, "commandstats")).results().toList();
    if (commands.isEmpty()) { // Even an unused server has counted the importer's commands.
      unchecked.add("commands in use");
      return;
    }
    for (MatchResult command : commands) {
      String name = command.group(1).toLowerCase(Locale.ROOT);
      long calls = Long.parseLong(command.group(2));
      if (calls > 0
          && !knownCommands.contains(name)
          && !NOT_FROM_APPLICATIONS.matcher(name).matches()) {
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
      unchecked.add("modules");
    }
    for (MatchResult module : MODULE.matcher(modules).results().toList()) {
      String name = module.group(1).toLowerCase(Locale.ROOT);
      if (BUNDLED_MODULES.contains(name)) {
        bundledModules.add(module.group(1));
      } else if (!BUILT_IN_MODULES.contains(name)) {
        obstacles.add(
            Kind.MODULES, module.group(1) + " cannot be loaded. Only JSON and search are built in");
      }
    }
  }

  /** A database can be in use while it has no keys. */
  private void checkDatabases(RetryingClient server) {
    String count =
        server.call("CONFIG", "GET", "databases") instanceof Reply.Array setting
            ? Words.textOrEmpty(Words.field(setting, "databases"))
            : "";
    if (!count.matches("\\d{1,18}")) {
      unchecked.add("the number of databases");
    } else if (Long.parseLong(count) > Keyspace.DEFAULT_DATABASES) {
      obstacles.add(
          Kind.DATABASES,
          "the setting databases is %s, but Heartwood has %d"
              .formatted(count, Keyspace.DEFAULT_DATABASES));
    }
  }

  private void checkEviction(RetryingClient server) {
    Map<String, String> memory = Words.infoFields(server.call("INFO", "memory"));
    String evicted =
        Words.infoFields(server.call("INFO", "stats")).getOrDefault("evicted_keys", "0");
    String policy = memory.get("maxmemory_policy");
    if (policy == null) {
      unchecked.add("eviction");
    } else if (!evicted.equals("0")
        || !(policy.equals("noeviction") || "0".equals(memory.get("maxmemory")))) {
      obstacles.add(
          Kind.EVICTION,
          "maxmemory-policy is %s, and evicted_keys is %s. Heartwood evicts nothing, so give the keys of a cache an expiry"
              .formatted(policy, evicted));
    }
  }

  private void checkReplication(RetryingClient server) {
    Map<String, String> fields = Words.infoFields(server.call("INFO", "replication"));
    if (!fields.containsKey("role")) {
      unchecked.add("replication");
    } else if ("slave".equals(fields.get("role"))) {
      obstacles.add(
          Kind.REPLICATION, server + " is a replica, which a node cannot be. Check its master too");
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
