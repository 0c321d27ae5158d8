package heartwood.server.command;

import static heartwood.engine.command.ReplyParts.field;
import static heartwood.engine.command.settings.SettingText.failure;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.Login;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.acl.Logins;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.keyspace.name.GlobPattern;
import heartwood.engine.users.PasswordHash;
import heartwood.resp.ReplySink;
import heartwood.server.config.CacheAdvice;
import heartwood.server.config.ConfigChangeException;
import heartwood.server.config.Directive;
import heartwood.server.config.Directives;
import heartwood.server.config.InertSettings;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.server.report.ClusterView;
import heartwood.server.report.NodeStatistics;
import heartwood.server.report.Topology;
import heartwood.server.threads.Daemons;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** CONFIG: reads and changes this node's configuration. */
final class ConfigCommands {

  private static final int SHORT_VALUE_BYTES = 1 << 20;

  /** The length of each longer value that was set. Together they may be as long as one request. */
  private final Map<String, Integer> longValues = new ConcurrentHashMap<>();

  private final LiveConfig config;
  private final ClusterView cluster;
  private final NodeStatistics statistics;
  private final SharedPassword password;
  private final Logins logins;
  private final ConfigRewrites rewrites;
  private final Executor fileReader = Daemons.worker("config-set", 0);

  ConfigCommands(NodeServices node) {
    this.config = node.config();
    this.cluster = node.cluster();
    this.statistics = node.statistics();
    this.password = node.password();
    this.logins = node.logins();
    this.rewrites = new ConfigRewrites(config);
  }

  void register(CommandTable table) {
    table.connection("config|get", this::get);
    table.connection("config|set", this::set);
    table.connection("config|resetstat", this::resetStat);
    table.connection("config|rewrite", this::rewrite);
  }

  /**
   * CONFIG GET pattern [pattern ...]: replies with names and values, and with each name only once.
   * A name without a wildcard is returned as the client wrote it.
   */
  private void get(Arguments args, Connection connection, ReplySink reply) {
    RedisText.requireShortPatterns(args, 2);
    Map<Directive<?>, String> shownNames = new LinkedHashMap<>();
    for (int i = 2; i < args.count(); i++) {
      String pattern = args.text(i);
      Directive<?> named = Directives.named(pattern);
      if (named != null) {
        shownNames.putIfAbsent(named, pattern);
      } else {
        putMatches(pattern, shownNames);
      }
    }
    shownNames.keySet().removeIf(ConfigCommands::isFirstValue);
    ServerConfig current = config.current();
    Predicate<String> isAsked = matchesAny(args);
    List<SharedSetting> shared =
        Stream.of(SharedSetting.values())
            .filter(
                each ->
                    each != SharedSetting.NOTIFY_KEYSPACE_EVENTS && isAsked.test(each.setting()))
            .toList();
    List<String> inert = InertSettings.names().stream().filter(isAsked).toList();
    List<String> ofRole = Stream.of("replicaof", "slaveof").filter(isAsked).toList();
    reply.map(shownNames.size() + shared.size() + inert.size() + ofRole.size());
    ofRole.forEach(name -> field(reply, name, masterOf(connection)));
    for (String name : inert) {
      field(reply, name, config.inert().get(name));
    }
    shownNames.forEach(
        (directive, name) -> {
          boolean isPlain =
              directive == Directives.CLUSTER_ENABLED && connection.portKind().isProxied();
          field(reply, name, isPlain ? "no" : current.text(directive));
        });
    for (SharedSetting each : shared) {
      reply.bulk(each.setting());
      reply.bulk(
          each.text(
              statistics.history().settings(),
              statistics.cache().settings(),
              statistics.sharedLimits()));
    }
  }

  /** The host and port that ROLE names; empty where the port presents a master. */
  private String masterOf(Connection connection) {
    Topology topology = cluster.topology(connection);
    return connection.portKind().isMaster(topology.leads())
        ? ""
        : topology.owner().host() + " " + topology.owner().port(connection.portKind());
  }

  /** The cluster's value counts for such a directive, and not that of this node's file. */
  private static boolean isFirstValue(Directive<?> directive) {
    return directive.change() == Directive.Change.AT_FOUNDING;
  }

  /** Whether one of the patterns matches a name. */
  private static Predicate<String> matchesAny(Arguments args) {
    List<GlobPattern> patterns = new ArrayList<>();
    for (int i = 2; i < args.count(); i++) {
      patterns.add(new GlobPattern(RedisText.ascii(args.text(i).toLowerCase(Locale.ROOT))));
    }
    return name -> patterns.stream().anyMatch(each -> each.matches(RedisText.ascii(name)));
  }

