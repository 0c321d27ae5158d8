package heartwood.engine.command.settings;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.RollbackOnError;
import heartwood.engine.command.once.OnceTokens;
import heartwood.engine.command.spec.AsciiWords;
import heartwood.engine.history.DiskLimit;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.RuleChanges;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.PatternList;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.version.Feature;
import heartwood.resp.Request;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings that are part of the state, each with the command that the log has in place of its
 * CONFIG SET. Older nodes know only the settings that a command had when it was released, so a new
 * setting needs a new command, or must fail as on those nodes until its cluster version.
 */
public enum SharedSetting {
  HISTORY_RETENTION(null, null),
  HISTORY_MAX_BYTES(null, null),
  HISTORY_MAX_VERSIONS_PER_KEY(null, null),
  HISTORY_EXCLUDE_PATTERN(null, null),
  HISTORY_ADDRESSES(null, SharedLimit.HISTORY_ADDRESSES),
  CACHE_KEYS(null, null),
  CACHE_DATABASES(null, null),
  CACHE_EVICTS(null, null),

  /** After the other settings of the cache, because it starts the eviction. */
  CACHE_MAX_BYTES(null, null),
  STREAM_NODE_MAX_ENTRIES(InternalCommand.SET_STREAM_BLOCK_SIZE, SharedLimit.STREAM_BLOCK_SIZE),
  ONCE_RETENTION(InternalCommand.SET_LIMIT, SharedLimit.ONCE_RETENTION),
  ONCE_MAX_TOKENS(InternalCommand.SET_LIMIT, SharedLimit.ONCE_MAX_TOKENS),
  MAX_DATA_BYTES(InternalCommand.SET_LIMIT, SharedLimit.MAX_DATA_BYTES),
  SEARCH_DEFAULT_DIALECT(InternalCommand.SET_DIALECT, SharedLimit.SEARCH_DIALECT),
  SCRIPT_MAX_STEPS(InternalCommand.SET_SCRIPT_STEPS, SharedLimit.SCRIPT_STEPS),
  ROLLBACK_ON_ERROR(null, SharedLimit.ROLLBACK_ON_ERROR),

  /** Its directive holds until the first CONFIG SET, and then follows the shared value. */
  NOTIFY_KEYSPACE_EVENTS(InternalCommand.SET_KEY_EVENTS, null);

  /** The value of history-max-bytes that stands for "not set". */
  public static final String AUTO = "auto";

  /** The command of the settings of history, of the cache and of rollbacks. */
  static final String TIMELINE_SET = "timeline|set";

  private final String setting = name().toLowerCase(Locale.ROOT).replace('_', '-');

  /** Null for the settings whose command is TIMELINE SET. */
  private final @Nullable InternalCommand command;

  private final @Nullable SharedLimit limit;

  SharedSetting(@Nullable InternalCommand command, @Nullable SharedLimit limit) {
    this.command = command;
    this.limit = limit;
  }

  public static void register(CommandTable table) {
    table.write(TIMELINE_SET, setter(null));
    Arrays.stream(values())
        .map(each -> each.command)
        .filter(Objects::nonNull)
        .distinct()
        .forEach(command -> table.register(command, new Write(setter(command))));
    table.substitute("config|set", request -> commandFor(request, table));
  }

  /** The setting with a name in lower case; null if no shared setting has it. */
  public static @Nullable SharedSetting named(String name) {
    return Arrays.stream(values()).filter(each -> each.setting.equals(name)).findAny().orElse(null);
  }

  /** Whether the command that runs for a request changes a setting of the cache. */
  public static boolean setsCache(CommandSpec command, Request request) {
    return command.name().equals(TIMELINE_SET)
        && Arrays.stream(values())
            .anyMatch(each -> each.isOfCache() && AsciiWords.equal(request, 2, each.setting));
  }

  /** The name in CONFIG GET and CONFIG SET. */
  public String setting() {
    return setting;
  }

  public boolean isOfHistory() {
    return command == null && limit == null && !isOfCache();
  }

  public boolean isOfCache() {
    return setting.startsWith("cache-");
  }

  /** Whether several lines of a configuration add up. */
  public boolean isList() {
    return hasPatterns() || this == CACHE_DATABASES;
  }

  /** Whether the value is a {@link PatternList} of keys. */
  public boolean hasPatterns() {
    return this == HISTORY_EXCLUDE_PATTERN || this == CACHE_KEYS;
  }

  /** Whether a value has a lone star, for which CONFIG SET refuses it. */
  public boolean isMisread(String value) {
    return hasPatterns() && PatternList.indexOfLoneStar(PatternList.parse(value)) >= 0;
  }

  /** The value in a form that CONFIG SET accepts. A directive shows its own value. */
  public String text(HistorySettings history, CacheSettings cache, SharedLimit.Values limits) {
    return switch (this) {
      case HISTORY_RETENTION -> SettingText.duration(history.retentionMillis());
      case HISTORY_MAX_BYTES -> Long.toString(history.maxBytes());
      case HISTORY_MAX_VERSIONS_PER_KEY -> Long.toString(history.maxVersionsPerKey());
      case HISTORY_EXCLUDE_PATTERN -> String.join(" ", history.excludePatterns());
      case CACHE_KEYS -> String.join(" ", cache.patterns());
      case CACHE_DATABASES ->
          cache.databases().stream().map(String::valueOf).collect(Collectors.joining(" "));
      case CACHE_EVICTS -> cache.evictsOnlyExpiring() ? "expiring" : "all";
      case CACHE_MAX_BYTES -> Long.toString(cache.maxBytes());
      default -> limitText(limits.get(Objects.requireNonNull(limit)));
    };
  }

  public String defaultText() {
    return text(HistorySettings.DEFAULT, CacheSettings.NONE, SharedLimit.Values.DEFAULT);
  }

  /**
   * What {@link #text} would return after a CONFIG SET to this value. A value that {@link
   * #isMisread} passes.
   *
   * @throws CommandException if the value is invalid
   */
  public String normalize(String value) {
    if (isAuto(value)) {
      return AUTO;
    }
    List<String> words = PatternList.parse(value);
    if (isOfCache()) {
      CacheSettings cache = change(CacheSettings.NONE, value, words);
      return text(HistorySettings.DEFAULT, cache, SharedLimit.Values.DEFAULT);
    }
    return limit == null
        ? text(
            change(HistorySettings.DEFAULT, value, words),
            CacheSettings.NONE,
            SharedLimit.Values.DEFAULT)
        : limitText(limitValue(limit, request(value)));
  }

  public boolean isAuto(String value) {
    return this == HISTORY_MAX_BYTES && value.equalsIgnoreCase(AUTO);
  }

  private String limitText(long value) {
    if (this == HISTORY_ADDRESSES) {
      return value == 0 ? "no" : "yes";
    } else if (this == ROLLBACK_ON_ERROR) {
      return RollbackOnError.ofStored(value).text();
    }
    return this == ONCE_RETENTION ? SettingText.duration(value) : Long.toString(value);
  }

  /** Whether a cluster version has the command that the log has for this setting. */
  private boolean isIn(int clusterVersion) {
    return isOfCache()
        ? Feature.CACHE.isIn(clusterVersion)
        : limit == null || limit.feature().isIn(clusterVersion);
  }

  /** The arguments of the command that sets a value. */
  public Arguments request(String value) {
    return Arguments.of("CONFIG", "SET", setting, value);
  }

  /** The command that the log has in place of CONFIG SET. */
  public CommandSpec commandIn(CommandTable table) {
    return command == null ? Objects.requireNonNull(table.named(TIMELINE_SET)) : table.get(command);
  }

  /** The command for a CONFIG SET of one shared setting; null for any other CONFIG SET. */
  private static @Nullable CommandSpec commandFor(Request request, CommandTable table) {
    for (SharedSetting each : values()) {
      if (request.count() == 4 && AsciiWords.equal(request, 2, each.setting)) {
        return each.commandIn(table);
      }
    }
    return null;
  }

  /** CONFIG SET name value, or TIMELINE SET name value, for the settings of one command. */
  private static KeyspaceCommand setter(@Nullable InternalCommand command) {
    return (args, keyspace, reply) -> {
      String name = args.text(2).toLowerCase(Locale.ROOT);
      SharedSetting setting = named(name);
      boolean isEarly =
          setting != null
              && setting.command == null
              && !setting.isIn(keyspace.command().clusterVersion());
      // A script could store the reply of TIMELINE SET, so that stays as older nodes word it.
      if (setting != null && isEarly && args.is(0, "config")) {
        throw new CommandException(
            SettingText.failure(
                name,
                (setting.isOfCache() ? "the cache" : "it")
                    + " needs cluster version "
                    + (setting.limit == null ? Feature.CACHE : setting.limit.feature()).since()
                    + ": finish the upgrade of all nodes first"));
      }
      if (setting == null || setting.command != command || isEarly) {
        throw new CommandException("ERR unknown setting '" + name + "'");
      }
      if (setting.isOfHistory()) {
        setting.setHistory(args.text(3), setting.wordsOf(args, keyspace), keyspace);
      } else if (setting.isOfCache()) {
        setting.setCache(args.text(3), setting.wordsOf(args, keyspace), keyspace);
      } else if (setting.limit != null) {
        setLimit(setting.limit, args, keyspace);
      } else {
        keyspace
            .events()
            .share(
                SettingText.keyEvents(args, keyspace.has(Feature.REDIS_8_EVENT_CLASSES)),
                keyspace.writer().rows());
      }
      reply.ok();
    };
  }