  private static void putMatches(String pattern, Map<Directive<?>, String> shownNames) {
    byte[] lower = pattern.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8);
    GlobPattern glob = new GlobPattern(lower);
    for (Directive<?> directive : Directives.all()) {
      if (glob.matches(RedisText.ascii(directive.name()))) {
        shownNames.putIfAbsent(directive, directive.name());
      }
    }
  }

  /** CONFIG SET parameter value [parameter value ...]: changes all or none. */
  private void set(Arguments args, Connection connection, ReplySink reply) {
    if (args.count() % 2 != 0) {
      reply.error("ERR wrong number of arguments for 'config|set' command");
      return;
    }
    Map<String, String> values = new LinkedHashMap<>();
    for (int i = 2; i < args.count(); i += 2) {
      Directive<?> directive = Directives.named(args.text(i));
      String name = args.text(i).toLowerCase(Locale.ROOT);
      if (SharedSetting.named(name) != null) {
        reply.error(
            failure(args.text(i), "all nodes share this setting: set it in a command of its own"));
        return;
      }
      if (!LiveConfig.knows(name)) {
        String option = args.text(i);
        reply.error("ERR Unknown option or number of arguments for CONFIG SET - '" + option + "'");
        return;
      }
      String mainName = directive == null ? name : directive.name();

      String value = args.text(i + 1);
      if (!Arrays.equals(value.getBytes(StandardCharsets.UTF_8), args.bytes(i + 1))) {
        if (directive != Directives.REQUIREPASS) {
          reply.error(failure(mainName, "argument must be UTF-8 text"));
          return;
        }
        value = PasswordHash.withoutText(PasswordHash.of(args.bytes(i + 1)));
      }
      if (values.put(mainName, value) != null) {
        reply.error(failure(mainName, "duplicate parameter"));
        return;
      }
    }
    Map<String, Integer> lengths = new HashMap<>(longValues);
    values.forEach((name, value) -> lengths.put(name, value.length()));
    lengths.values().removeIf(length -> length <= SHORT_VALUE_BYTES);
    if (lengths.values().stream().mapToLong(length -> length).sum()
        > MemoryBounds.MAX_COMMAND_BYTES) {
      reply.error(failure(args.text(2), "long values would exceed 1/16 of this node's memory"));
      return;
    }
    boolean hasPassword = values.containsKey(Directives.REQUIREPASS.name());
    try {
      if (!password.isAwaited(connection)) { // If it is awaited, this is a retry.
        if (hasPassword) {
          confirmLogin(connection);
        }
        change(connection, values);
        values.keySet().forEach(name -> longValues.compute(name, (same, old) -> lengths.get(name)));
      }
      if (hasPassword) {
        password.requireEverywhere(connection);
      }
      reply.ok();
    } catch (ConfigChangeException e) {
      reply.error(failure(e.directive(), e.reason() + cacheAdvice(e.directive(), values)));
    }
  }

  /** What follows the refusal of a setting. Empty unless it asks for eviction without a cache. */
  private String cacheAdvice(String refused, Map<String, String> values) {
    String limit = Directives.MAXMEMORY.name();
    String policy = Directives.MAXMEMORY_POLICY.name();
    if (!List.of(limit, policy).contains(refused)
        || CacheAdvice.isFollowedIn(statistics.cache().settings())) {
      return "";
    }
    return ". "
        + new CacheAdvice(values.getOrDefault(limit, ""), values.getOrDefault(policy, ""))
            .asCommands();
  }

  /**
   * A node that lacks the users may have let anyone in, so its clients cannot set the cluster's
   * password. Elsewhere, the default user is not logged out by its own change.
   */
  private void confirmLogin(Connection connection) {
    Login login = connection.state().login();
    if (login.unconfirmed() != null && logins.spread().lacksUsers()) {
      throw new CommandException(Logins.LOADING);
    }
    if (login.number() == Login.DEFAULT_NUMBER) {
      connection.state().logIn(Login.DEFAULT);
    }
  }

  private void change(Connection connection, Map<String, String> values)
      throws ConfigChangeException {
    if (values.keySet().stream().noneMatch(TlsDirectives::isLive)) {
      config.set(values);
      return;
    }
    Optional<ConfigChangeException> refusal =
        connection
            .heldWork()
            .await(() -> CompletableFuture.supplyAsync(() -> setFromFiles(values), fileReader));
    if (refusal.isPresent()) {
      throw refusal.get();
    }
  }

  /** Blocks, so an event loop must not call it. */
  private Optional<ConfigChangeException> setFromFiles(Map<String, String> values) {
    try {
      config.prepareAndSet(values);
      return Optional.empty();
    } catch (ConfigChangeException e) {
      return Optional.of(e);
    }
  }

  private void resetStat(Arguments args, Connection connection, ReplySink reply) {
    statistics.reset();
    logins.users().resetDenialCounts();
    reply.ok();
  }

  private void rewrite(Arguments args, Connection connection, ReplySink reply) {
    if (config.file() == null) {
      reply.error("ERR The server is running without a config file");
      return;
    }
    String failure = rewrites.failureFor(connection);
    if (failure.isEmpty()) {
      reply.ok();
    } else {
      reply.error("ERR Rewriting config file: " + failure);
    }
  }
}