  /** The words of a list, by the entry's version. */
  private List<String> wordsOf(Arguments args, Keyspace keyspace) {
    if (!isList()) {
      return List.of();
    }
    if (!keyspace.has(Feature.PATTERN_LISTS)) {
      return PatternList.parseAtSpaces(args.bytes(3));
    }
    List<String> words = PatternList.parse(args.bytes(3));
    if (hasPatterns()) {
      SettingText.requireNoLoneStar(setting, words);
    }
    return words;
  }

  private void setHistory(String text, List<String> words, Keyspace keyspace) {
    boolean setsDiskLimit = this == HISTORY_MAX_BYTES && keyspace.has(Feature.DISK_LIMIT);
    boolean isAuto = setsDiskLimit && isAuto(text);
    HistorySettings changed =
        change(HistorySettings.read(keyspace.reads()), isAuto ? defaultText() : text, words);
    if (!new RuleChanges(keyspace).change(changed)) {
      throw Errors.tooManyExclusions();
    }
    if (setsDiskLimit) {
      (isAuto ? DiskLimit.ALLOWED : DiskLimit.FORBIDDEN).write(keyspace.command().writes());
    }
  }

  private HistorySettings change(HistorySettings old, String text, List<String> words) {
    return new HistorySettings(
        this == HISTORY_RETENTION ? SettingText.duration(text) : old.retentionMillis(),
        this == HISTORY_MAX_BYTES ? SettingText.bytes(text) : old.maxBytes(),
        this == HISTORY_MAX_VERSIONS_PER_KEY ? SettingText.versions(text) : old.maxVersionsPerKey(),
        this == HISTORY_EXCLUDE_PATTERN ? SettingText.patterns(words) : old.excludePatterns());
  }

  private void setCache(String text, List<String> words, Keyspace keyspace) {
    if (!new RuleChanges(keyspace)
        .change(change(keyspace.history().rules().cache(), text, words))) {
      throw Errors.tooManyExclusions();
    }
  }

  private CacheSettings change(CacheSettings old, String text, List<String> words) {
    return switch (this) {
      case CACHE_KEYS -> old.withPatterns(SettingText.patterns(words));
      case CACHE_DATABASES -> old.withDatabases(SettingText.databases(setting, words));
      case CACHE_EVICTS -> old.withOnlyExpiring(SettingText.isOnlyExpiring(setting, text));
      default -> old.withMaxBytes(SettingText.cacheBytes(setting, text));
    };
  }

  private static long limitValue(SharedLimit limit, Arguments args) {
    return switch (limit) {
      case STREAM_BLOCK_SIZE -> SettingText.blockSize(args);
      case ONCE_RETENTION -> SettingText.onceRetention(args.text(3));
      case SEARCH_DIALECT -> SettingText.between(args, 1, SharedLimit.MAX_DIALECT);
      case SCRIPT_STEPS ->
          SettingText.between(args, SharedLimit.MIN_SCRIPT_STEPS, SharedLimit.MAX_SCRIPT_STEPS);
      case ONCE_MAX_TOKENS -> SettingText.count(args);
      case HISTORY_ADDRESSES -> SettingText.isYes(HISTORY_ADDRESSES.setting, args.text(3)) ? 1 : 0;
      case ROLLBACK_ON_ERROR ->
          SettingText.rollback(ROLLBACK_ON_ERROR.setting, args.text(3)).stored();
      case MAX_DATA_BYTES -> SettingText.bytes(args.text(3));
    };
  }

  private static void setLimit(SharedLimit limit, Arguments args, Keyspace keyspace) {
    long value = limitValue(limit, args);
    if (limit == SharedLimit.ONCE_RETENTION) {
      OnceTokens.keepFloor(keyspace);
    } else if (limit == SharedLimit.HISTORY_ADDRESSES) {
      keyspace.history().rules().recordsAddresses(value != 0);
    }
    byte[] row = limit.encode(value, keyspace.reads(), keyspace.command().clusterVersion());
    keyspace.writer().rows().putRow(limit.row().rawKey(), row);
  }
}
